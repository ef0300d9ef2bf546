using System.Globalization;
using Holdfast.Engines.Cassandra;
using Holdfast.Engines.Postgres.Connecting;
using Holdfast.Options;
using Holdfast.Storage;

namespace Holdfast.Configuration;

/// <summary>How settings depend on each other.</summary>
internal static class ConfigurationRules
{
    /// <summary>Sets the defaults that follow other settings.</summary>
    public static void ApplyDefaults(HoldfastOptions options, Dictionary<string, SettingSource> sources)
    {
        var (limits, defaultTtl) = (options.Limits, options.Service.DefaultTtl);
        var hasUrl = sources.ContainsKey("postgres.url") || sources.ContainsKey("postgres.url_file");
        if (hasUrl && options.Cassandra is null && sources.TryAdd("storage.engine", SettingSource.Follows("postgres.url")))
        {
            options.Storage.Engine = StorageEngine.Postgres;
        }

        if (options.Cassandra is not null && sources.TryAdd("storage.engine", SettingSource.Follows("cassandra")))
        {
            options.Storage.Engine = StorageEngine.Cassandra;
        }

        if (options.Cassandra is not null && sources.TryAdd("service_name", SettingSource.Follows("cassandra")))
        {
            options.Service.ServiceName = ServiceOptions.NameOfKask;
        }

        if (options.Storage.Engine == StorageEngine.Cassandra)
        {
            options.Cassandra ??= new CassandraOptions();
        }

        // The clients of a proxy are on its machine, and have one address.
        if (sources.TryAdd("limits.max_connections_per_client", SettingSource.Follows("limits.max_connections")))
        {
            limits.MaxConnectionsPerClient = options.Proxy.IsSet ? limits.MaxConnections : Math.Max(1, limits.MaxConnections / 2);
        }

        if (options.Proxy.IsSet && sources.TryAdd("admin.listen_port", SettingSource.Follows("proxy.to")))
        {
            options.Admin.ListenPort = ProxyOptions.DefaultAdminPort;
        }

        if (sources.Keys.FirstOrDefault(path => path.StartsWith("proxy.tls.", StringComparison.Ordinal)) is { } tls
            && sources.TryAdd("proxy.tls.enabled", SettingSource.Follows(tls)))
        {
            options.Proxy.UsesTls = true;
        }

        options.Proxy.NeedsPassword = ProtectedMode.LendsAccess(options);

        // Redis clients have defaults of their own, as on Redis. What the operator has set holds for both doors.
        var redis = options.Redis;
        redis.MaxValueBytes = sources.ContainsKey("limits.max_value_bytes") ? limits.MaxValueBytes : redis.MaxValueBytes;
        redis.MaxCollectionBytes = sources.ContainsKey("limits.max_value_bytes") ? limits.MaxValueBytes : redis.MaxCollectionBytes;
        redis.MaxTtl = sources.ContainsKey("limits.max_ttl") ? limits.MaxTtl : redis.MaxTtl;
        if (sources.ContainsKey("default_ttl") && sources.TryAdd("redis.default_ttl", SettingSource.Follows("default_ttl")))
        {
            redis.DefaultTtl = defaultTtl;
        }

        if (IsLonger(defaultTtl, limits.MaxTtl) && sources.TryAdd("limits.max_ttl", SettingSource.Follows("default_ttl")))
        {
            limits.MaxTtl = defaultTtl;
        }
    }

    /// <summary>What holds only while a setting is not set; null if a file may as well give its default.</summary>
    public static string? DescribeUnset(string path, HoldfastOptions options) => path switch
    {
        "base_uri" => "/v1/ works too",
        "limits.max_value_bytes" => $"Redis clients: {options.Redis.MaxValueBytes / 1024 / 1024}MiB",
        "limits.max_ttl" => "Redis clients: any TTL",
        "default_ttl" when options.Redis.DefaultTtl is null => "Redis clients: no expiry",
        _ => null,
    };

