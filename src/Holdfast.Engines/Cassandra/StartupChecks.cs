using System.Globalization;
using System.Numerics;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Engines.Cassandra.Cql.Routing;
using Holdfast.Storage;

namespace Holdfast.Engines.Cassandra;

/// <summary>The subject of a warning. Its name starts the log line.</summary>
internal enum Check
{
    Schema,
    Replication,
    Tombstones,
    Hints,
    Year2038,
    Clock,
    Repair,
    Deletes,
    Disks,
}

/// <param name="Check">The check that found it.</param>
/// <param name="Text">The problem and its remedy.</param>
/// <param name="Subject">Tells the findings of one check apart. It stays the same while the figures in the text change.</param>
internal sealed record Finding(Check Check, string Text, string Subject = "");

/// <summary>The properties of a cluster that decide how long sessions live. Null means unknown.</summary>
/// <param name="LocalDataCenter">The data centre of the coordinators.</param>
/// <param name="Replication">Null if the keyspace does not exist, or has an unknown strategy.</param>
/// <param name="GraceSeconds">The <c>gc_grace_seconds</c> of the table.</param>
/// <param name="TableExists">Whether the table exists.</param>
/// <param name="OldestVersion">The lowest version of Cassandra, such as <c>4.1.3</c>.</param>
/// <param name="HintWindow">How long Cassandra keeps writes for a node that is down.</param>
/// <param name="CompatibilityMode">The setting <c>storage_compatibility_mode</c> of Cassandra 5.</param>
/// <param name="Clocks">The clocks of the coordinators that could be measured.</param>
internal sealed record ClusterFacts(
    string? LocalDataCenter,
    Replication? Replication,
    int? GraceSeconds,
    bool? TableExists,
    string? OldestVersion,
    TimeSpan? HintWindow,
    string? CompatibilityMode,
    IReadOnlyList<HostClock> Clocks)
{
    /// <inheritdoc cref="ClusterTopology.UnknownStrategy"/>
    public string? UnknownStrategy { get; init; }

    /// <summary>The setting <see cref="DiskGuardrail.Setting"/> of the node that was asked.</summary>
    public int? DiskWarnPercentage { get; init; }

    /// <summary>True for a superuser, and on a cluster without authentication. Cassandra applies no guardrail to them.</summary>
    public bool IsExemptFromGuardrails { get; init; }

    /// <summary>True if the keyspace or the table is missing.</summary>
    public bool LacksSchema => (Replication is null && UnknownStrategy is null) || TableExists == false;

    /// <summary>The longest life that a client has asked for since the start.</summary>
    public SessionTtl? LongestTtl { get; init; }

    /// <summary>Hosts that are or were away for longer than the hint window.</summary>
    public IReadOnlyList<Absence> Absences { get; init; } = [];
}

/// <summary>Finds everything in the cluster that would lose sessions later, or bring deleted ones back.</summary>
internal static class StartupChecks
{
    /// <summary>The latest expiry that Cassandra can store before version 5.0 (CASSANDRA-14227).</summary>
    public static readonly DateTimeOffset LastExpiry = DateTimeOffset.FromUnixTimeSeconds(int.MaxValue - 1);

    private const int ReplicasMin = 3;

    public static IEnumerable<Finding> Judge(ClusterFacts facts, CassandraStoreOptions options, DateTimeOffset now) =>
    [
        .. JudgeSchema(facts, options), .. JudgeLife(facts, options), .. JudgeExpiry(facts, options, now),
        .. ClockCheck.Judge(facts.Clocks), .. JudgeAbsences(facts, options), .. ListNotRun(facts), .. DiskGuardrail.Judge(facts),
    ];

    /// <summary>Reads a duration of Cassandra, such as 3h, 180m or 10800000ms. Without a unit, it is in milliseconds.</summary>
    public static TimeSpan? ParseDuration(string text)
    {
        string number = text.TrimEnd('d', 'h', 'm', 's', 'i', 'n');
        return double.TryParse(number, CultureInfo.InvariantCulture, out double value)
            ? text[number.Length..] switch
            {
                "d" => TimeSpan.FromDays(value),
                "h" => TimeSpan.FromHours(value),
                "m" or "min" => TimeSpan.FromMinutes(value),
                "s" => TimeSpan.FromSeconds(value),
                "" or "ms" => TimeSpan.FromMilliseconds(value),
                _ => null,
            }
            : null;
    }

    private static IEnumerable<Finding> JudgeSchema(ClusterFacts facts, CassandraStoreOptions options)
    {
        if (facts is { Replication: null, UnknownStrategy: null })
        {
            yield return new(Check.Schema, $"the keyspace '{options.Keyspace}' does not exist; 'holdfast schema apply' creates it");
            yield break;
        }

        if (facts.TableExists == false)
        {
            yield return new(Check.Schema, $"the table '{options.Keyspace}.{options.Table}' does not exist; 'holdfast schema apply' creates it");
        }

        if (facts.Replication is not { } replication)
        {
            yield return new(Check.Replication,
                $"the keyspace '{options.Keyspace}' uses {facts.UnknownStrategy}, whose copies Holdfast cannot count: "
                + "it cannot use another data centre or clear a host to stop; use NetworkTopologyStrategy with a number of replicas",
                "strategy");
            yield break;
        }

        if (replication.SimpleFactor > 0)
        {
            yield return new(Check.Replication,
                $"the keyspace '{options.Keyspace}' uses SimpleStrategy, which knows no data centres: with two of them a quorum is not local; use NetworkTopologyStrategy",
                "strategy");
        }

        (int factor, string where) = replication.SimpleFactor > 0 ? (replication.SimpleFactor, "")
            : facts.LocalDataCenter is { } local ? (replication.FactorByDataCenter.GetValueOrDefault(local), $" in data centre '{local}'")
            : (ReplicasMin, "");
        if (factor == 0)
        {
            yield return new(Check.Replication, $"the keyspace has no replicas{where}: nothing can be stored at LOCAL_QUORUM there");
        }
        else if (factor < ReplicasMin)
        {
            yield return new(Check.Replication, Text(
                $"a session has {factor} {(factor == 1 ? "replica" : "replicas")}{where}: when one host is away no quorum is left; 3 survive that"));
        }
    }

