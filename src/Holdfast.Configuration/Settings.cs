using System.Text;
using Holdfast.Cql;
using Holdfast.Embedded;
using Holdfast.Sessions;
using OpenTelemetry.Exporter;
using static Holdfast.Configuration.SettingFormat;
using static Holdfast.Configuration.SettingTexts;

namespace Holdfast.Configuration;

/// <summary>The field for a setting's value.</summary>
internal delegate ref T Option<TOptions, T>(TOptions options);

/// <summary>
/// The one list of settings. Files, environment variables, <c>config show</c> and the reference page all follow it. The defaults are in
/// <see cref="HoldfastOptions"/>.
/// </summary>
internal static class Settings
{
    private const int Kibibyte = 1024;
    private const int Mebibyte = 1024 * Kibibyte;

    /// <summary>In the order in which a person reads them.</summary>
    public static IReadOnlyList<Setting> All { get; } =
    [
        .. KaskKeys().Select(setting => setting with { IsKaskKey = true }), .. Access(), .. Storage(), .. Limits(), .. Running().SelectMany(WithFile),
        .. Proxy(), .. Move().SelectMany(WithFile), .. Postgres().SelectMany(WithFile),
        .. KaskCassandraKeys().Select(setting => setting with { IsKaskKey = true }).SelectMany(WithFile), .. Cassandra(),
    ];

    public static IReadOnlyDictionary<string, Setting> ByPath { get; } = All.ToDictionary(setting => setting.Path, StringComparer.Ordinal);

    public static IReadOnlySet<string> Sections { get; } = All.SelectMany(setting => setting.Sections).ToHashSet(StringComparer.Ordinal);

    /// <summary>Whether this setting or section was removed. Files that have it still work.</summary>
    public static bool IsRemoved(string path) =>
        path.Split('.')[0] is "events" or "quota" or "workload" || path is "session_loss.memory_bytes" or "cassandra.deletes_path";

    private static IEnumerable<Setting> KaskKeys() =>
    [
        Create("service_name", Text("a name", text => text.Length > 0), o => ref o.Service.ServiceName,
            "The name of the service, in the field `appname` of every log line. Without a configuration file, it is `holdfast`."),
        Create("base_uri", Text("a path of printable ASCII without '?', '#' or spaces", IsPath),
            o => o.Service.BaseUri, (o, v) => o.Service.BaseUri = WithSlashes(v),
            "The path before the key. A slash is added before and after where it is missing. When it is not set, Kask's path `/v1/` works too."),
        Create("listen_address", HostList("one or more IP addresses or host names; empty for all addresses", IsHostOrEmpty), o => ref o.Service.ListenAddress,
            "The [addresses](../operate/servers.md#listeners) for HTTP clients."),
        Create("listen_port", Integer(0, 65_535), o => ref o.Service.ListenPort,
            "The port of `listen_address`; 0 takes any free one."),
        Create("default_ttl", Seconds("never expires"), o => ref o.Service.DefaultTtl,
            "The TTL of a session whose request has no `Holdfast-TTL`."),
        Create("log_level", OneOf(("debug", LogLevel.Debug), ("info", LogLevel.Information), ("warning", LogLevel.Warning),
                ("error", LogLevel.Error), ("fatal", LogLevel.Critical), ("information", LogLevel.Information),
                ("warn", LogLevel.Warning), ("critical", LogLevel.Critical)), o => ref o.Service.LogLevel,
            "The lowest level of the log lines that are written."),
        Create("openapi_spec", OptionalText("a file's path"), o => ref o.Service.OpenApiSpec,
            "Ignored. It is allowed so that Kask's files work."),
        Create("tls.cert", OptionalText("a PEM file's path").AsPath(), o => ref o.Service.TlsCertificatePath,
            "The server's certificate chain. With it and `tls.key`, the HTTP and Redis ports require TLS, unless they have a [TLS port](../operate/security.md#turn-on-tls) beside them."),
        Create("tls.key", OptionalText("a PEM file's path").AsPath(), o => ref o.Service.TlsKeyPath,
            "The certificate's private key."),
    ];

