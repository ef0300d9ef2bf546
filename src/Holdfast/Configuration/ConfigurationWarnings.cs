using Holdfast.Options;
using Holdfast.Storage.Systems;

namespace Holdfast.Configuration;

/// <summary>Finds valid settings that do not do what their writer expects.</summary>
internal static class ConfigurationWarnings
{
    /// <param name="written">The keys and sections of the file, then the variables and the options of the command.</param>
    public static IEnumerable<string> Find(HoldfastOptions options, IReadOnlyList<WrittenSetting> written) =>
        [
            .. FindUnused(options, written),
            .. FindEmpty(options, written),
            .. FindRepeated(written),
            .. FindReplacedFiles(written),
            .. FindExposed(written),
            .. FindPathsAsSecrets(written),
            .. FindMasks(written),
            .. FindMisdirected(options, written),
        ];

    private static IEnumerable<string> FindUnused(HoldfastOptions options, IReadOnlyList<WrittenSetting> written)
    {
        var unused = options.Proxy.IsSet ? ListUnusedByProxy(options) : ListUnusedByInstance(options, written);
        foreach (var (path, reason) in unused.Concat(options.Redis.HasListener ? ListUnusedByListeners(options.Redis) : []))
        {
            if (written.FirstOrDefault(one => one.IsWithin(path)) is { } first)
            {
                yield return $"{first.Source.Place}: {path}: has no effect, because {reason}";
            }
        }
    }

    /// <summary>The built-in configuration has the address and the port for HTTP, so those are no mistake.</summary>
    private static IEnumerable<(string Path, string Reason)> ListUnusedByProxy(HoldfastOptions options) =>
        from path in Settings
            .All.Select(setting => setting.Path.Split('.')[0])
            .Distinct()
            .Except([
                "service_name",
                "log_level",
                "listen_address",
                "listen_port",
                "tls",
                "limits",
                "shutdown",
                "admin",
                "redis",
                "telemetry",
                "proxy",
            ])
            .Concat(["tls.client_ca", "limits.max_key_bytes", "limits.max_ttl", "admin.socket", "redis.default_ttl"])
            .Concat(["redis.password", "redis.password_file", "redis.allow_flush", "redis.databases", "redis.page_bytes"])
            .Concat(options.Proxy.UsesTls ? [] : ["proxy.tls.ca", "proxy.tls.cert", "proxy.tls.server_name"])
        select (
            path,
            path.StartsWith("proxy.", StringComparison.Ordinal)
                ? "proxy.tls.enabled is false"
                : "this is a proxy: set it at the instances"
        );

    private static IEnumerable<(string Path, string Reason)> ListUnusedByListeners(RedisOptions redis)
    {
        if ((redis.ListenPort ?? redis.TlsPort) is null)
        {
            yield return ("redis.listen_address", "redis.listen_port is not set: set it, or remove the address");
        }

        if (redis.Socket is null)
        {
            yield return ("redis.socket_mode", "redis.socket is not set: set it, or remove the mode");
        }

        if ((redis.SentinelPort ?? redis.SentinelTlsPort) is null)
        {
            yield return ("redis.sentinel_name", "redis.sentinel_port is not set: set it to answer Sentinel clients");
            yield return ("redis.sentinel_announce", "redis.sentinel_port is not set: set it to answer Sentinel clients");
        }
    }

