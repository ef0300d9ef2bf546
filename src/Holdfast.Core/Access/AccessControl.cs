using System.Net;
using Holdfast.Telemetry;

namespace Holdfast.Access;

/// <summary>Finds the caller of each request, by <c>access.file</c>, <c>redis.password</c>, <c>tls.client_ca</c> and the users of a <c>redis.conf</c>.</summary>
public sealed class AccessControl
{
    private const int MaxLoggedErrors = 5;

    private static readonly Caller s_anyCertificate = new("any", Rights.Read | Rights.Write | Rights.Delete, [[]]);

    private readonly string? _path;
    private readonly bool _needsCertificate;
    private readonly Passwords? _passwords;
    private readonly RedisUsers? _users;
    private readonly Guesses _guesses = new();
    private readonly Guesses _callerGuesses = new();
    private readonly TimeProvider _time;
    private readonly long _started;
    private volatile AccessList? _list;

    private AccessControl(AccessOptions options, TimeProvider time)
    {
        (_path, _needsCertificate, _time, _started) = (options.File, options.NeedsCertificate, time, time.GetTimestamp());
        _passwords = options.Password is { } text ? new(text, options.PasswordPath is not null, time) : null;
        _users = options.Users;
        if (_path is { } path)
        {
            _list = AccessFile.Read(path, out var errors) ?? throw new IOException(string.Join(Environment.NewLine, errors));
        }
    }

    /// <summary>Whether callers can have tokens. The password counts as one.</summary>
    public bool HasTokens => _list is not null || _passwords is not null || _users is not null;

    /// <summary>True if the access file is the only way to log in, and lists no caller.</summary>
    public bool AdmitsNobody => _list is { Count: 0 } && _passwords is null && _users is null;

    /// <summary>Returns null if the configuration restricts nobody.</summary>
    /// <exception cref="IOException">The access file has errors.</exception>
    public static AccessControl? Create(AccessOptions options, TimeProvider time) =>
        options is { File: null, Password: null, Users: null, NeedsCertificate: false } ? null : new(options, time);

    /// <summary>Takes the passwords of a configuration that was read again. A mistake in that must not open the server, or close it.</summary>
    /// <param name="access">Null if nobody is restricted.</param>
    /// <returns>Why the old passwords stay; null if they do not.</returns>
    public static string? ReloadPassword(AccessControl? access, AccessOptions next, IReadOnlyList<string> errors, ILogger logger)
    {
        var passwords = access?._passwords;
        if (passwords is null && next.Password is null)
        {
            return null;
        }

        if (errors.Count > 0 || passwords is null || next.Password is null)
        {
            var problem = errors.Count > 0
                ? $"the configuration has errors ({string.Join("; ", errors.Take(MaxLoggedErrors))})"
                : $"restart Holdfast to {(next.Password is null ? "remove the" : "add a")} password";
            logger.PasswordNotReloaded(problem);
            return problem;
        }

        if (passwords.Change(next.Password, next.PasswordPath is not null))
        {
            logger.PasswordChanged();
            foreach (var warning in next.PasswordPath is null ? [] : PasswordFile.FindWarnings(next.Password).Take(MaxLoggedErrors))
            {
                logger.DoubtfulPassword(warning);
            }
        }

        return null;
    }

    /// <summary>Reads the access file again. If it has errors, this returns them, and the old callers stay.</summary>
    public string? Reload(ILogger logger)
    {
        if (AccessFile.Read(_path!, out var errors) is { } list)
        {
            _list = list;
            logger.AccessGiven(_path!, list.Count);
            return null;
        }

        var problem = string.Join("; ", errors.Take(MaxLoggedErrors));
        logger.AccessNotReloaded(problem);
        return problem;
    }

    /// <summary>Returns the credential for a token or a password; null if it is neither.</summary>
    /// <param name="wait">For so long, the client must not learn the result. A token cannot be guessed, and never waits.</param>
    public string? LogIn(ReadOnlySpan<byte> token, string? certificate, LoginAttempt attempt, out TimeSpan wait)
    {
        wait = TimeSpan.Zero;
        var hash = AccessList.CredentialOf(token);
        if (Find(hash, certificate) is not null)
        {
            return hash;
        }

        if (Lacks(certificate) || (_passwords is null && _users is null && _list is not { HasPasswords: true }))
        {
            return null;
        }

        var credential = LogInWithPassword(hash, attempt);
        wait = NoteGuess(attempt.Client, credential);
        return credential;
    }

    /// <summary>Whether a user could log in with the token or password of this hash. Only for checks: it does not slow guesses down.</summary>
    public bool Accepts(string hash, string? user) => _list?.Find(hash) is not null || LogInWithPassword(hash, new(null, user)) is not null;

    /// <inheritdoc cref="Passwords.ReadUsage"/>
    public List<Usage> ReadPasswordUsage(IEnumerable<string?> connections) => _passwords?.ReadUsage(connections) ?? [];

    /// <summary>Returns null if nobody has these credentials. A token has priority over the certificate.</summary>
    public Caller? Find(string? token, string? certificate) => Lacks(certificate) ? null
        : Passwords.HasIssued(token) ? Passwords.Holder
        : !HasTokens ? s_anyCertificate
        : _users?.Find(token) ?? ((token ?? certificate) is { } credential ? _list?.Find(credential) : null);

    public bool HasCaller(string name) => _list?.HasCaller(name) is true || _users?.Has(name) is true;

    /// <summary>Logs who can use the sessions.</summary>
    /// <param name="access">Null if nobody is restricted.</param>
    public static void LogCallers(AccessControl? access, IEnumerable<EndPoint> listeners, ILogger logger)
    {
        if (access?._list is { } list)
        {
            logger.AccessGiven(access._path!, list.Count);
        }

        if (access?._passwords is not null)
        {
            logger.PasswordGiven();
        }

        if (access?.HasTokens is not true || access._users?.Anonymous is not null)
        {
            var needsCertificate = access is { _needsCertificate: true };
            var reached = string.Join(" or ", listeners) + (needsCertificate ? " with a certificate of tls.client_ca" : "");
            var isExposed = !needsCertificate && listeners.OfType<IPEndPoint>().Any(listener => !IPAddress.IsLoopback(listener.Address));
            logger.AccessOpen(isExposed ? LogLevel.Warning : LogLevel.Information, reached);
        }
    }

    /// <summary>The user name matters only if callers share a password. HTTP clients send no user name.</summary>
    private string? LogInWithPassword(string hash, LoginAttempt attempt) =>
        _users?.LogIn(hash, attempt.User) ?? _list?.FindPassword(hash, attempt.User) ?? _passwords?.LogIn(hash, attempt) ?? _list?.FindUnsharedPassword(hash);

    /// <summary>The password of a caller with few rights must not let its address guess <c>redis.password</c> faster.</summary>
    private TimeSpan NoteGuess(IPAddress? client, string? credential)
    {
        var (isRight, now) = (credential is not null, _time.GetElapsedTime(_started));
        var ofCallers = _callerGuesses.Note(client, isRight, now);
        return _passwords is null || (isRight && !Passwords.HasIssued(credential)) ? ofCallers : _guesses.Note(client, isRight, now);
    }

    private bool Lacks(string? certificate) => _needsCertificate && certificate is null;
}