    private static IEnumerable<Setting> Access() =>
    [
        Create("tls.client_ca", NonEmptyText("a PEM file's path").AsPath(), o => ref o.Service.TlsClientCaPath,
            "The authority of client certificates. If it is set, sessions need one, over HTTP and Redis. Health checks do not."),
        Create("access.file", NonEmptyText("a file's path").AsPath(), o => ref o.AccessFile,
            "The [callers](../operate/security.md#callers) that may use sessions, with their rights. Without it and `redis.password`, every client may."),
    ];

    private static IEnumerable<Setting> Storage() =>
    [
        Create("storage.engine", OneOf(("embedded", StorageEngine.Embedded), ("postgres", StorageEngine.Postgres),
                ("cassandra", StorageEngine.Cassandra), ("postgresql", StorageEngine.Postgres)), o => ref o.Storage.Engine,
            "Where sessions are kept. When it is not set: `postgres` with `postgres.url`, `cassandra` with a section `cassandra`, else `embedded`."),
        Create("storage.embedded.path", Text("a folder's path", text => text.Length > 0).AsPath(),
            o => o.Storage.Embedded.Path, (o, v) => o.Storage.Embedded.Path = v,
            "The folder that holds the data, created when absent. A relative path starts at the working directory."),
        Create("storage.embedded.durability", OneOf(("sync", Durability.Sync), ("relaxed", Durability.Relaxed)),
            o => o.Storage.Embedded.Durability, (o, v) => o.Storage.Embedded.Durability = v,
            "`sync`: an acknowledged write survives a power cut. `relaxed`: it survives a crash of the process; a power cut loses the writes of the last `relaxed_sync_interval`, and those of a sync that has not finished."),
        Create("storage.embedded.relaxed_sync_interval", Duration(TimeSpan.FromMilliseconds(1), TimeSpan.FromMinutes(1)),
            o => o.Storage.Embedded.RelaxedSyncInterval, (o, v) => o.Storage.Embedded.RelaxedSyncInterval = v,
            "How often `relaxed` syncs the log to disk."),
        Create("storage.embedded.min_free_bytes", Bytes(0, 1L << 50),
            o => o.Storage.Embedded.MinFreeBytes, (o, v) => o.Storage.Embedded.MinFreeBytes = v,
            "With less free space than this, [new keys are refused](../storage/embedded.md#when-it-is-full); existing sessions go on."),
        Create("storage.embedded.max_bytes", Bytes(0, 1L << 50),
            o => o.Storage.Embedded.MaxBytes, (o, v) => o.Storage.Embedded.MaxBytes = v,
            "The size at which the store [acts as on a full disk](../storage/embedded.md#limit-its-size). At least 64MiB; 0 for no bound."),
        Create("storage.embedded.cache_bytes", Bytes(Mebibyte, 1L << 40),
            o => o.Storage.Embedded.CacheBytes, (o, v) => o.Storage.Embedded.CacheBytes = v,
            "Memory for values that are read often. The default follows a [memory limit](../operate/containers.md#memory)."),
        Create("storage.embedded.max_queued_writes", Integer(1, 1_000_000),
            o => o.Storage.Embedded.MaxQueuedWrites, (o, v) => o.Storage.Embedded.MaxQueuedWrites = v,
            "Writes that may wait for the disk at one time; further ones are answered 503."),
        Create("backup.path", OptionalText("a folder's path", text => !text.Contains('\0')).AsPath(), o => ref o.Backup.Path,
            "The folder for [scheduled backups](../storage/embedded.md#on-a-schedule) of the embedded store, created when absent. Without it, none are made."),
        Create("backup.interval", Duration(TimeSpan.FromMinutes(1), TimeSpan.FromDays(30)), o => ref o.Backup.Interval,
            "The time from the start of one scheduled backup to the start of the next."),
        Create("backup.at", OptionalTimeOfDay(), o => ref o.Backup.At,
            "The time of day of the backups, by default in the machine's time zone. Without it, the interval counts from the last backup."),
        Create("backup.keep", Integer(1, 1_000), o => ref o.Backup.Keep,
            "How many scheduled backups stay. Older ones are deleted after a new one is complete."),
    ];