    private static List<(string Path, string Reason)> ListUnusedByInstance(
        HoldfastOptions options,
        IReadOnlyList<WrittenSetting> written
    )
    {
        List<(string Path, string Reason)> unused =
        [
            ("proxy", "proxy.to is not set: set it for 'holdfast proxy', or remove the section"),
        ];
        var engine = options.Storage.Engine;
        var place = engine switch
        {
            StorageEngine.Embedded => "storage.engine is embedded, so sessions stay on this machine",
            StorageEngine.Postgres => "sessions are in PostgreSQL",
            _ => "sessions are in Cassandra",
        };
        if (engine != StorageEngine.Cassandra)
        {
            unused.Add(("cassandra", $"{place}: remove storage.engine to use the cluster"));
            unused.Add(("health", "sessions are not in Cassandra: remove it"));
        }

        if (engine != StorageEngine.Postgres)
        {
            unused.Add(("postgres", $"{place}: set postgres.url, and storage.engine to postgres, to use PostgreSQL"));
        }

        if (engine == StorageEngine.Embedded)
        {
            unused.Add(("sessions.renewal_slack", "only PostgreSQL and Cassandra use it: remove it"));
        }

        if (engine != StorageEngine.Embedded)
        {
            unused.Add(("storage.embedded", $"{place}: remove it"));
        }

        if (options.Storage.Engine == StorageEngine.Cassandra && options.ListingKeyFile is not null)
        {
            unused.Add(("listing.key_file", "Holdfast cannot list the keys of Kask's table on Cassandra: remove it"));
        }

        if (engine == StorageEngine.Cassandra)
        {
            unused.Add(("redis.notify_keyspace_events", "Holdfast sends no key events on Cassandra: remove it"));
            unused.Add(("storage.secret_file", "Holdfast encrypts nothing on Cassandra: remove it"));
        }

        if (engine == StorageEngine.Postgres && options.ListingKeyFile is null)
        {
            unused.Add(("redis.notify_keyspace_events", "key events on PostgreSQL need listing.key_file: set that"));
        }

        if (options.ListingKeyFile is null)
        {
            unused.Add(("listing.previous_key_file", "listing.key_file is not set: set it to the new secret"));
        }

        if (options.Backup.Path is null)
        {
            unused.Add(("backup", "backup.path is not set: set it to get backups on a schedule"));
        }

        if (!options.Service.ServesHttp)
        {
            unused.Add(("http.tls_port", "http.enabled is false: remove it"));
        }

        if (!options.Redis.HasListener)
        {
            // The password holds for HTTP too.
            var paths = written.Any(IsPassword)
                ? written
                    .Where(one => one.Entry.Path.StartsWith("redis.", StringComparison.Ordinal) && !IsPassword(one))
                    .Select(one => one.Entry.Path)
                : ["redis"];
            unused.AddRange(
                paths.Select(path => (path, "neither redis.listen_port nor redis.socket is set: set one to serve Redis clients"))
            );
        }

        // A password file alone is how the manual prepares a move out.
        if (
            options.Move.From is null
            && !written.Any(one => one.IsWithin("move.from_file") || one.IsWithin("move.password_file"))
        )
        {
            unused.Add(("move", "move.from is not set: only 'holdfast move out' would use the section"));
        }

        if (options.Telemetry.OtlpEndpoint is null)
        {
            unused.Add(("telemetry", "telemetry.otlp_endpoint is not set: set it to send metrics and traces"));
        }

        return unused;
    }

    /// <summary>
    /// A template with an unset variable leaves a key without a value. That must not turn a protection off unnoticed.
    /// </summary>
    private static IEnumerable<string> FindEmpty(HoldfastOptions options, IReadOnlyList<WrittenSetting> written)
    {
        if (options.AccessFile is null && written.LastOrDefault(one => one.IsWithin("access")) is { } access)
        {
            yield return $"{access.Source.Place}: access.file: has no value, so no client needs a token: name the file, "
                + "or remove the section";
        }

        if (
            options.Redis.Password is null
            && written.LastOrDefault(IsPassword) is { } password
            && password is { IsBlank: true } or { Entry.Text: "" }
        )
        {
            yield return $"{password.Source.Place}: {password.Entry.Path}: has no value, so no client needs a password: "
                + "give it one, or remove the key";
        }

        if (options.Service.TlsClientCaPath is null && Find("tls.client_ca") is { } authority)
        {
            yield return $"{authority.Source.Place}: tls.client_ca: has no value, so no client needs a certificate: "
                + "name the file, or remove the key";
        }

        if (
            options.Service.TlsCertificatePath is null
            && Find("tls") is { } tls
            && !written.Any(one => one.IsWithin("tls") && !one.IsBlank)
        )
        {
            yield return $"{tls.Source.Place}: tls: has no effect, because tls.cert and tls.key are not set: "
                + "set them to serve HTTPS";
        }

        WrittenSetting? Find(string path) => written.FirstOrDefault(one => one.Entry.Path == path);
    }

