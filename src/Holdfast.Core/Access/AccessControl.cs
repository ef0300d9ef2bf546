using System.Net;
using Holdfast.Configuration;
using Holdfast.Telemetry;

namespace Holdfast.Access;

/// <summary>Finds the caller of each request, by <c>access.file</c>, <c>redis.password</c> and <c>tls.client_ca</c>.</summary>
internal sealed class AccessControl
{
    private const int MaxLoggedErrors = 5;

    /// <summary>The credential of a client that has given the password. It outlasts a change of the password, as a login on Redis does.</summary>
    private const string KnowsPassword = "password";

    private static readonly Caller s_anyCertificate = new("any", Rights.Read | Rights.Write | Rights.Delete, [[]]);

    private readonly string? _path;
    private readonly bool _needsCertificate;
    private readonly Password? _password;
    private volatile AccessList? _list;

    private AccessControl(string? path, bool needsCertificate, Password? password)
    {
        (_path, _needsCertificate, _password) = (path, needsCertificate, password);
        if (path is not null)
        {
            _list = AccessFile.Read(path, out var errors) ?? throw new IOException(string.Join(Environment.NewLine, errors));
        }
    }

    /// <summary>Whether callers can have tokens. The password counts as one.</summary>
    public bool HasTokens => _list is not null || _password is not null;

    /// <summary>Returns null if the configuration restricts nobody.</summary>
    /// <exception cref="IOException">The access file has errors.</exception>
    public static AccessControl? Create(AccessOptions options, TimeProvider time)
    {
        var password = options.Password is { } text ? new Password(text, time) : null;
        return options.File is null && password is null && !options.NeedsCertificate ? null : new(options.File, options.NeedsCertificate, password);
    }

    /// <summary>Takes the password of a configuration that was read again. A mistake in that must not open the server, or close it.</summary>
    /// <param name="access">Null if nobody is restricted.</param>
    public static void ReloadPassword(AccessControl? access, string? next, IReadOnlyList<string> errors, ILogger logger)
    {
        var password = access?._password;
        if (password is null && next is null)
        {
            return;
        }

        if (errors.Count > 0)
        {
            logger.PasswordNotReloaded($"the configuration has errors ({string.Join("; ", errors.Take(MaxLoggedErrors))})");
        }
        else if (password is null || next is null)
        {
            logger.PasswordNotReloaded($"restart Holdfast to {(next is null ? "remove the" : "add a")} password");
        }
        else if (password.Change(next))
        {
            logger.PasswordChanged();
        }
    }

    /// <summary>Reads the access file again. If it has errors, the old callers stay.</summary>
    public void Reload(ILogger logger)
    {
        if (_path is null)
        {
            return;
        }

        if (AccessFile.Read(_path, out var errors) is { } list)
        {
            _list = list;
            logger.AccessGiven(_path, list.Count);
        }
        else
        {
            logger.AccessNotReloaded(string.Join("; ", errors.Take(MaxLoggedErrors)));
        }
    }

    /// <summary>Returns the credential for a token or the password; null if it is neither.</summary>
    /// <param name="client">Null on a Unix socket.</param>
    /// <param name="wait">For so long, the client must not learn the result. A token cannot be guessed, and never waits.</param>
    public string? LogIn(ReadOnlySpan<byte> token, string? certificate, IPAddress? client, out TimeSpan wait)
    {
        wait = TimeSpan.Zero;
        var credential = AccessList.CredentialOf(token);
        return Find(credential, certificate) is not null ? credential
            : !Lacks(certificate) && _password?.Check(credential, client, out wait) is true ? KnowsPassword
            : null;
    }

    /// <summary>Returns null if nobody has these credentials. A token has priority over the certificate.</summary>
    public Caller? Find(string? token, string? certificate) => Lacks(certificate) ? null
        : token == KnowsPassword ? Password.Holder
        : !HasTokens ? s_anyCertificate
        : (token ?? certificate) is { } credential ? _list?.Find(credential) : null;

    public bool HasCaller(string name) => _list?.HasCaller(name) is true;

    /// <summary>Logs who can use the sessions.</summary>
    /// <param name="access">Null if nobody is restricted.</param>
    public static void LogCallers(AccessControl? access, IEnumerable<EndPoint> listeners, ILogger logger)
    {
        if (access?._list is { } list)
        {
            logger.AccessGiven(access._path!, list.Count);
        }

        if (access?._password is not null)
        {
            logger.PasswordGiven();
        }

        if (access?.HasTokens is not true)
        {
            var reached = string.Join(" or ", listeners) + (access is null ? "" : " with a certificate of tls.client_ca");
            var isExposed = access is null && listeners.OfType<IPEndPoint>().Any(listener => !IPAddress.IsLoopback(listener.Address));
            logger.AccessOpen(isExposed ? LogLevel.Warning : LogLevel.Information, reached);
        }
    }

    private bool Lacks(string? certificate) => _needsCertificate && certificate is null;
}
