using Holdfast.Access;

namespace Holdfast.Protocols.Redis.Clients;

/// <summary>The credentials of one connection.</summary>
/// <param name="access">Null to let everybody do everything.</param>
/// <param name="certificate">The credential of the client's certificate, if it has one.</param>
public sealed class Login(AccessControl? access, string? certificate)
{
    private string? _token;

    /// <summary>Whether clients have tokens or a password at all.</summary>
    public bool TakesTokens => access?.HasTokens is true;

    /// <summary>What the last successful login has returned; null without one.</summary>
    public string? Credential => _token;

    public bool IsComplete => TryFindCaller(out _);

    /// <summary>Ask for each command, so that a token that was removed from the access file ends on open connections too.</summary>
    /// <param name="caller">Null if everybody may do everything.</param>
    public bool TryFindCaller(out Caller? caller)
    {
        caller = access?.Find(_token, certificate);
        return access is null || caller is not null;
    }

    /// <summary>Whether the access file has a caller with this name.</summary>
    public bool HasCaller(string name) => access?.HasCaller(name) is true;

    public void LogOut() => _token = null;

    /// <summary>After a wrong token, the earlier one stays in force.</summary>
    /// <param name="wait">For so long, the client must not learn the result.</param>
    public bool TryLogIn(ReadOnlySpan<byte> token, LoginAttempt attempt, out TimeSpan wait)
    {
        wait = TimeSpan.Zero;
        var credential = access?.LogIn(token, certificate, attempt, out wait);
        _token = credential ?? _token;
        return credential is not null;
    }
}
