using System.Globalization;
using Holdfast.Storage;

namespace Holdfast.Move.Old;

/// <summary>The answer of an old store to <c>INFO</c>.</summary>
internal sealed class OldInfo(string text)
{
    private readonly Dictionary<string, string> _fields = text.Split('\n', StringSplitOptions.TrimEntries)
        .Select(line => line.Split(':', 2))
        .Where(parts => parts.Length == 2)
        .DistinctBy(parts => parts[0])
        .ToDictionary(parts => parts[0], parts => parts[1]);

    public bool IsHoldfast => _fields.ContainsKey("holdfast_version");

    /// <summary>True for a Holdfast on Kask's table, and for version 0.2, which lacks the field. They have no scripts.</summary>
    public bool HasOnlyStrings => IsHoldfast && this["holdfast_plain_store"] != "0";

    /// <summary>Whether its clients can publish and subscribe.</summary>
    public bool HasMessages => !IsHoldfast || this["holdfast_messages"] == "1";

    /// <summary>The number of databases, if it is a Holdfast. Version 0.4 lacks the field.</summary>
    public int HoldfastDatabases => (int)Math.Min(NumberIn(this["holdfast_databases"]) ?? Databases.Count, Databases.MaxCount);

    /// <summary>Such as "Redis 7.0.15".</summary>
    public string Product
    {
        get
        {
            var name = Array.Find(["Holdfast", "Valkey"], product => this[$"{product.ToLowerInvariant()}_version"] is not null)
                ?? "Redis";
            return $"{name} {this[$"{name.ToLowerInvariant()}_version"]}";
        }
    }

    /// <summary>The major version in <c>redis_version</c>; 0 without that field.</summary>
    public long RedisMajor => NumberIn(this["redis_version"]?.Split('.')[0]) ?? 0;

    /// <summary>"standalone", "cluster" or "sentinel".</summary>
    public string Mode => this["redis_mode"] ?? this["server_mode"] ?? "standalone";

    /// <summary>Changes when a Redis restarts, which makes its cursors worthless. Those of a Holdfast stay valid, and it has none.</summary>
    public string Run => this["run_id"] ?? "";

    public long? UptimeSeconds => NumberIn(this["uptime_in_seconds"]);

    public bool IsReplica => this["role"] is not (null or "master");

    /// <summary>The replicas that are connected.</summary>
    public long Replicas => NumberIn(this["connected_slaves"]) ?? 0;

    /// <summary>The end of the stream of writes that the replicas get.</summary>
    public long? Offset => NumberIn(this["master_repl_offset"]);

    /// <summary>The <see cref="Offset"/> that each replica has confirmed. One that still loads its first copy is left out.</summary>
    public long[] ReplicaOffsets =>
        [
            .. _fields
                .Values.Where(value => value.Contains("state=online", StringComparison.Ordinal))
                .Select(value => PartOf(value, "offset")),
        ];

    /// <summary>For a primary: true if it was a replica since its start.</summary>
    public bool WasPromoted => Commands.Any(command => command.Name is "REPLICAOF" or "SLAVEOF");

    public long EvictedKeys => NumberIn(this["evicted_keys"]) ?? 0;

    public long? UsedMemory => NumberIn(this["used_memory"]);

    /// <summary>0 without a limit; null if the store does not say.</summary>
    public long? MaxMemory => NumberIn(this["maxmemory"]);

    /// <summary>The memory that Redis compares with its limit. That leaves out the buffers of replicas and of the append-only file.</summary>
    public long CountedMemory => (UsedMemory ?? 0) - (NumberIn(this["mem_not_counted_for_evict"]) ?? 0);

    public bool CanEvict => MaxMemory != 0 && this["maxmemory_policy"] is not (null or "noeviction");

    /// <summary>True from Redis 7.4 and Valkey 9 on.</summary>
    public bool HasFieldTtls =>
        !IsHoldfast
        && (
            NumberIn(this["valkey_version"]?.Split('.')[0]) >= 9
            || (Version.TryParse(this["redis_version"], out var version) && version >= new Version(7, 4))
        );

    /// <summary>Grows with each write, and falls with a snapshot or a restart; null if the store does not say.</summary>
    public long? Changes => NumberIn(this["rdb_changes_since_last_save"]);

    /// <summary>The databases that have keys, in the order of their numbers.</summary>
    public IEnumerable<(int Database, long Keys, long Expiring)> Keyspace =>
        from entry in _fields
        where entry.Key.StartsWith("db", StringComparison.Ordinal) && NumberIn(entry.Key[2..]) is not null
        let database = (int)NumberIn(entry.Key[2..])!.Value
        orderby database
        select (database, PartOf(entry.Value, "keys"), PartOf(entry.Value, "expires"));

    /// <summary>The commands that have run, in capitals. From Redis 7 on, a subcommand follows after a space.</summary>
    public IEnumerable<(string Name, long Calls)> Commands =>
        from entry in _fields
        where entry.Key.StartsWith("cmdstat_", StringComparison.Ordinal) && PartOf(entry.Value, "calls") > 0
        select (entry.Key["cmdstat_".Length..].Replace('|', ' ').ToUpperInvariant(), PartOf(entry.Value, "calls"));

    public string? this[string name] => _fields.GetValueOrDefault(name);

    private static long? NumberIn(string? text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    /// <summary>Reads a number of a value such as <c>keys=5,expires=2</c>.</summary>
    private static long PartOf(string value, string name) =>
        value.Split(',').Select(part => part.Split('=')).Where(part => part[0] == name).Sum(part => NumberIn(part[^1]) ?? 0);
}
