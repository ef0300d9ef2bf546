using System.Text.RegularExpressions;

namespace Holdfast.Configuration;

/// <summary>What Holdfast has in place of the settings of <c>redis-server</c>. No text here repeats a value, which may be a password.</summary>
internal static partial class RedisDirectives
{
    private static readonly (string Names, string Advice)[] s_table =
    [
        ("requirepass", "set redis.password_file or redis.password, or the variable HOLDFAST__REDIS__PASSWORD"),
        ("port", "give --redis PORT, or set redis.listen_port"),
        ("bind", "give --redis ADDRESS:PORT, or set redis.listen_address"),
        ("protected-mode", "set redis.protected_mode"),
        ("unixsocket", "give --redis PATH, or set redis.socket"),
        ("unixsocketperm", "set redis.socket_mode, and redis.socket_group"),
        ("aclfile user", "set access.file; 'holdfast token' writes its lines, and keeps a user's password with --ask-password"),
        ("dir", "give --data FOLDER, or set storage.embedded.path"),
        ("save dbfilename", "each write is on the disk before its reply; for snapshots, set backup.path"),
        ("appendonly appendfsync", "each write is on the disk before its reply, unless you set storage.embedded.durability"),
        (
            "maxmemory maxmemory-policy",
            "sessions are on the disk, and none is evicted; storage.embedded.max_bytes bounds them, and redis.default_ttl ends strings without a TTL"
        ),
        ("notify-keyspace-events", "set redis.notify_keyspace_events; Holdfast sends the events del and expired"),
        ("rename-command", "commands keep their names; to turn FLUSHDB and FLUSHALL off, set redis.allow_flush to false"),
        ("maxclients", "set limits.max_connections"),
        ("tls-port tls-cert-file tls-key-file", "set tls.cert, tls.key and redis.tls_port"),
        ("timeout", "set redis.idle_timeout"),
        ("databases", "there are 16; for more, set redis.databases"),
        ("tls-ca-cert-file tls-auth-clients", "set tls.client_ca"),
        (
            "replicaof slaveof masterauth",
            "instances share one database instead; to take over the sessions of a Redis, give --from URL"
        ),
        ("sentinel", "set redis.sentinel_port and redis.sentinel_name; each instance or proxy then names itself"),
        ("cluster-enabled", "Holdfast is no Redis Cluster; several instances share one database"),
        ("loglevel", "set log_level"),
        ("logfile", "the log goes to standard output"),
        ("daemonize supervised pidfile", "Holdfast stays in the foreground; the package has a unit for systemd"),
    ];

    private static readonly Dictionary<string, string> s_advice = s_table
        .SelectMany(row => row.Names.Split(' ').Select(name => (name, row.Advice)))
        .ToDictionary(StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns null for a name that the table does not have.</summary>
    public static string? AdviceFor(string name) => s_advice.GetValueOrDefault(name);

    /// <summary>Returns the errors for a <c>redis.conf</c>, with their lines. Any other text has none.</summary>
    public static List<(int Line, string Message)> Explain(string text)
    {
        var lines = text.Split('\n', StringSplitOptions.TrimEntries)
            .Select((line, index) => (Number: index + 1, Text: line))
            .Where(line => line.Text is not ("" or ['#', ..]))
            .Select(line => (line.Number, Name: Directive().Match(line.Text).Groups[1].Value))
            .ToList();
        var known = lines.Where(line => AdviceFor(line.Name) is not null).DistinctBy(line => line.Name).ToList();
        if (known.Count == 0 || lines[0].Name.Length == 0)
        {
            return [];
        }

        return
        [
            (1, "this is a redis.conf, but Holdfast reads YAML. These of its lines have a counterpart; leave the others out"),
            .. known.Select(line => (line.Number, $"{line.Name}: {AdviceFor(line.Name)}")),
        ];
    }

    /// <summary>A word and its value, without the colon of YAML between them.</summary>
    [GeneratedRegex(@"^([A-Za-z][A-Za-z0-9-]*)[ \t]+(?![ \t]|:(\s|$))")]
    private static partial Regex Directive();
}
