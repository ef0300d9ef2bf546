using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Holdfast.Cql;
using Holdfast.Cql.Routing;
using Microsoft.Extensions.Logging;

namespace Holdfast.Cassandra;

/// <summary>The subject of a warning. Its name starts the log line.</summary>
internal enum Check
{
    Schema,
    Replication,
    Tombstones,
    Hints,
    Year2038,
    Clock,
}

internal readonly record struct Finding(Check Check, string Text);

/// <summary>The properties of a cluster that decide how long sessions live. Null means unknown.</summary>
/// <param name="LocalDataCenter">The data centre of the coordinators.</param>
/// <param name="Replication">Null if the keyspace does not exist.</param>
/// <param name="GraceSeconds">The <c>gc_grace_seconds</c> of the table.</param>
/// <param name="TableExists">Whether the table exists.</param>
/// <param name="OldestVersion">The lowest version of Cassandra, such as <c>4.1.3</c>.</param>
/// <param name="HintWindow">How long Cassandra keeps writes for a node that is down.</param>
/// <param name="CompatibilityMode">The setting <c>storage_compatibility_mode</c> of Cassandra 5.</param>
/// <param name="ClockOffset">How far the clocks of the coordinators are ahead of this machine's.</param>
internal sealed record ClusterFacts(
    string? LocalDataCenter,
    Replication? Replication,
    int? GraceSeconds,
    bool? TableExists,
    string? OldestVersion,
    TimeSpan? HintWindow,
    string? CompatibilityMode,
    TimeSpan? ClockOffset);

/// <summary>Warns at the start of everything in the cluster that would lose sessions later, or bring deleted ones back.</summary>
internal static class StartupChecks
{
    /// <summary>The latest expiry that Cassandra can store before version 5.0 (CASSANDRA-14227).</summary>
    public static readonly DateTimeOffset LastExpiry = DateTimeOffset.FromUnixTimeSeconds(int.MaxValue - 1);

    private const int ReplicasMin = 3;
    private static readonly TimeSpan s_clockOffsetMax = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_clockPatience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_pollEvery = TimeSpan.FromMilliseconds(100);

    /// <summary>Waits until the cluster answers, and logs the findings. If the table is missing, checks again when it exists.</summary>
    /// <exception cref="OperationCanceledException">The caller gave up.</exception>
    public static async Task RunAsync(
        CqlCluster cluster, CassandraStoreOptions options, TimeProvider time, ILogger logger, CancellationToken cancellationToken)
    {
        if ((await CheckAsync().ConfigureAwait(false)).Exists(finding => finding.Check == Check.Schema))
        {
            while (!cluster.CanServe || cluster.Topology?.Replication is null)
            {
                await Task.Delay(s_pollEvery, time, cancellationToken);
            }

            await CheckAsync().ConfigureAwait(false);
        }

        async Task<List<Finding>> CheckAsync()
        {
            ClusterFacts facts = await ReadAsync(cluster, options, time, cancellationToken).ConfigureAwait(false);
            List<Finding> findings = [.. Judge(facts, options, time.GetUtcNow())];
            findings.ForEach(finding => logger.Found(finding.Check, finding.Text));
            if (findings.Count == 0)
            {
                logger.FoundNothing();
            }

            return findings;
        }
    }

    public static IEnumerable<Finding> Judge(ClusterFacts facts, CassandraStoreOptions options, DateTimeOffset now) =>
        [.. JudgeSchema(facts, options), .. JudgeTtl(facts, options, now), .. JudgeClock(facts)];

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
        if (facts.Replication is not { } replication)
        {
            yield return new(Check.Schema, $"the keyspace '{options.Keyspace}' does not exist; 'holdfast schema apply' creates it");
            yield break;
        }

        if (facts.TableExists == false)
        {
            yield return new(Check.Schema, $"the table '{options.Keyspace}.{options.Table}' does not exist; 'holdfast schema apply' creates it");
        }