    /// <summary>Returns an error for each broken rule, with the settings of that rule. The loader reports it at the first one that was set.</summary>
    /// <param name="unread">The secrets that are set, but whose files were not read.</param>
    public static IEnumerable<(string[] Paths, string Message)> Check(HoldfastOptions options, IReadOnlyList<string> unread)
    {
        (string One, string Needed)[] needs =
        [
            ("tls.cert", "tls.key"), ("tls.key", "tls.cert"), ("tls.client_ca", "tls.cert"),
            ("cassandra.authentication.username", "cassandra.authentication.password"),
            ("cassandra.authentication.password", "cassandra.authentication.username"),
            ("cassandra.tls.cert", "cassandra.tls.key"), ("cassandra.tls.key", "cassandra.tls.cert"), ("cassandra.tls.cert", "cassandra.tls.ca"),
            ("move.tls.cert", "move.tls.key"), ("move.tls.key", "move.tls.cert"),
            ("proxy.tls.cert", "proxy.tls.key"), ("proxy.tls.key", "proxy.tls.cert"), ("redis.socket_group", "redis.socket"),
            ("redis.sentinel_port", "redis.listen_port"), ("redis.sentinel_tls_port", "redis.tls_port"),
            ("redis.tls_port", "tls.cert"), ("http.tls_port", "tls.cert"), ("proxy.metrics_port", "proxy.tls.cert"),
        ];
        foreach (var (one, needed) in needs.Where(pair => IsSet(pair.One) && !IsSet(pair.Needed)))
        {
            yield return ([one, needed], $"given without {needed}, which it needs");
        }

        if (options.Proxy.IsSet && !options.Redis.HasListener)
        {
            yield return (["proxy.to"], "the proxy has no address for its clients: give --redis 6379, or set redis.listen_port or redis.socket");
        }

        if (!options.Service.ServesHttp && !options.Redis.HasListener)
        {
            yield return (["http.enabled"], "without HTTP, no client is served: give --redis 6379, or set redis.listen_port or redis.socket");
        }

        if (!options.Proxy.IsSet && IsSet("redis.socket") && IsSet("tls.client_ca"))
        {
            yield return (["redis.socket", "tls.client_ca"], "tls.client_ca demands a certificate, but a Unix socket has no TLS: remove one of them");
        }

        if (options.Storage.Embedded.MaxBytes is > 0 and < 64 << 20)
        {
            yield return (["storage.embedded.max_bytes"], "must be at least 64MiB, because the journal and the reserve need room too; or 0 for no bound");
        }

        if (options.Backup is { At: not null, Interval.Ticks: var ticks } && ticks % TimeSpan.TicksPerDay != 0 && TimeSpan.TicksPerDay % ticks != 0)
        {
            yield return (["backup.interval", "backup.at"], "with backup.at, the interval must be whole days or divide a day, such as 7d or 6h");
        }

        (string Tls, string Plain, bool IsOpen)[] pairs =
            [("redis.tls_port", "redis.listen_port", IsSet("redis.listen_port")), ("http.tls_port", "listen_port", options.Service.ServesHttp)];
        foreach (var (tls, plain, _) in pairs.Where(pair => pair.IsOpen && IsSet(pair.Tls) && IsSet("tls.client_ca") && !options.Proxy.IsSet))
        {
            yield return ([tls, "tls.client_ca"],
                $"tls.client_ca demands a certificate, but beside {tls}, {plain} has no TLS: set tls.client_ca after you have closed the plain port");
        }

        if (FindUrlProblem(options.Storage, IsSet("postgres.url")) is { } problem)
        {
            yield return (["postgres.url", "postgres.url_file", "storage.engine"], problem);
        }

        if (FindMoveProblem(options.Move, options.Redis) is { } mistake)
        {
            yield return (["move.from", "move.from_file"], mistake);
        }

        var (service, limits, admin, redis) = (options.Service, options.Limits, options.Admin, options.Redis);
        if (IsLonger(service.DefaultTtl, limits.MaxTtl))
        {
            var ttl = service.DefaultTtl.IsNever ? "0, which never expires" : $"{service.DefaultTtl.Seconds}";
            yield return (["limits.max_ttl", "default_ttl"],
                $"limits.max_ttl ({limits.MaxTtl.Seconds}) is shorter than default_ttl ({ttl}): raise the one or lower the other");
        }

        (string Path, string Address, int Port)[] listeners =
        [
            ("listen_port", service.ListenAddress, options.Proxy.IsSet || !service.ServesHttp ? 0 : service.ListenPort), ("admin.listen_port", admin.ListenAddress, admin.ListenPort),
            ("redis.listen_port", redis.ListenAddress, redis.ListenPort ?? 0), ("redis.sentinel_port", redis.ListenAddress, redis.SentinelPort ?? 0),
            ("http.tls_port", service.ListenAddress, options.Proxy.IsSet || !service.ServesHttp ? 0 : service.TlsPort ?? 0),
            ("redis.tls_port", redis.ListenAddress, redis.TlsPort ?? 0), ("redis.sentinel_tls_port", redis.ListenAddress, redis.SentinelTlsPort ?? 0),
        ];
        foreach (var (one, other) in listeners.SelectMany((one, index) => listeners[(index + 1)..].Select(other => (one, other))))
        {
            if (one.Port != 0 && one.Port == other.Port && Overlap(one.Address, other.Address))
            {
                yield return ([other.Path, one.Path], $"{one.Path} and {other.Path} are both {one.Port}: the two listeners need a port each");
            }
        }

        if (limits.MaxBufferedBytes < limits.MaxValueBytes)
        {
            yield return (["limits.max_buffered_bytes", "limits.max_value_bytes"],
                $"limits.max_buffered_bytes ({limits.MaxBufferedBytes}) is less than limits.max_value_bytes ({limits.MaxValueBytes}): "
                + "the largest values could never be stored");
        }

        (string Path, TimeSpan Interval)[] intervals =
            [("canary.interval", options.CanaryInterval), ("session_loss.sentinel_interval", options.SentinelInterval)];
        foreach (var (path, _) in intervals.Where(one => one.Interval > TimeSpan.Zero && one.Interval < TimeSpan.FromSeconds(1)))
        {
            yield return ([path], "once a second at most: give 1s or more, or 0s for never");
        }

        if (options.SessionKeys.Databases.Any(text => int.Parse(text, CultureInfo.InvariantCulture) >= options.Redis.DatabaseCount))
        {
            yield return (["sessions.key_databases"], $"no client can use that database: give numbers below redis.databases ({options.Redis.DatabaseCount})");
        }

        if (options.SessionKeys.Frameworks.Any(named => named.Database >= options.Redis.DatabaseCount))
        {
            yield return (["sessions.frameworks"], $"no client can use that database: give a number below redis.databases ({options.Redis.DatabaseCount})");
        }

        foreach (var error in options.FinalLogout.Check())
        {
            yield return error;
        }

        bool IsSet(string path) => Settings.ByPath[path].Show(options) is not null || unread.Contains(path);
    }