    private static IEnumerable<Setting> Limits() =>
    [
        Create("limits.max_value_bytes", Bytes(1, 256 * Mebibyte),
            o => o.Limits.MaxValueBytes, (o, v) => o.Limits.MaxValueBytes = (int)v,
            "The largest value; a larger body is answered 413. When it is not set, Redis clients may write 8 MiB, and [larger collections](../connect/redis.md#limits)."),
        Create("limits.max_key_bytes", Bytes(1, 2 * Kibibyte), o => o.Limits.MaxKeyBytes, (o, v) => o.Limits.MaxKeyBytes = (int)v,
            "The longest key, in bytes of UTF-8; a longer one is answered 400."),
        Create("limits.max_ttl", Seconds("no bound, and never expiring is allowed"), o => ref o.Limits.MaxTtl,
            "The largest `Holdfast-TTL` of a request. When it is not set, a longer `default_ttl` raises it, and Redis clients may ask for any TTL."),
        Create("limits.max_buffered_bytes", Bytes(Mebibyte, 1L << 40), o => ref o.Limits.MaxBufferedBytes,
            "Memory for request bodies and unsent answers, all clients together. When it is used up, Holdfast refuses those above 16 KiB. The default follows a [memory limit](../operate/containers.md#memory)."),
        Create("limits.max_connections", Integer(1, 1_000_000), o => ref o.Limits.MaxConnections,
            "Client connections open at one time; further ones are closed at once. A lower limit of open files lowers this one."),
        Create("limits.max_connections_per_client", Integer(1, 1_000_000), o => ref o.Limits.MaxConnectionsPerClient,
            "The same for one client address. When it is not set: half of `limits.max_connections`. Behind a proxy all clients have the proxy's address: give it as many as `limits.max_connections`."),
        Create("limits.client_timeout", Duration(TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(1)), o => ref o.Limits.ClientTimeout,
            "How long your HTTP clients wait for a response. A request gives up 0.5 s earlier while the store opens, and 0.2 s earlier on Cassandra. Give all instances the same value."),
    ];