        if (replication.SimpleFactor > 0)
        {
            yield return new(Check.Replication,
                $"the keyspace '{options.Keyspace}' uses SimpleStrategy, which knows no data centres: with two of them a quorum is not local; use NetworkTopologyStrategy");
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

    private static IEnumerable<Finding> JudgeTtl(ClusterFacts facts, CassandraStoreOptions options, DateTimeOffset now)
    {
        if (facts.GraceSeconds is { } grace && (options.DefaultTtl.IsNever || options.DefaultTtl.Seconds >= grace))
        {
            yield return new(Check.Tombstones, Text(
                $"default_ttl {options.DefaultTtl.Seconds} is not below the table's gc_grace_seconds ({grace}): a session that was deleted while a replica was away may come back; lower the one or raise the other"));
        }

        if (facts is { HintWindow: { } window, Replication.FactorByDataCenter.Count: > 1 }
            && (options.DefaultTtl.IsNever || options.DefaultTtl.Seconds > window.TotalSeconds))
        {
            yield return new(Check.Hints, Text(
                $"Cassandra keeps deletes for {window.TotalHours:0.#} h for nodes that are away (max_hint_window), and sessions live longer (default_ttl {options.DefaultTtl.Seconds} s): after a longer outage, deleted sessions come back in that data centre; raise the hint window, or run a repair before it serves"));
        }

        // Cassandra 5.0 can store later ones, unless older versions must be able to read its files.
        bool isUnlimited = ParseVersion(facts.OldestVersion) >= new Version(5, 0)
            && string.Equals(facts.CompatibilityMode, "NONE", StringComparison.OrdinalIgnoreCase);
        if (!isUnlimited && !options.MaxTtl.IsNever && now.AddSeconds(options.MaxTtl.Seconds) > LastExpiry)
        {
            yield return new(Check.Year2038, Text(
                $"limits.max_ttl {options.MaxTtl.Seconds} reaches past {LastExpiry:yyyy-MM-dd HH:mm:ss} UTC, the last expiry that Cassandra {facts.OldestVersion ?? "of this version"} can store: such writes are refused or shortened; lower limits.max_ttl"));
        }
    }

    private static IEnumerable<Finding> JudgeClock(ClusterFacts facts)
    {
        if (facts.ClockOffset is { } offset && offset.Duration() > s_clockOffsetMax)
        {
            yield return new(Check.Clock, Text(
                $"this machine's clock is {offset.Duration().TotalMilliseconds:0} ms {(offset > TimeSpan.Zero ? "behind" : "ahead of")} the coordinators'; newer changes to sessions can be lost. Synchronize it"));
        }
    }

    private static async Task<ClusterFacts> ReadAsync(
        CqlCluster cluster, CassandraStoreOptions options, TimeProvider time, CancellationToken cancellationToken)
    {
        (bool isKnown, byte[]? grace) = await QueryAsync(
            "gc_grace_seconds FROM system_schema.tables WHERE keyspace_name = "
            + $"{SchemaText.Literal(options.Keyspace)} AND table_name = {SchemaText.Literal(options.Table)}");
        string? mode = await ReadSettingAsync("storage_compatibility_mode");
        string? window = await ReadSettingAsync("max_hint_window") ?? await ReadSettingAsync("max_hint_window_in_ms"); // the name before 4.1

        long began = time.GetTimestamp();
        while ((cluster.ClockOffset is null || cluster.Topology is null) && time.GetElapsedTime(began) < s_clockPatience)
        {
            await Task.Delay(s_pollEvery, time, cancellationToken);
        }

        return new ClusterFacts(
            cluster.LocalDataCenter,
            cluster.Topology?.Replication,
            grace is { Length: 4 } ? BinaryPrimitives.ReadInt32BigEndian(grace) : null,
            isKnown ? grace is not null : null,
            cluster.Coordinators().Select(coordinator => coordinator.ReleaseVersion).Where(version => version.Length > 0).MinBy(ParseVersion),
            window is null ? null : ParseDuration(window),
            mode,
            cluster.ClockOffset);

        async Task<string?> ReadSettingAsync(string name) =>
            (await QueryAsync($"value FROM system_views.settings WHERE name = '{name}'")).Value is { } value ? Encoding.UTF8.GetString(value) : null;

        async Task<(bool IsKnown, byte[]? Value)> QueryAsync(string cql)
        {
            CqlResult result = await cluster.QueryAsync($"SELECT {cql}", ConsistencyLevel.One, cancellationToken);
            using CqlRows? rows = result.Rows;
            return (result.Outcome == CqlOutcome.Success, rows is not null && rows.Read() && !rows.IsNull(0) ? rows.Column(0).ToArray() : null);
        }
    }

    private static Version ParseVersion(string? version) =>
        Version.TryParse(version?.Split('-', '~')[0], out Version? parsed) ? parsed : new Version(0, 0);

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
