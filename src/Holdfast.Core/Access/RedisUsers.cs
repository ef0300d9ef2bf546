namespace Holdfast.Access;

/// <summary>A user of a <c>redis.conf</c> that is turned on.</summary>
/// <param name="Hashes">The hashes of the user's passwords, in the form of <see cref="AccessList"/>. Null if any password is right.</param>
public sealed record RedisUser(Caller Caller, IReadOnlyList<string>? Hashes);

/// <summary>The users of a <c>redis.conf</c>. As on Redis, a login needs the user's name, unless that is <c>default</c>.</summary>
public sealed class RedisUsers(IEnumerable<RedisUser> users)
{
    public const string DefaultName = "default";

    private const string Marker = "user:";

    private readonly Dictionary<string, RedisUser> _byCredential = users.ToDictionary(user => Marker + user.Caller.Name);

    /// <summary>The caller of a client that has not logged in. Null if such a client may do nothing.</summary>
    public Caller? Anonymous =>
        _byCredential.GetValueOrDefault(Marker + DefaultName) is { Hashes: null } open ? open.Caller : null;

    /// <summary>Returns the credential, or null for a wrong name or password.</summary>
    public string? LogIn(string hash, string? name)
    {
        var credential = Marker + (name ?? DefaultName);
        var isRight =
            _byCredential.TryGetValue(credential, out var user)
            && user.Hashes?.Contains(hash, new ConstantTimeComparer()) is not false;
        return isRight ? credential : null;
    }

    /// <param name="credential">Null for a client that has not logged in.</param>
    public Caller? Find(string? credential) =>
        credential is null ? Anonymous : _byCredential.GetValueOrDefault(credential)?.Caller;

    public bool Has(string name) => _byCredential.ContainsKey(Marker + name);
}