    /// <summary>The first use that a broken rule about this setting stops.</summary>
    public static ConfigurationUse FirstUseOf(string path) =>
        path.Split('.')[0] is "storage" or "postgres" or "cassandra" or "move" ? ConfigurationUse.OpenStorage : ConfigurationUse.Serve;

    private static string? FindUrlProblem(StorageOptions storage, bool isSet)
    {
        if (storage.Postgres.Url is not { } url)
        {
            return storage.Engine == StorageEngine.Postgres && !isSet ? "PostgreSQL needs postgres.url" : null;
        }

        try
        {
            Destination.Parse(url);
            return null;
        }
        catch (FormatException mistake)
        {
            return mistake.Message;
        }
    }

    private static string? FindMoveProblem(MoveOptions move, RedisOptions redis)
    {
        if (RedisUrl.TryParse(move.From, out var mistake) is not { } url)
        {
            return mistake;
        }

        if (!url.UsesTls && (move.TlsCaPath ?? move.TlsCertificatePath ?? move.TlsFingerprint) is not null)
        {
            return "move.tls is set, but redis:// does not use TLS: write rediss://";
        }

        if (move.TlsFingerprint?.Replace(":", "", StringComparison.Ordinal) is { } digits && (digits.Length != 64 || !digits.All(char.IsAsciiHexDigit)))
        {
            return "move.tls.fingerprint needs the 64 hexadecimal digits of a SHA-256 fingerprint, with or without colons";
        }

        if (move is { TlsFingerprint: not null, TlsCaPath: not null })
        {
            return "move.tls.fingerprint replaces the check by move.tls.ca: remove one of them";
        }

        if (url.Servers is [System.Net.Sockets.UnixDomainSocketEndPoint socket] && redis.Socket is { } own && $"{socket}" == Path.GetFullPath(own))
        {
            return $"{url} is this server's own redis.socket: while both run, give Holdfast another path";
        }

        var isOwn = url.Servers is [System.Net.DnsEndPoint { Host: var host, Port: var port }] && (port == redis.ListenPort || port == redis.TlsPort)
            && (Hosts.Split(redis.ListenAddress).Contains(host) || (host is "localhost" or "127.0.0.1" && Overlap(host, redis.ListenAddress)));
        return isOwn ? $"{url} is this server's own Redis listener: while both run, give Holdfast another port" : null;
    }

    private static bool IsLonger(SessionTtl one, SessionTtl other) => !other.IsNever && (one.IsNever || one.Seconds > other.Seconds);

    private static bool Overlap(string one, string other)
    {
        var (left, right) = (Array.ConvertAll(Hosts.Split(one), Normalize), Array.ConvertAll(Hosts.Split(other), Normalize));
        return left.Intersect(right).Any() || left.Concat(right).Any(IsAnyAddress);

        static string Normalize(string address) => address is "localhost" ? "127.0.0.1" : address.Trim('[', ']');
        static bool IsAnyAddress(string address) => address is "" or "0.0.0.0" or "::" or Hosts.AllOfIPv6;
    }
}
