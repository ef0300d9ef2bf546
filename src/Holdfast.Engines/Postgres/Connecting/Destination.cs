using Npgsql;

namespace Holdfast.Engines.Postgres.Connecting;

/// <summary>The hosts of a database, and how to log in to them.</summary>
/// <param name="settings">All but the host and the port. They may hold the password.</param>
public sealed class Destination(IReadOnlyList<HostAddress> hosts, NpgsqlConnectionStringBuilder settings)
{
    private const int ConnectSeconds = 5;

    public IReadOnlyList<HostAddress> Hosts => hosts;

    public string User => settings.Username ?? Environment.UserName;

    public string Database => settings.Database ?? User;

    /// <summary>The file of <c>sslrootcert</c>; null for none.</summary>
    public string? AuthorityFile => settings.RootCertificate;

    /// <summary>The certificates, the key and the password file, as far as they are named.</summary>
    public IEnumerable<string> Files =>
        new[] { settings.RootCertificate, settings.SslCertificate, settings.SslKey, settings.Passfile }.OfType<string>();

    /// <param name="text">A URL as libpq takes it, or a connection string of Npgsql.</param>
    /// <exception cref="FormatException">The message names the mistake, and quotes no value.</exception>
    public static Destination Parse(string text) => Parse(text, Environment.GetEnvironmentVariable);

    /// <param name="variable">Reads libpq's environment variables, which give what the text leaves out.</param>
    /// <exception cref="FormatException">The message names the mistake, and quotes no value.</exception>
    public static Destination Parse(string text, Func<string, string?> variable)
    {
        (string hostList, NpgsqlConnectionStringBuilder settings) = Split(text, LibpqParameters.FromEnvironment(variable));
        HostAddress[] hosts = [.. hostList.Split(',').Select(host => HostAddress.Parse(host.Trim(), settings.Port)).Distinct()];
        if (settings.TargetSessionAttributes?.ToLowerInvariant() is not (null or "any" or "primary" or "read-write"))
        {
            throw new FormatException("Holdfast uses only the primary: remove target_session_attrs");
        }

        if (settings.GssEncryptionMode == GssEncryptionMode.Require)
        {
            throw new FormatException("Holdfast has no GSSAPI encryption: use sslmode instead of gssencmode");
        }

        return new Destination(hosts, settings);
    }

    /// <summary>False also for a text that cannot be read.</summary>
    public static bool HasPassword(string text)
    {
        try
        {
            return Split(text, []).Settings.Password is not null;
        }
        catch (FormatException)
        {
            return false;
        }
    }

    /// <summary>Holdfast chooses the host, keeps its connections, and ends its waits by itself.</summary>
    public NpgsqlConnectionStringBuilder SettingsFor(HostAddress host, string? password)
    {
        NpgsqlConnectionStringBuilder own = new(settings.ConnectionString)
        {
            Host = host.Name,
            Port = host.Port,
            Pooling = false,
            Enlist = false,
            CommandTimeout = 0,
            KeepAlive = 0,
            MaxAutoPrepare = 0,
            IncludeErrorDetail = false,
            TargetSessionAttributes = null,
            GssEncryptionMode = GssEncryptionMode.Disable,
        };

        // Npgsql would ignore the authority in these modes, and would also accept a server without TLS. A Unix socket has no TLS.
        if (own is { RootCertificate: not null, SslMode: SslMode.Prefer or SslMode.Allow } && !host.IsSocket)
        {
            own.SslMode = SslMode.VerifyFull;
        }

        own.Password = password ?? own.Password;
        own.ApplicationName ??= "holdfast";
        own.Timeout = settings.ShouldSerialize("Timeout") ? own.Timeout : ConnectSeconds;
        return own;
    }

    /// <summary>Has no password.</summary>
    public override string ToString() => $"{User}@{string.Join(',', hosts)}/{Database}";

    private static (string Hosts, NpgsqlConnectionStringBuilder Settings) Split(
        string text,
        Dictionary<string, string> defaults
    ) => LibpqUrl.IsOne(text) ? LibpqUrl.Parse(text, defaults) : ParseNpgsql(text, defaults);

    private static (string Hosts, NpgsqlConnectionStringBuilder Settings) ParseNpgsql(
        string text,
        Dictionary<string, string> defaults
    )
    {
        try
        {
            NpgsqlConnectionStringBuilder settings = new(text);
            LibpqParameters.Complete(settings, defaults);
            return (settings.Host ?? throw new FormatException("it has no Host"), settings);
        }
        catch (ArgumentException)
        {
            // Npgsql's message can quote the text.
            throw new FormatException(
                "it is neither a URL that starts with postgres:// nor a valid connection string of Npgsql. "
                    + "Npgsql 11 no longer has the keywords Multiplexing and Write Coalescing Buffer Threshold Bytes"
            );
        }
    }
}