    private static IEnumerable<Setting> Running() =>
    [
        Create("readiness.require_backend", Boolean(), o => ref o.RequireBackend,
            "Whether `/readyz` returns 503 whenever the storage does not answer. If false, it waits only for the first reply after a start."),
        Create("readiness.leave_pool", Boolean(), o => ref o.LeavesPool,
            "Whether an instance that cannot read the storage [leaves the pool](../operate/servers.md#an-instance-that-loses-its-storage) while another one can. Turn it off if its clients have no other instance."),
        Create("readiness.advertise_url", HttpUri(), o => ref o.AdvertisedUrl,
            "Where other instances reach this one's `/readyz`, such as `http://10.0.0.1:8080`. When it is not set: the addresses of the main listener, or with `admin.only` or without HTTP those of the admin port."),
        Create("shutdown.drain", Duration(TimeSpan.Zero, TimeSpan.FromHours(1)), o => ref o.Shutdown.Drain,
            "After SIGTERM, how long new requests are still served while `/readyz` returns 503."),
        Create("shutdown.timeout", Duration(TimeSpan.Zero, TimeSpan.FromHours(1)), o => ref o.Shutdown.Timeout,
            "After the drain, how long running requests have to finish."),
        Create("canary.interval", Duration(TimeSpan.Zero, TimeSpan.FromHours(1)), o => ref o.CanaryInterval,
            "How often a test entry is written, read, compared and deleted; `0s` for never. Use at most one minute, because the alert CanaryFailing looks back two minutes."),
        Create("session_loss.sentinel_interval", Duration(TimeSpan.Zero, TimeSpan.FromHours(1)), o => ref o.SentinelInterval,
            "How often a test session is written; `0s` for never. It is read until it expires, to find out whether sessions are lost."),
        Create("admin.only", Boolean(), o => ref o.Admin.Only,
            "Whether `/healthz`, `/readyz`, `/metrics` and `/openapi` answer on the admin listener alone."),
        Create("admin.listen_address", Text("an IP address or a host name", IsHost), o => ref o.Admin.ListenAddress,
            "The address for health, metrics and status. Requests to it change nothing."),
        Create("admin.listen_port", Integer(0, 65_535), o => ref o.Admin.ListenPort,
            "The port of `admin.listen_address`; 0 takes any free one. If another program uses 8089, the server logs a warning and starts without this port. When it is not set, a proxy takes 8090."),
        Create("admin.socket",
            OptionalText("a path of at most 100 bytes", text => Encoding.UTF8.GetByteCount(text) <= 100).AsPath(),
            o => ref o.Admin.Socket,
            "The Unix socket for commands that change something. Only root and the user of the server can open it. When it is not set: `/run/holdfast/PORT.sock` or `~/.local/share/holdfast/PORT.sock`, with the number of `listen_port`."),
        Create("http.enabled", Boolean(), o => ref o.Service.ServesHttp,
            "Whether sessions are served over HTTP. If false, `listen_port` [stays closed](../operate/servers.md#listeners), and only names the instance for commands."),
        Create("http.tls_port", OptionalInteger(0, 65_535), o => ref o.Service.TlsPort,
            "A port for HTTPS [beside a plain one](../operate/security.md#turn-on-tls). With it, `listen_port` has no TLS."),
        Create("redis.listen_port", OptionalInteger(0, 65_535), o => ref o.Redis.ListenPort,
            "The port for [Redis clients](../connect/redis.md); 0 takes any free one. Without it, `redis.tls_port` and `redis.socket`, Redis clients are not served."),
        Create("redis.tls_port", OptionalInteger(0, 65_535), o => ref o.Redis.TlsPort,
            "A port for Redis clients with TLS, [beside a plain one](../operate/security.md#turn-on-tls). With it, `redis.listen_port` and `redis.sentinel_port` have no TLS."),
        Create("redis.idle_timeout", TimeoutSeconds(), o => ref o.Redis.IdleTimeout,
            "Closes a Redis connection that is [idle](../connect/redis.md#limits) for this long, as `timeout` of Redis. Subscribers stay."),
        Create("redis.listen_address", HostList("one or more IP addresses or host names", IsHost), o => ref o.Redis.ListenAddress,
            "The [addresses](../operate/servers.md#listeners) for Redis clients. Without `redis.password` or `access.file`, everybody who can reach it can read and change all sessions."),
        Create("redis.password", Password(), o => ref o.Redis.Password,
            "One [password](../operate/security.md#a-password) with all rights, as `requirepass` of Redis. HTTP clients then need it as their token. In `password_file`, each line is a password.") with { IsSecret = true },
        Create("redis.socket", OptionalText("a path of at most 100 bytes", text => Encoding.UTF8.GetByteCount(text) <= 100).AsPath(), o => ref o.Redis.Socket,
            "A [Unix socket](../operate/servers.md#a-unix-socket) for Redis clients, alone or beside the port."),
        Create("redis.socket_mode", FileMode(), o => ref o.Redis.SocketMode,
            "Who may open `redis.socket`, as for `chmod`."),
        Create("redis.socket_group", OptionalText("the name or the number of a group"), o => ref o.Redis.SocketGroup,
            "The group of `redis.socket`. The server's user must be in it. When it is not set: that user's own group."),
        Create("redis.sentinel_port", OptionalInteger(0, 65_535), o => ref o.Redis.SentinelPort,
            "A port of `redis.listen_address` that answers as a [Sentinel](../connect/redis.md#sentinel), and names this server as the primary. Usually 26379."),
        Create("redis.sentinel_tls_port", OptionalInteger(0, 65_535), o => ref o.Redis.SentinelTlsPort,
            "A Sentinel port with TLS, which names `redis.tls_port`."),
        Create("redis.sentinel_name", Text("a name of printable ASCII without spaces", IsWord), o => ref o.Redis.SentinelName,
            "The name by which Sentinel clients ask for the primary."),
        Create("redis.sentinel_announce", OptionalText("an address as HOST:PORT", text => ProxyOptions.Parse(text) is not null),
            o => ref o.Redis.SentinelAnnounce,
            "Where clients reach `redis.listen_port`, if that is behind NAT or needs a name for TLS. When it is not set: the address that the client connected to."),
        Create("redis.default_ttl", OptionalSeconds("never expires"), o => ref o.Redis.DefaultTtl,
            "The TTL of a string that a Redis client writes without one. When it is not set: `default_ttl` if that is set, on Cassandra, and on some [upgraded stores](../../CHANGELOG.md#upgrade-from-02); otherwise never ([expiry](../connect/redis.md#expiry))."),
        Create("redis.storage_wait", Duration(TimeSpan.Zero, TimeSpan.FromMinutes(3)), o => ref o.Redis.StorageWait,
            "How long a Redis command [waits](../connect/redis.md#while-the-storage-is-away) while the storage is away. Its first attempt always gets the engine's own timeout."),
        Create("redis.databases", Integer(Databases.Count, Databases.MaxCount), o => ref o.Redis.DatabaseCount,
            "The number of [databases](../connect/redis.md#more-databases). Give all instances the same."),
        Create("redis.page_bytes", Bytes(0, 4 * Kibibyte), o => o.Redis.PageBytes, (o, v) => o.Redis.PageBytes = (int)v,
            "The size of the pages of [large collections](../connect/redis.md#large-collections). 0 keeps each in one entry. Smaller pages are for tests."),
        Create("redis.allow_flush", Boolean(), o => ref o.Redis.AllowsFlush,
            "`false` [refuses](../operate/security.md#turn-flushes-off) `FLUSHDB` and `FLUSHALL` for every client. `holdfast sessions end-all` still works."),
        Create("redis.notify_keyspace_events",
            OptionalText("letters as in Redis, such as Egx", text => Messaging.KeyEventClasses.Parse(text) is not null),
            o => ref o.Redis.NotifyKeyspaceEvents,
            "Turns on the [key events](../connect/redis.md#key-events) `del` and `expired`. A client can change it with `CONFIG SET`."),
        Create("sessions.frameworks", FrameworkList(), o => ref o.SessionKeys.Frameworks,
            "The [frameworks of your site](../connect/frameworks.md#name-your-framework). Their logouts become final, and their keys are the sessions."),
        Create("sessions.history", Duration(TimeSpan.FromMinutes(1), TimeSpan.FromHours(168)), o => ref o.History,
            "For this long, the storage remembers [how a key has ended](../operate/monitoring.md#the-history-of-keys)."),
        Create("sessions.key_prefixes",
            List("one or more prefixes of keys, not empty and without '*' at the end", text => text is [.., not '*']),
            o => ref o.SessionKeys.Prefixes,
            "The [alarm](../operate/monitoring.md#which-keys-are-sessions) takes only keys with one of these prefixes for sessions, beside those of `sessions.frameworks`."),
        Create("sessions.key_databases",
            List("one or more numbers of databases", text => text is { Length: > 0 and <= 4 } && text.All(char.IsAsciiDigit)),
            o => ref o.SessionKeys.Databases,
            "The alarm takes only keys in these databases for sessions, beside those of `sessions.frameworks`."),
        Create("sessions.renewal_slack", Duration(TimeSpan.Zero, TimeSpan.FromHours(24)),
            o => o.Storage.Postgres.RenewalSlack, (o, v) => o.Storage.Postgres.RenewalSlack = v,
            "On PostgreSQL, a renewed key may expire so much later, and [most renewals need no commit](../storage/postgres.md#renew-without-a-commit); `0s` for off."),
        Create("sessions.final_logout", Duration(TimeSpan.Zero, TimeSpan.FromHours(1)), o => ref o.FinalLogout.Time,
            "For this long after the delete of a session, a write to its key is [acknowledged and dropped](../connect/logouts.md). `0s` means 60 seconds for `sessions.frameworks`, and off for other keys."),
        Create("sessions.final_logout_prefixes",
            List("one or more prefixes of keys, not empty and without '*' at the end", text => text is [.., not '*']),
            o => ref o.FinalLogout.Prefixes,
            "The key prefixes to which `sessions.final_logout` also applies, in all databases. They need a time there."),
        Create("listing.key_file", NonEmptyText("a file's path").AsPath(), o => ref o.ListingKeyFile,
            "A file with at least 32 secret bytes, outside the data folder. With it, each key is also stored encrypted, so that [`SCAN` and `KEYS`](../connect/redis.md#listing) work."),
        Create("listing.previous_key_file", NonEmptyText("a file's path").AsPath(), o => ref o.PreviousListingKeyFile,
            "The file that `listing.key_file` [replaces](../connect/redis.md#replace-the-secret). Its keys stay listable, and get the new secret in the background."),
        Create("telemetry.otlp_endpoint", HttpUri(), o => ref o.Telemetry.OtlpEndpoint,
            "The OpenTelemetry collector that metrics and traces are sent to, beside `/metrics`. With `http/protobuf`, `/v1/metrics` and `/v1/traces` are added to its path."),
        Create("telemetry.otlp_protocol", OneOf(("http/protobuf", OtlpExportProtocol.HttpProtobuf), ("grpc", OtlpExportProtocol.Grpc)),
            o => ref o.Telemetry.OtlpProtocol,
            "The protocol of the collector."),
        Create("telemetry.otlp_headers", OptionalText("headers as name=value, with commas between; a comma within a value is written %2C", IsHeaderList),
            o => ref o.Telemetry.OtlpHeaders,
            "Headers of every request to the collector, such as credentials.") with { IsSecret = true },
        Create("telemetry.trace_sample_ratio", Ratio(), o => ref o.Telemetry.TraceSampleRatio,
            "The share of requests that are traced. If a request has a `traceparent`, its sampled flag decides."),
    ];

