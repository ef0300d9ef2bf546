using System.Text;
using Holdfast.Engines.Cassandra;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Engines.Embedded;
using Holdfast.Engines.Features;
using Holdfast.Options;
using Holdfast.Storage;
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
            "The value of the field `appname` in every log line. With Kask's command line, or with a file and settings for `cassandra`, the default is `kask`."),
        Create("base_uri", Text("a path of printable ASCII without '?', '#' or spaces", IsPath),
            o => o.Service.BaseUri, (o, v) => o.Service.BaseUri = WithSlashes(v),
            "The start of each session's URL, before the key. Missing slashes at its ends are added. If you do not set it, Kask's path `/v1/` works too."),
        Create("listen_address", HostList("one or more IP addresses or host names; empty for all addresses", IsHostOrEmpty), o => ref o.Service.ListenAddress,
            "The [addresses](../operate/servers.md#listeners) on which to listen for HTTP clients."),
        Create("listen_port", Integer(0, 65_535), o => ref o.Service.ListenPort,
            "The port for HTTP clients. With 0, Holdfast takes any free port."),
        Create("default_ttl", Seconds("never expires"), o => ref o.Service.DefaultTtl,
            "The TTL of a session that an HTTP client writes without the header `Holdfast-TTL`."),
        Create("log_level", OneOf(("debug", LogLevel.Debug), ("info", LogLevel.Information), ("warning", LogLevel.Warning),
                ("error", LogLevel.Error), ("fatal", LogLevel.Critical), ("information", LogLevel.Information),
                ("warn", LogLevel.Warning), ("critical", LogLevel.Critical)), o => ref o.Service.LogLevel,
            "The lowest level of the log lines that are written."),
        Create("openapi_spec", OptionalText("a file's path"), o => ref o.Service.OpenApiSpec,
            "Ignored. It exists so that Kask's configuration files work."),
        Create("tls.cert", OptionalText("a PEM file's path").AsPath(), o => ref o.Service.TlsCertificatePath,
            "The server's certificate chain. With it and `tls.key`, the HTTP and Redis ports require TLS. To keep a plain port too, add a [separate TLS port](../operate/security.md#turn-on-tls)."),
        Create("tls.key", OptionalText("a PEM file's path").AsPath(), o => ref o.Service.TlsKeyPath,
            "The certificate's private key."),
    ];

    private static IEnumerable<Setting> Access() =>
    [
        Create("tls.client_ca", NonEmptyText("a PEM file's path").AsPath(), o => ref o.Service.TlsClientCaPath,
            "The certificate authority that signs your clients' certificates. If it is set, HTTP and Redis clients need a certificate to use sessions. Health checks need none."),
        Create("access.file", NonEmptyText("a file's path").AsPath(), o => ref o.AccessFile,
            "A file that lists the [clients](../operate/security.md#callers) that may use sessions, with their tokens and rights. Without this file or `redis.password`, every client may use all sessions."),
    ];

    private static IEnumerable<Setting> Storage() =>
    [
        Create("storage.engine", OneOf(("embedded", StorageEngine.Embedded), ("postgres", StorageEngine.Postgres),
                ("cassandra", StorageEngine.Cassandra), ("postgresql", StorageEngine.Postgres)), o => ref o.Storage.Engine,
            "Where sessions are kept. If you do not set it, Holdfast uses PostgreSQL if `postgres.url` is set, Cassandra if there is a section `cassandra`, and otherwise the embedded store."),
        Create("storage.secret_file", NonEmptyText("a file's path").AsPath(), o => ref o.SecretFile,
            "A file outside the data, whose [secret encrypts each value that is no session](../operate/security.md#the-secret-of-the-storage). The shipped set-ups create one."),
        Create("storage.embedded.path", Text("a folder's path", text => text.Length > 0).AsPath(),
            o => o.Storage.Embedded.Path, (o, v) => o.Storage.Embedded.Path = v,
            "The folder for the sessions, created when absent. A relative path starts at the working directory."),
        Create("storage.embedded.durability", OneOf(("sync", Durability.Sync), ("relaxed", Durability.Relaxed)),
            o => o.Storage.Embedded.Durability, (o, v) => o.Storage.Embedded.Durability = v,
            "With `sync`, a confirmed write survives a power cut. With `relaxed`, it survives a crash of Holdfast, but a power cut loses the writes that were not yet synced: roughly those of the last `relaxed_sync_interval`."),
        Create("storage.embedded.relaxed_sync_interval", Duration(TimeSpan.FromMilliseconds(1), TimeSpan.FromMinutes(1)),
            o => o.Storage.Embedded.RelaxedSyncInterval, (o, v) => o.Storage.Embedded.RelaxedSyncInterval = v,
            "With `durability: relaxed`, how often Holdfast syncs new writes to the disk."),
        Create("storage.embedded.min_free_bytes", Bytes(0, 1L << 50),
            o => o.Storage.Embedded.MinFreeBytes, (o, v) => o.Storage.Embedded.MinFreeBytes = v,
            "If the disk has less free space than this, Holdfast [refuses new keys](../storage/embedded.md#when-it-is-full). Existing sessions keep working. On a disk below 2 GiB, `256MiB` stands for an eighth of the disk."),
        Create("storage.embedded.max_bytes", Bytes(0, 1L << 50),
            o => o.Storage.Embedded.MaxBytes, (o, v) => o.Storage.Embedded.MaxBytes = v,
            "The [size limit](../storage/embedded.md#limit-its-size) of the store. At this size, Holdfast refuses new keys, as on a full disk. Use at least 64MiB, or 0 for no limit."),
        Create("storage.embedded.cache_bytes", Bytes(Mebibyte, 1L << 40),
            o => o.Storage.Embedded.CacheBytes, (o, v) => o.Storage.Embedded.CacheBytes = v,
            "The size of the cache for values that are read often. If a container limits Holdfast's memory, the default is [derived from that limit](../operate/containers.md#memory)."),
        Create("storage.embedded.max_queued_writes", Integer(1, 1_000_000),
            o => o.Storage.Embedded.MaxQueuedWrites, (o, v) => o.Storage.Embedded.MaxQueuedWrites = v,
            "How many writes may wait for the disk at once. Further HTTP writes get the status 503."),
        Create("backup.path", OptionalText("a folder's path", text => !text.Contains('\0')).AsPath(), o => ref o.Backup.Path,
            "The folder for [scheduled backups](../storage/embedded.md#on-a-schedule) of the embedded store, created when absent. Without it, none are made."),
        Create("backup.interval", Duration(TimeSpan.FromMinutes(1), TimeSpan.FromDays(30)), o => ref o.Backup.Interval,
            "How often a scheduled backup starts."),
        Create("backup.at", OptionalTimeOfDay(), o => ref o.Backup.At,
            "The time of day at which a backup starts, by default in the machine's time zone. Without it, each backup starts one `backup.interval` after the previous one."),
        Create("backup.keep", Integer(1, 1_000), o => ref o.Backup.Keep,
            "How many scheduled backups stay. Older ones are deleted after a new one is complete."),
    ];

    private static IEnumerable<Setting> Limits() =>
    [
        Create("limits.max_value_bytes", Bytes(1, 256 * Mebibyte),
            o => o.Limits.MaxValueBytes, (o, v) => o.Limits.MaxValueBytes = (int)v,
            "The largest value that a client may write. A larger HTTP body gets the status 413. If you do not set it, Redis clients may write strings of 8 MiB, and [even larger collections](../connect/redis.md#limits)."),
        Create("limits.max_key_bytes", Bytes(1, 2 * Kibibyte), o => o.Limits.MaxKeyBytes, (o, v) => o.Limits.MaxKeyBytes = (int)v,
            "The longest key, in bytes of UTF-8. An HTTP request with a longer key gets the status 400."),
        Create("limits.max_ttl", Seconds("no bound, and never expiring is allowed"), o => ref o.Limits.MaxTtl,
            "The longest TTL that an HTTP client may ask for with `Holdfast-TTL`. If you set it, it limits Redis clients too. If you do not, a longer `default_ttl` raises the limit."),
        Create("limits.max_buffered_bytes", Bytes(Mebibyte, 1L << 40), o => ref o.Limits.MaxBufferedBytes,
            "The memory for the requests and unsent replies of all clients. When it is used up, Holdfast refuses requests and replies above 16 KiB. In a container, the default is derived from its [memory limit](../operate/containers.md#memory)."),
        Create("limits.max_connections", Integer(1, 1_000_000), o => ref o.Limits.MaxConnections,
            "How many client connections may be open at once. Holdfast closes further ones immediately. If the system's limit on open files is too low for this number, Holdfast lowers the number."),
        Create("limits.max_connections_per_client", Integer(1, 1_000_000), o => ref o.Limits.MaxConnectionsPerClient,
            "How many connections one IP address may have open. By default, half of `limits.max_connections`. If all clients arrive from one address, as through a load balancer, set both limits to the same number."),
        Create("limits.client_timeout", Duration(TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(1)), o => ref o.Limits.ClientTimeout,
            "How long your HTTP clients wait for a reply. Holdfast answers with an error before they give up: 0.5 s before if it is still starting, and 0.2 s before if Cassandra is too slow. Give all instances the same value."),
    ];

    private static IEnumerable<Setting> Running() =>
    [
        Create("readiness.require_backend", Boolean(), o => ref o.RequireBackend,
            "If true, `/readyz` returns 503 whenever the storage does not answer. If false, the storage only has to answer once after the start."),
        Create("readiness.leave_pool", Boolean(), o => ref o.LeavesPool,
            "If true, an instance that cannot read the storage [sends its clients away](../operate/servers.md#an-instance-that-loses-its-storage), provided that another instance can still read it. Turn this off if the clients know only one instance."),
        Create("readiness.advertise_url", HttpUri(), o => ref o.AdvertisedUrl,
            "The URL at which other instances check this one's health, such as `http://10.0.0.1:8080`. By default, they use its HTTP port, or its admin port if `admin.only` is true or HTTP is off."),
        Create("shutdown.drain", Duration(TimeSpan.Zero, TimeSpan.FromHours(1)), o => ref o.Shutdown.Drain,
            "How long Holdfast still serves new requests after SIGTERM. Meanwhile `/readyz` returns 503, so that load balancers can turn to other instances."),
        Create("shutdown.timeout", Duration(TimeSpan.Zero, TimeSpan.FromHours(1)), o => ref o.Shutdown.Timeout,
            "How long running requests may take to finish, after `shutdown.drain` has passed."),
        Create("canary.interval", Duration(TimeSpan.Zero, TimeSpan.FromHours(1)), o => ref o.CanaryInterval,
            "How often Holdfast checks the storage by writing, reading and deleting a test session; `0s` for never. Use at most one minute, because the alert `CanaryFailing` looks at the last two minutes."),
        Create("session_loss.sentinel_interval", Duration(TimeSpan.Zero, TimeSpan.FromHours(1)), o => ref o.SentinelInterval,
            "How often Holdfast writes a test session, which it then reads until it expires, to detect a storage that loses sessions. `0s` turns this off."),
        Create("admin.only", Boolean(), o => ref o.Admin.Only,
            "If true, `/healthz`, `/readyz`, `/metrics` and `/openapi` answer only on the admin port, and not on the port for HTTP clients."),
        Create("admin.listen_address", Text("an IP address or a host name", IsHost), o => ref o.Admin.ListenAddress,
            "The address of the admin port, which serves health checks, metrics and the status screen. No request to this port can change anything."),
        Create("admin.listen_port", Integer(0, 65_535), o => ref o.Admin.ListenPort,
            "The port for health checks, metrics and the status screen, or 0 for any free port. If another program uses 8089, Holdfast logs a warning and starts without an admin port. For a proxy, the default is 8090."),
        Create("admin.socket",
            OptionalText("a path of at most 100 bytes", text => Encoding.UTF8.GetByteCount(text) <= 100).AsPath(),
            o => ref o.Admin.Socket,
            "The Unix socket for commands that change something, such as `holdfast backup`. Only root and the server's user can open it. By default `/run/holdfast/PORT.sock` or `~/.local/share/holdfast/PORT.sock`, where PORT is the HTTP port."),
        Create("http.enabled", OptionalBoolean(), o => ref o.Service.IsHttpEnabled,
            "Whether Holdfast serves sessions over HTTP. By default, it does so [unless you set a Redis listener](../operate/servers.md#listeners). If false, the HTTP port stays closed, but its number still names the instance's `admin.socket`, as in `8080.sock`."),
        Create("http.tls_port", OptionalInteger(0, 65_535), o => ref o.Service.TlsPort,
            "A [separate port for HTTPS](../operate/security.md#turn-on-tls). If you set it, the HTTP port `listen_port` stays without TLS."),
        Create("redis.listen_port", OptionalInteger(0, 65_535), o => ref o.Redis.ListenPort,
            "The port for [Redis clients](../connect/redis.md), or 0 for any free port. Holdfast serves Redis clients only if you set this, `redis.tls_port` or `redis.socket`."),
        Create("redis.tls_port", OptionalInteger(0, 65_535), o => ref o.Redis.TlsPort,
            "A [separate TLS port](../operate/security.md#turn-on-tls) for Redis clients. If you set it, `redis.listen_port` and `redis.sentinel_port` stay without TLS."),
        Create("redis.idle_timeout", TimeoutSeconds(), o => ref o.Redis.IdleTimeout,
            "Holdfast closes a Redis connection that is [idle](../connect/redis.md#limits) for this long, like `timeout` in Redis. Connections with a subscription stay open."),
        Create("redis.listen_address", HostList("one or more IP addresses or host names", text => IsHost(text) || text == Hosts.AllOfIPv6), o => ref o.Redis.ListenAddress,
            "The [addresses](../operate/servers.md#listeners) on which to listen for Redis clients. `::` includes IPv4, and `::*` does not."),
        Create("redis.protected_mode", Boolean(), o => ref o.Redis.IsProtected,
            "If true, Redis clients are served [beyond loopback](../operate/security.md#who-can-connect) only if they must authenticate. With `--container`, the default is false."),
        Create("redis.password", Password(), o => ref o.Redis.Password,
            "A [password](../operate/security.md#a-password) that grants all rights, like `requirepass` in Redis. HTTP clients must then send it as their bearer token. For several passwords, put one on each line of `redis.password_file`.") with { IsSecret = true },
        Create("redis.socket", OptionalText("a path of at most 100 bytes", text => Encoding.UTF8.GetByteCount(text) <= 100).AsPath(), o => ref o.Redis.Socket,
            "A [Unix socket](../operate/servers.md#a-unix-socket) for Redis clients. It works with or without `redis.listen_port`."),
        Create("redis.socket_mode", FileMode(), o => ref o.Redis.SocketMode,
            "The file permissions of `redis.socket`, written as for `chmod`."),
        Create("redis.socket_group", OptionalText("the name or the number of a group"), o => ref o.Redis.SocketGroup,
            "The group that owns `redis.socket`. Holdfast's user must be a member. By default, that user's own group."),
        Create("redis.sentinel_port", OptionalInteger(0, 65_535), o => ref o.Redis.SentinelPort,
            "A port on which Holdfast answers like a [Redis Sentinel](../connect/redis.md#sentinel), and tells clients that this server is the primary. Usually 26379. It is opened on `redis.listen_address`."),
        Create("redis.sentinel_tls_port", OptionalInteger(0, 65_535), o => ref o.Redis.SentinelTlsPort,
            "Like `redis.sentinel_port`, but with TLS. It directs clients to `redis.tls_port`."),
        Create("redis.sentinel_name", Text("a name of printable ASCII without spaces", IsWord), o => ref o.Redis.SentinelName,
            "The name by which Sentinel clients ask for the primary."),
        Create("redis.sentinel_announce", OptionalText("an address as HOST:PORT", text => ProxyOptions.Parse(text) is not null),
            o => ref o.Redis.SentinelAnnounce,
            "The address to which the Sentinel port directs clients. Set it if `redis.listen_port` is behind NAT, or if TLS needs a host name. By default, it is the address that the client connected to."),
        Create("redis.default_ttl", OptionalSeconds("never expires"), o => ref o.Redis.DefaultTtl,
            "The [TTL](../connect/redis.md#expiry) of a string that a Redis client writes without one. If you set neither this nor `default_ttl`, the string never expires."),
        Create("redis.storage_wait", Duration(TimeSpan.Zero, TimeSpan.FromMinutes(3)), o => ref o.Redis.StorageWait,
            "How long a Redis command [waits](../connect/redis.md#while-the-storage-is-away) for unavailable storage before it fails. With `0s`, Holdfast tries once, for as long as the storage's own timeout allows, such as `postgres.timeout`."),
        Create("redis.databases", Integer(Databases.Count, Databases.MaxCount), o => ref o.Redis.DatabaseCount,
            "The number of [Redis databases](../connect/redis.md#more-databases). Give all instances the same value."),
        Create("redis.page_bytes", Bytes(0, 4 * Kibibyte), o => o.Redis.PageBytes, (o, v) => o.Redis.PageBytes = (int)v,
            "Holdfast splits a [large collection](../connect/redis.md#large-collections), such as a hash, into pieces of this size, so that a change rewrites less. 0 turns this off. Sizes below the default are for tests."),
        Create("redis.allow_flush", OptionalBoolean(), o => ref o.Redis.AllowsFlush,
            "By default, Holdfast [refuses](../operate/security.md#flushes) `FLUSHDB` and `FLUSHALL` while a database has live sessions. `true` allows them, and `false` refuses them always."),
        Create("redis.notify_keyspace_events",
            OptionalText("letters as in Redis, such as Egx", text => Messaging.KeyEventClasses.Parse(text) is not null),
            o => ref o.Redis.NotifyKeyspaceEvents,
            "Makes Holdfast [notify subscribers](../connect/redis.md#key-events) when a key is deleted or expires. A client can change it with `CONFIG SET`."),
        Create("sessions.frameworks", FrameworkList(), o => ref o.SessionKeys.Frameworks,
            "[Names the framework](../connect/logouts.md#sessions-that-holdfast-cannot-recognize) of sessions that Holdfast cannot recognize, such as encrypted ones under your own prefix."),
        Create("sessions.history", Duration(TimeSpan.FromMinutes(1), TimeSpan.FromHours(168)), o => ref o.History,
            "How long Holdfast remembers [whether a key expired or was deleted](../operate/monitoring.md#the-history-of-keys), so that `holdfast sessions why` can tell you."),
        Create("sessions.user_index", OptionalBoolean(), o => ref o.UserIndex.IsIndexed,
            "Whether Holdfast keeps the [index of each user's sessions](../connect/users.md). It is on unless Holdfast is started with Kask's command line."),
        Create("sessions.user_attribute",
            List("one or more names of attributes, such as user_id or user.id", text => text is [not ('.' or '*'), ..]),
            o => ref o.UserIndex.Attributes,
            "The attribute of a session that has the user's id, for applications whose [framework leaves that to them](../connect/users.md#if-holdfast-finds-no-user)."),
        Create("sessions.max_per_user", Integer(0, UserOptions.HighestLimit), o => ref o.UserIndex.MaxPerUser,
            "The most sessions that one user may have. A further login [ends the least recently used one](../connect/users.md#limit-the-sessions-of-a-user). `0` means no limit."),
        Create("sessions.key_prefixes",
            List("one or more prefixes of keys, not empty and without '*' at the end", text => text is [.., not '*']),
            o => ref o.SessionKeys.Prefixes,
            "The [alarm that detects logged-out users](../operate/monitoring.md#which-keys-are-sessions) watches only the keys with these prefixes, and the sessions of `sessions.frameworks`."),
        Create("sessions.key_databases",
            List("one or more numbers of databases", text => text is { Length: > 0 and <= 4 } && text.All(char.IsAsciiDigit)),
            o => ref o.SessionKeys.Databases,
            "The alarm that detects logged-out users watches only the keys in these Redis databases, and the sessions of `sessions.frameworks`."),
        Create("sessions.renewal_slack", Duration(TimeSpan.Zero, TimeSpan.FromHours(24)),
            o => o.Storage.Postgres.RenewalSlack, (o, v) => o.Storage.Postgres.RenewalSlack = v,
            "On PostgreSQL and in Cassandra's default table, lets a renewed key expire late by up to this time, so that [most renewals need no write](../storage/postgres.md#renew-without-a-commit). `0s` turns this off."),
        Create("sessions.final_logout", Duration(TimeSpan.Zero, TimeSpan.FromMilliseconds(Tombstone.LongestFinalMs)), o => ref o.FinalLogout.Time,
            "For this long after a session is deleted, Holdfast [confirms its late saves, but drops them](../connect/logouts.md). `0s` turns this off."),
        Create("sessions.final_logout_prefixes",
            List("one or more prefixes of keys, without '*' at the end", text => text is [] or [.., not '*']),
            o => ref o.FinalLogout.Prefixes,
            "Names the [sessions of a framework that Holdfast does not know](../connect/logouts.md#sessions-that-holdfast-cannot-recognize), in all databases. The empty prefix takes each key that ends in a random id."),
        Create("listing.key_file", NonEmptyText("a file's path").AsPath(), o => ref o.ListingKeyFile,
            "A file with at least 32 secret bytes, outside the data folder. Holdfast encrypts the name of each key with this secret and stores it, so that [`SCAN` and `KEYS`](../connect/redis.md#listing) work."),
        Create("listing.previous_key_file", NonEmptyText("a file's path").AsPath(), o => ref o.PreviousListingKeyFile,
            "The old secret, while you [replace](../connect/redis.md#replace-the-secret) `listing.key_file`. Existing keys stay listable, and Holdfast encrypts their names with the new secret in the background."),
        Create("telemetry.otlp_endpoint", HttpUri(), o => ref o.Telemetry.OtlpEndpoint,
            "An OpenTelemetry collector to which Holdfast sends metrics and traces. `/metrics` keeps working. With the protocol `http/protobuf`, Holdfast appends `/v1/metrics` or `/v1/traces` to this URL."),
        Create("telemetry.otlp_protocol", OneOf(("http/protobuf", OtlpExportProtocol.HttpProtobuf), ("grpc", OtlpExportProtocol.Grpc)),
            o => ref o.Telemetry.OtlpProtocol,
            "The protocol of the collector."),
        Create("telemetry.otlp_headers", OptionalText("headers as name=value, with commas between; a comma within a value is written %2C", IsHeaderList),
            o => ref o.Telemetry.OtlpHeaders,
            "Headers of every request to the collector, such as credentials.") with { IsSecret = true },
        Create("telemetry.trace_sample_ratio", Ratio(), o => ref o.Telemetry.TraceSampleRatio,
            "The share of requests that are traced. If a request has the header `traceparent`, the flag `sampled` in that header decides instead."),
    ];

    private static IEnumerable<Setting> Proxy() =>
    [
        Create("proxy.to", List("one or more addresses as HOST:PORT", text => ProxyOptions.Parse(text) is not null), o => ref o.Proxy.To,
            "The instances to which the [proxy](../operate/proxy.md) sends commands, each with its Redis port (by default 6379). If a host name has several addresses, the proxy uses them all."),
        Create("proxy.metrics_port", OptionalInteger(1, 65_535), o => ref o.Proxy.MetricsPort,
            "An extra port that serves only the proxy's `/metrics`, on all addresses, so that the admin port can stay on loopback. It uses HTTPS if `proxy.tls.cert` is set."),
        Create("proxy.tls.enabled", Boolean(), o => ref o.Proxy.UsesTls,
            "Whether the proxy connects to the instances with TLS. Any other setting below `proxy.tls` changes the default to true."),
        Create("proxy.tls.ca", NonEmptyText("a PEM file's path").AsPath(), o => ref o.Proxy.TlsCaPath,
            "The certificate authority that signed the instances' certificates. Without it, the proxy trusts the system's authorities."),
        Create("proxy.tls.cert", NonEmptyText("a PEM file's path").AsPath(), o => ref o.Proxy.TlsCertificatePath,
            "The proxy's client certificate chain, for instances that have `tls.client_ca`. Set `proxy.tls.key` too."),
        Create("proxy.tls.key", NonEmptyText("a PEM file's path").AsPath(), o => ref o.Proxy.TlsKeyPath,
            "The private key for `proxy.tls.cert`."),
        Create("proxy.tls.server_name", OptionalText("a host name", IsHost), o => ref o.Proxy.TlsServerName,
            "The name that the proxy expects in the instances' certificates. By default, the host name in `proxy.to`."),
    ];

    private static IEnumerable<Setting> Move() =>
    [
        Create("move.from", NonEmptyText($"a URL such as {RedisUrl.Example}"), o => ref o.Move.From,
            "The old Redis, Valkey or Holdfast from which you [move the sessions in](../connect/moving.md). Write `rediss://` for TLS, `redis+sentinel://` for Sentinels, or `unix://` for a socket.") with { IsSecret = true },
        Create("move.password", OptionalText("a password"), o => ref o.Move.Password,
            "The password of the Redis that you move from or to, or the token if that store is another Holdfast. Holdfast never saves this password in its storage.") with { IsSecret = true },
        Create("move.sentinel_password", OptionalText("a password"), o => ref o.Move.SentinelPassword,
            "The password of the Sentinels in a `redis+sentinel://` URL, if they ask for one.") with { IsSecret = true },
        Create("move.timeout", Duration(TimeSpan.FromMilliseconds(100), TimeSpan.FromMinutes(5)), o => ref o.Move.Timeout,
            "How long Holdfast waits for a reply from the store in `move.from`."),
        Create("move.tls.ca", OptionalText("a PEM file's path").AsPath(), o => ref o.Move.TlsCaPath,
            "The certificate authority that signed the old store's certificate. Without it, Holdfast trusts the system's authorities."),
        Create("move.tls.fingerprint", OptionalText("the SHA-256 fingerprint of a certificate"), o => ref o.Move.TlsFingerprint,
            "Makes Holdfast accept only the certificate with this fingerprint from the old store, even if it is self-signed. Its name and its dates are then not checked."),
        Create("move.tls.cert", OptionalText("a PEM file's path").AsPath(), o => ref o.Move.TlsCertificatePath,
            "The client certificate that Holdfast presents if the old store asks for one. Set `move.tls.key` too."),
        Create("move.tls.key", OptionalText("a PEM file's path").AsPath(), o => ref o.Move.TlsKeyPath,
            "The private key for `move.tls.cert`."),
    ];

    private static IEnumerable<Setting> Postgres() =>
    [
        Create("postgres.url", NonEmptyText("a URL such as postgres://holdfast@db1,db2/sessions, or a connection string of Npgsql"),
            o => o.Storage.Postgres.Url, (o, v) => o.Storage.Postgres.Url = v,
            "The [database](../storage/postgres.md#the-url) for the sessions. List the hosts of the primary and of all its standbys.") with { IsSecret = true },
        Create("postgres.password", OptionalText("a password"), o => o.Storage.Postgres.Password, (o, v) => o.Storage.Postgres.Password = v,
            "The password of the user in `postgres.url`.") with { IsSecret = true },
        Create("postgres.timeout", Duration(TimeSpan.FromMilliseconds(100), TimeSpan.FromMinutes(5)),
            o => o.Storage.Postgres.Timeout, (o, v) => o.Storage.Postgres.Timeout = v,
            "How long a read or a write may take, including the wait for a primary to be available."),
        Create("postgres.connections", Integer(1, 32), o => o.Storage.Postgres.Connections, (o, v) => o.Storage.Postgres.Connections = v,
            "How many connections an instance opens for reads. It opens the same number for writes. Each connection carries many requests at a time."),
        Create("postgres.standby_reads", OptionalBoolean(), o => o.Storage.Postgres.ReadsStandbys, (o, v) => o.Storage.Postgres.ReadsStandbys = v,
            "Whether [the standbys answer reads](../storage/postgres.md#read-while-the-primary-is-silent) while the primary does not answer. This needs synchronous replication to a standby that `postgres.url` lists. By default, it is on while the Patroni at `postgres.patroni_port` reports its strict synchronous mode."),
        Create("postgres.patroni_port", Integer(0, 65_535), o => o.Storage.Postgres.PatroniPort, (o, v) => o.Storage.Postgres.PatroniPort = v,
            "The port of Patroni's REST API on the hosts of `postgres.url`, so that `holdfast status` can say [whether a failover would work](../storage/postgres.md#whether-a-failover-would-work). Uses TLS if the URL has `sslrootcert`. 0 turns this off."),
        Create("postgres.etcd_metrics_port", Integer(0, 65_535), o => o.Storage.Postgres.EtcdMetricsPort, (o, v) => o.Storage.Postgres.EtcdMetricsPort = v,
            "The port on 127.0.0.1 at which the local etcd serves its metrics without TLS. Patroni needs etcd for a failover, so `holdfast status` then checks etcd too. Needs `postgres.patroni_port`. 0 turns this off."),
    ];

    private static IEnumerable<Setting> KaskCassandraKeys() =>
    [
        Create("cassandra.hosts", List("one or more host names or addresses", IsHost), c => ref c.Hosts, "The Cassandra nodes that Holdfast contacts first."),
        Create("cassandra.port", Integer(1, 65_535), c => ref c.Port, "The port at which Cassandra serves CQL clients."),
        Create("cassandra.keyspace", Text("a name of letters, digits and underscores, at most 48", IsIdentifier), c => ref c.Keyspace, "The keyspace that contains `cassandra.table`."),
        Create("cassandra.table", Text("a name of letters, digits and underscores, at most 48", IsIdentifier), c => ref c.Table, "The table that holds the sessions."),
        Create("cassandra.local_dc", OptionalText("a data centre's name"), c => ref c.LocalDataCenter, "The data centre of this instance. Holdfast sends its requests to the Cassandra nodes there. Without it, Holdfast [chooses one by `cassandra.hosts`](../storage/cassandra.md#set-up)."),
        Create("cassandra.query_timeout_ms", Milliseconds(1, 3_600_000), c => ref c.QueryTimeout, "How long a request to Cassandra may take, with its retries. Holdfast caps it at 0.2 s less than `limits.client_timeout`, so by default at 2.8 s."),
        Create("cassandra.connect_timeout_ms", Milliseconds(1, 3_600_000), c => ref c.ConnectTimeout, "How long connecting to a node may take."),
        Create("cassandra.authentication.username", OptionalText("a name"), c => ref c.Username, "The user as which Holdfast authenticates to Cassandra. Set the password too."),
        Create("cassandra.authentication.password", OptionalText("a password"), c => ref c.Password, "The password for `cassandra.authentication.username`.") with { IsSecret = true },
        Create("cassandra.tls.ca", OptionalText("a PEM file's path").AsPath(), c => ref c.TlsCaPath,
            "The authority that signed the cluster's certificates."),
        Create("cassandra.tls.cert", OptionalText("a PEM file's path").AsPath(), c => ref c.TlsCertificatePath,
            "The client certificate chain that Holdfast presents to Cassandra. Set `cassandra.tls.key` too."),
        Create("cassandra.tls.key", OptionalText("a PEM file's path").AsPath(), c => ref c.TlsKeyPath,
            "The private key for `cassandra.tls.cert`."),
        Create("cassandra.tls.enable_host_verification", Boolean(), c => ref c.TlsCheckHostName,
            "Kask's name for `cassandra.tls.check_host_name`. If false, Holdfast still checks the authority and the expiry of a certificate.")
            with { SameAs = "cassandra.tls.check_host_name" },
    ];

    private static IEnumerable<Setting> Cassandra() =>
    [
        Create("cassandra.tls.check_host_name", Boolean(), c => ref c.TlsCheckHostName,
            "Whether the certificate of each Cassandra node must contain that node's address."),
        Create("cassandra.tls.server_name", OptionalText("a host name"), c => ref c.TlsServerName,
            "The name that Holdfast expects in the certificates of all nodes, instead of each node's address. Holdfast also sends it in the TLS handshake."),
        Create("cassandra.get_consistency", Levels(), c => ref c.GetConsistency, "How many replicas must answer a read."),
        Create("cassandra.set_consistency", Levels(), c => ref c.SetConsistency, "How many replicas must acknowledge a write."),
        Create("cassandra.delete_consistency", Levels(), c => ref c.DeleteConsistency, "How many replicas must acknowledge a delete."),
        Create("cassandra.atomic_keys",
            List("one or more patterns of keys, such as '*_LOCK', of at most 256 letters", text => text.Length is > 0 and <= 256 && !text.Any(char.IsControl)),
            c => ref c.AtomicKeys,
            "The keys of database 0 that need [atomic commands, as for locks, counters and hashes](../storage/cassandra.md#atomic-keys). Holdfast keeps them in a second table. The patterns have the syntax of Redis's `KEYS`."),
        Create("cassandra.delete_fallback", Boolean(), c => ref c.DeleteFallback,
            "If true, a delete needs only a quorum of the local replicas while another data centre is unreachable. If false, the delete then fails, as in Kask."),
        Create("cassandra.remote_fallback", Boolean(), c => ref c.RemoteFallback,
            "Whether requests go to the next data centre while no Cassandra node of the local one answers."),
        Create("cassandra.protection", Boolean(), c => ref c.Protection,
            "If false, Holdfast does not retry, wait, probe Cassandra nodes or avoid failing ones. Use that only in tests."),
        Create("health.mode", OneOf(("act", HealthMode.Act), ("observe", HealthMode.Observe)), o => ref o.HealthMode,
            "With `act`, Holdfast sends requests to a failing Cassandra node only as a last resort. With `observe`, Holdfast only reports the node."),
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
                $"A file that contains `{setting.Path}`, to keep that secret out of the configuration.");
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