    private static IEnumerable<Finding> JudgeLife(ClusterFacts facts, CassandraStoreOptions options)
    {
        long seconds = LongestTtl.Rank(options.DefaultTtl);
        string source = "default_ttl";
        if (facts.LongestTtl is { } asked && LongestTtl.Rank(asked) > seconds)
        {
            seconds = LongestTtl.Rank(asked);
            source = "a client's request";
        }

        string life = seconds == LongestTtl.Never ? $"for ever by {source}" : Text($"{seconds} s by {source}");

        // Clients choose the life, so only about each doubling of it is a new finding.
        string subject = Text($"{BitOperations.Log2((ulong)seconds)}");
        int safeGrace = DeleteGrace.SecondsFor(options.DefaultTtl, facts.LongestTtl ?? default);
        string raiseGrace = $"run {SchemaText.SetGrace(options.Keyspace, options.Table, safeGrace)} in cqlsh";
        if (facts.GraceSeconds is { } grace && seconds >= grace)
        {
            yield return new(Check.Tombstones,
                Text($"sessions live {life}, which is not below the table's gc_grace_seconds ({grace}): ")
                + "a session that was deleted while a replica was away may come back; "
                + (seconds == LongestTtl.Never ? "give them a TTL" : raiseGrace) + ", or repair every node within that time",
                subject);
        }
        else if (facts.GraceSeconds < options.FinalLogout.TotalSeconds)
        {
            yield return new(Check.Tombstones,
                Text($"the table's gc_grace_seconds ({facts.GraceSeconds}) is below sessions.final_logout ({options.FinalLogout.TotalSeconds:0} s): ")
                + $"Cassandra can forget a logout while a slow page may still save its session; {raiseGrace}",
                "final logout");
        }

        // Each quorum has a replica that got the delete. If a whole data centre has missed it, SeparationWatch widens the reads.
        bool canReadMissDelete = options.GetConsistency is ConsistencyLevel.One or ConsistencyLevel.LocalOne;
        if (facts.HintWindow is { } window && canReadMissDelete && seconds > window.TotalSeconds)
        {
            yield return new(Check.Hints,
                Text($"Cassandra keeps deletes for {window.TotalHours:0.#} h for nodes that are away (max_hint_window), ")
                + $"and sessions live {life}: after a longer outage, a read of one replica returns deleted sessions; "
                + "set cassandra.get_consistency to local_quorum, or raise the hint window",
                subject);
        }
    }

    private static IEnumerable<Finding> JudgeAbsences(ClusterFacts facts, CassandraStoreOptions options) =>
        from absence in facts.Absences
        select new Finding(
            Check.Repair,
            Text($"{absence.Name} {(absence.IsOver ? "was" : "has been")} away for {absence.Length.TotalHours:0.#} h, ")
            + "so it may lack logouts, which are undone if a second replica lacks them too; "
            + $"run 'nodetool repair --full {options.Keyspace}' there {(absence.IsOver ? "unless that is done" : "when it is back")}",
            $"{absence.Name} {absence.IsOver}");

    /// <summary>Without the schema, its finding is enough: the checks run again when it exists.</summary>
    private static IEnumerable<Finding> ListNotRun(ClusterFacts facts)
    {
        if (facts.LacksSchema)
        {
            yield break;
        }

        if (facts.GraceSeconds is null)
        {
            yield return NotRun(Check.Tombstones,
                "gc_grace_seconds cannot be read from system_schema.tables; make sure that it is above the TTL of sessions");
        }

        if (facts.HintWindow is null)
        {
            yield return NotRun(Check.Hints,
                "max_hint_window cannot be read from system_views.settings (no grant, or a server without it, such as ScyllaDB); "
                + "Holdfast assumes 3 h, so make sure that it is not shorter");
        }

        if (facts.Clocks.Count == 0)
        {
            yield return NotRun(Check.Clock,
                "no coordinator has told its time quickly enough; make sure that all clocks are synchronized");
        }

        static Finding NotRun(Check check, string reason) => new(check, $"this check did not run: {reason}", "not run");
    }

    private static IEnumerable<Finding> JudgeExpiry(ClusterFacts facts, CassandraStoreOptions options, DateTimeOffset now)
    {
        // Cassandra 5.0 can store later ones, unless older versions must be able to read its files.
        bool isUnlimited = ParseVersion(facts.OldestVersion) >= new Version(5, 0)
            && string.Equals(facts.CompatibilityMode, "NONE", StringComparison.OrdinalIgnoreCase);
        if (!isUnlimited && !options.MaxTtl.IsNever && now.AddSeconds(options.MaxTtl.Seconds) > LastExpiry)
        {
            yield return new(Check.Year2038, Text(
                $"limits.max_ttl {options.MaxTtl.Seconds} reaches past {LastExpiry:yyyy-MM-dd HH:mm:ss} UTC, the last expiry that Cassandra {facts.OldestVersion ?? "of this version"} can store: such writes are refused or shortened; lower limits.max_ttl"));
        }
    }

    public static Version ParseVersion(string? version) =>
        Version.TryParse(version?.Split('-', '~')[0], out Version? parsed) ? parsed : new Version(0, 0);

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