    private static IEnumerable<Setting> Proxy() =>
    [
        Create("proxy.to", List("one or more addresses as HOST:PORT", text => ProxyOptions.Parse(text) is not null), o => ref o.Proxy.To,
            "The Redis ports of the instances behind the [proxy](../operate/proxy.md). A name stands for all its addresses. Without a port, it is 6379."),
        Create("proxy.metrics_port", OptionalInteger(1, 65_535), o => ref o.Proxy.MetricsPort,
            "A port on all addresses that serves only `/metrics`, over HTTPS with `proxy.tls.cert`. The admin port can then stay on loopback."),
        Create("proxy.tls.enabled", Boolean(), o => ref o.Proxy.UsesTls,
            "Whether the proxy uses TLS towards the instances. When it is not set: true if another setting of `proxy.tls` is."),
        Create("proxy.tls.ca", NonEmptyText("a PEM file's path").AsPath(), o => ref o.Proxy.TlsCaPath,
            "The authority that signed the instances' certificates. Without it, those of the system are trusted."),
        Create("proxy.tls.cert", NonEmptyText("a PEM file's path").AsPath(), o => ref o.Proxy.TlsCertificatePath,
            "The proxy's certificate chain, for instances with `tls.client_ca`; together with its key."),
        Create("proxy.tls.key", NonEmptyText("a PEM file's path").AsPath(), o => ref o.Proxy.TlsKeyPath,
            "The proxy's private key."),
        Create("proxy.tls.server_name", OptionalText("a host name", IsHost), o => ref o.Proxy.TlsServerName,
            "The name in the instances' certificates. When it is not set: the host in `proxy.to`."),
    ];