    /// <summary>On Redis, the address and the port are those for Redis clients. Here they are for HTTP.</summary>
    public static IEnumerable<string> FindMisdirected(HoldfastOptions options, IReadOnlyList<WrittenSetting> written)
    {
        var (service, redis) = (options.Service, options.Redis);
        if (
            redis.ListenPort is { } port
            && Find("redis.listen_address") is null
            && Hosts.AreLoopback(redis.ListenAddress)
            && !Hosts.AreLoopback(service.ListenAddress)
            && Find("listen_address") is { } address
        )
        {
            var host = service.ListenAddress is ""
                ? "::"
                : Hosts.Split(service.ListenAddress).First(one => !Hosts.IsLoopback(one)).Trim('[', ']');
            yield return $"{address.Source.Place}: listen_address: is only for HTTP, so Redis clients are served on loopback alone: "
                + $"give --redis {(host.Contains(':', StringComparison.Ordinal) ? $"[{host}]" : host)}:{port}, or set redis.listen_address"
                + (redis.Password is null && options.AccessFile is null ? ", and protect the port with redis.password_file" : "");
        }

        if (
            !options.Proxy.IsSet
            && service is { ServesHttp: true, HasTlsOnListenPort: true }
            && redis is { ListenPort: not null, TlsPort: not null }
            && Find("redis.tls_port") is { } tls
        )
        {
            yield return $"{tls.Source.Place}: redis.tls_port: is only for Redis clients, so listen_port requires TLS: "
                + "if HTTP clients or health checks use it without TLS, set http.tls_port too";
        }

        if (service.ListenPort == RedisOptions.UsualPort && !redis.HasListener && Find("listen_port") is { } http)
        {
            yield return $"{http.Source.Place}: listen_port: is for HTTP, so no Redis client is served: "
                + $"give --redis {RedisOptions.UsualPort}, or set redis.listen_port";
        }

        WrittenSetting? Find(string path) => written.LastOrDefault(one => one.Entry.Path == path && !one.IsBlank);
    }

    private static bool IsPassword(WrittenSetting one) => one.Entry.Path is "redis.password" or "redis.password_file";

    /// <summary>A path is easy to guess, and no client would send it.</summary>
    private static IEnumerable<string> FindPathsAsSecrets(IReadOnlyList<WrittenSetting> written) =>
        from one in written
        where Settings.ByPath.ContainsKey($"{one.Entry.Path}_file")
        where Path.IsPathRooted(one.Entry.Text) && File.Exists(one.Entry.Text)
        select $"{one.Source.Place}: {one.Entry.Path}: is the path of a file, and is taken as it stands: "
            + $"to use the file's content, set {one.Entry.Path}_file";

    /// <summary>A variable overrides the setting of its own name, as everybody expects. That it also overrides a secret's file is a surprise.</summary>
    private static IEnumerable<string> FindReplacedFiles(IReadOnlyList<WrittenSetting> written) =>
        from variable in written
        where variable is { Entry.Kind: TextKind.Variable, IsBlank: false }
        from file in written
        where file is { Entry.Kind: not TextKind.Variable, IsBlank: false } && file.Entry.Path == $"{variable.Entry.Path}_file"
        select $"{file.Source.Place}: {file.Entry.Path}: has no effect, because {variable.Source.Place} is set: keep one of them";

    private static IEnumerable<string> FindMasks(IReadOnlyList<WrittenSetting> written) =>
        from one in written
        where one.Entry.Text == SettingFormat.Mask && Settings.ByPath.GetValueOrDefault(one.Entry.Path) is { IsSecret: true }
        select $"{one.Source.Place}: {one.Entry.Path}: has the asterisks that 'config show' prints: give the secret, or remove the line";

    /// <summary>Every user of a machine can read the arguments of its processes, unless the system lets Holdfast hide them.</summary>
    private static IEnumerable<string> FindExposed(IReadOnlyList<WrittenSetting> written) =>
        from one in written
        let file = one.Source.Place switch
        {
            "--postgres" when UrlPasswords.IsInDatabaseUrl(one.Entry.Text) => "postgres.password_file",
            "--from" when UrlPasswords.IsInRedisUrl(one.Entry.Text) => "move.password_file",
            _ => null,
        }
        where file is not null && !Platform.Current.CanHideArguments
        select $"{one.Source.Place}: other users of this machine can see the password: move it to {file}";

    /// <summary>
    /// YAML sees two different keys in <c>a.b</c> and in <c>b</c> below <c>a</c>. A secret and its file are one setting too.
    /// </summary>
    private static IEnumerable<string> FindRepeated(IReadOnlyList<WrittenSetting> written) =>
        from one in written
        where one.Entry.Kind != TextKind.Variable && !one.IsBlank && Settings.ByPath.ContainsKey(one.Entry.Path)
        group one by Settings.ByPath[one.Entry.Path].Identity into same
        where same.Count() > 1
        let last = same.Last()
        select $"{last.Source.Place}: {last.Entry.Path}: replaces {same.First().Entry.Path} of line {same.First().Entry.Line}, "
            + "so the setting is given twice: keep one of them";
}