    private static IEnumerable<Setting> Move() =>
    [
        Create("move.from", NonEmptyText($"a URL such as {RedisUrl.Example}"), o => ref o.Move.From,
            "The Redis, Valkey or other Holdfast whose sessions [move in](../connect/moving.md). `rediss://` uses TLS, `redis+sentinel://` names Sentinels, and `unix://` a socket.") with { IsSecret = true },
        Create("move.password", OptionalText("a password"), o => ref o.Move.Password,
            "The password of the other store of a move in or out, or the token of another Holdfast. It is never stored with the data.") with { IsSecret = true },
        Create("move.sentinel_password", OptionalText("a password"), o => ref o.Move.SentinelPassword,
            "The password of the Sentinels, if they ask for one.") with { IsSecret = true },
        Create("move.timeout", Duration(TimeSpan.FromMilliseconds(100), TimeSpan.FromMinutes(5)), o => ref o.Move.Timeout,
            "How long a command waits for the old store."),
        Create("move.tls.ca", OptionalText("a PEM file's path").AsPath(), o => ref o.Move.TlsCaPath,
            "The authority that signed the old store's certificate. Without it, those of the system are trusted."),
        Create("move.tls.fingerprint", OptionalText("the SHA-256 fingerprint of a certificate"), o => ref o.Move.TlsFingerprint,
            "Accepts only this certificate of the old store, also a self-signed one. Its name and its dates are then not checked."),
        Create("move.tls.cert", OptionalText("a PEM file's path").AsPath(), o => ref o.Move.TlsCertificatePath,
            "The client's certificate, if the old store asks for one; together with its key."),
        Create("move.tls.key", OptionalText("a PEM file's path").AsPath(), o => ref o.Move.TlsKeyPath,
            "The client's private key."),
    ];

    private static IEnumerable<Setting> Postgres() =>
    [
        Create("postgres.url", NonEmptyText("a URL such as postgres://holdfast@db1,db2/sessions, or a connection string of Npgsql"),
            o => o.Storage.Postgres.Url, (o, v) => o.Storage.Postgres.Url = v,
            "The [database](../storage/postgres.md#the-url), with the primary and all its standbys.") with { IsSecret = true },
        Create("postgres.password", OptionalText("a password"), o => o.Storage.Postgres.Password, (o, v) => o.Storage.Postgres.Password = v,
            "The password of the user in `url`.") with { IsSecret = true },
        Create("postgres.timeout", Duration(TimeSpan.FromMilliseconds(100), TimeSpan.FromMinutes(5)),
            o => o.Storage.Postgres.Timeout, (o, v) => o.Storage.Postgres.Timeout = v,
            "How long a read or a write waits for a primary and its answer."),
        Create("postgres.connections", Integer(1, 32), o => o.Storage.Postgres.Connections, (o, v) => o.Storage.Postgres.Connections = v,
            "Connections for reads; writes have as many. Each carries many requests at a time."),
        Create("postgres.standby_reads", Boolean(), o => o.Storage.Postgres.ReadsStandbys, (o, v) => o.Storage.Postgres.ReadsStandbys = v,
            "Whether [the standbys answer reads](../storage/postgres.md#read-while-the-primary-is-silent) while the primary is silent. Every commit must wait for a standby in `url`."),
        Create("postgres.patroni_port", Integer(0, 65_535), o => o.Storage.Postgres.PatroniPort, (o, v) => o.Storage.Postgres.PatroniPort = v,
            "The port of Patroni's REST API on each host in `url`, with TLS if `url` has `sslrootcert`. The status then says [whether a failover would work](../storage/postgres.md#whether-a-failover-would-work). 0 turns that off."),
        Create("postgres.etcd_metrics_port", Integer(0, 65_535), o => o.Storage.Postgres.EtcdMetricsPort, (o, v) => o.Storage.Postgres.EtcdMetricsPort = v,
            "With `patroni_port`: the port on 127.0.0.1 at which this machine's member of etcd serves its metrics without TLS. 0 leaves etcd out."),
    ];

    private static IEnumerable<Setting> KaskCassandraKeys() =>
    [
        Create("cassandra.hosts", List("one or more host names or addresses", IsHost), c => ref c.Hosts, "Contact points of the cluster."),
        Create("cassandra.port", Integer(1, 65_535), c => ref c.Port, "The port of the native transport."),
        Create("cassandra.keyspace", Text("a name of letters, digits and underscores, at most 48", IsIdentifier), c => ref c.Keyspace, "The keyspace of the table."),
        Create("cassandra.table", Text("a name of letters, digits and underscores, at most 48", IsIdentifier), c => ref c.Table, "The table that holds the sessions."),
        Create("cassandra.local_dc", OptionalText("a data centre's name"), c => ref c.LocalDataCenter, "The data centre whose coordinators are used."),
        Create("cassandra.query_timeout_ms", Milliseconds(1, 3_600_000), c => ref c.QueryTimeout, "How long a request may take, with its retries. It ends 0.2 s before `limits.client_timeout` at the latest."),
        Create("cassandra.connect_timeout_ms", Milliseconds(1, 3_600_000), c => ref c.ConnectTimeout, "How long connecting may take."),
        Create("cassandra.authentication.username", OptionalText("a name"), c => ref c.Username, "The user to log in as; together with the password."),
        Create("cassandra.authentication.password", OptionalText("a password"), c => ref c.Password, "The user's password.") with { IsSecret = true },
        Create("cassandra.tls.ca", OptionalText("a PEM file's path").AsPath(), c => ref c.TlsCaPath,
            "The authority that signed the cluster's certificates."),
        Create("cassandra.tls.cert", OptionalText("a PEM file's path").AsPath(), c => ref c.TlsCertificatePath,
            "The client's certificate chain; together with its key."),
        Create("cassandra.tls.key", OptionalText("a PEM file's path").AsPath(), c => ref c.TlsKeyPath,
            "The client's private key."),
        Create("cassandra.tls.enable_host_verification", Boolean(), c => ref c.TlsCheckHostName,
            "Kask's name for `cassandra.tls.check_host_name`. If false, Holdfast still checks the authority and the expiry of a certificate.")
            with { SameAs = "cassandra.tls.check_host_name" },
    ];

    private static IEnumerable<Setting> Cassandra() =>
    [
        Create("cassandra.tls.check_host_name", Boolean(), c => ref c.TlsCheckHostName,
            "Whether a host's certificate must name its address."),
        Create("cassandra.tls.server_name", OptionalText("a host name"), c => ref c.TlsServerName,
            "The name in the certificates of all hosts, if they do not contain addresses. It is sent and checked instead of the address."),
        Create("cassandra.get_consistency", Levels(), c => ref c.GetConsistency, "How many replicas must answer a read."),
        Create("cassandra.set_consistency", Levels(), c => ref c.SetConsistency, "How many replicas must acknowledge a write."),
        Create("cassandra.delete_consistency", Levels(), c => ref c.DeleteConsistency, "How many replicas must acknowledge a delete."),
        Create("cassandra.atomic_keys",
            List("one or more patterns of keys, such as '*_LOCK', of at most 256 letters", text => text.Length is > 0 and <= 256 && !text.Any(char.IsControl)),
            c => ref c.AtomicKeys,
            "The keys of database 0 that get [locks, counters and hashes](../storage/cassandra.md#atomic-keys), in a second table. Patterns are those of `KEYS`."),
        Create("cassandra.delete_fallback", Boolean(), c => ref c.DeleteFallback,
            "Whether a delete succeeds at `local_quorum` while another data centre is unreachable. If false, it fails, as in Kask."),
        Create("cassandra.remote_fallback", Boolean(), c => ref c.RemoteFallback,
            "Whether requests go to the next data centre while no Cassandra node of the local one answers."),
        Create("cassandra.protection", Boolean(), c => ref c.Protection,
            "Retries, ejection, probes, second attempts and waiting. Turn it off only for comparisons in the lab."),
        Create("health.mode", OneOf(("act", HealthMode.Act), ("observe", HealthMode.Observe)), o => ref o.HealthMode,
            "`act`: failing coordinators get no requests until they work again. `observe`: this is only reported."),
    ];

    /// <summary>Adds a setting that reads a secret from a file.</summary>
    private static IEnumerable<Setting> WithFile(Setting setting)
    {
        yield return setting;
        if (setting.IsSecret)
        {
            var path = $"{setting.Path}_file";
            var file = Create(path, OptionalText("a file's path").AsPath(),
                o => o.SecretFiles.GetValueOrDefault(path), (o, v) => o.SecretFiles[path] = v,
                $"A file with the value of `{setting.Key}`.");
            yield return file with { Secret = setting };
        }
    }

    private static Setting Create<T>(
        string path, SettingFormat<T> format, Func<HoldfastOptions, T> get, Action<HoldfastOptions, T> set, string summary) => new(
        path,
        format.Description,
        summary,
        (entry, options) =>
        {
            if (format.Read(entry, out var value) is { } found)
            {
                return $"expected {format.Description}{found}";
            }

            set(options, value!);
            return null;
        },
        options => format.Format(get(options)))
        { IsPath = format.IsPath };

    private static Setting Create<T>(string path, SettingFormat<T> format, Option<HoldfastOptions, T> option, string summary) =>
        Create(path, format, options => option(options), (options, value) => option(options) = value, summary);

    /// <summary>Any key of the section creates the section.</summary>
    private static Setting Create<T>(string path, SettingFormat<T> format, Option<CassandraOptions, T> option, string summary) => Create(
        path, format, options => option(options.Cassandra ?? new()), (options, value) => option(options.Cassandra ??= new()) = value, summary);

    private static SettingFormat<ConsistencyLevel> Levels() => OneOf(
        ("one", ConsistencyLevel.One), ("two", ConsistencyLevel.Two), ("three", ConsistencyLevel.Three),
        ("quorum", ConsistencyLevel.Quorum), ("all", ConsistencyLevel.All), ("local_quorum", ConsistencyLevel.LocalQuorum),
        ("each_quorum", ConsistencyLevel.EachQuorum), ("local_one", ConsistencyLevel.LocalOne));

    private static string WithSlashes(string path)
    {
        var closed = path.EndsWith('/') ? path : path + "/";
        return closed.StartsWith('/') ? closed : "/" + closed;
    }
}
