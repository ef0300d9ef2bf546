using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Holdfast.Engines.Cassandra.Cql;

namespace Holdfast.Engines.Cassandra;

/// <summary>Asks the cluster for the <see cref="ClusterFacts"/> that its system tables hold.</summary>
internal sealed class ClusterFactsReader(CqlCluster cluster, CassandraStoreOptions options, string? role, TimeProvider time)
{
    private static readonly TimeSpan s_clockPatience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_pollEvery = TimeSpan.FromMilliseconds(100);

    /// <summary>Waits until the cluster answers. What it does not tell this time is taken from the earlier facts.</summary>
    /// <exception cref="OperationCanceledException">The caller gave up.</exception>
    public async Task<ClusterFacts> ReadAsync(ClusterFacts? earlier, CancellationToken cancellationToken)
    {
        (bool isKnown, byte[]? grace) = await QueryAsync(
            "gc_grace_seconds FROM system_schema.tables WHERE keyspace_name = "
                + $"{SchemaText.Literal(options.Keyspace)} AND table_name = {SchemaText.Literal(options.Table)}"
        );
        string? mode = await ReadSettingAsync("storage_compatibility_mode");
        string? window = await ReadSettingAsync("max_hint_window") ?? await ReadSettingAsync("max_hint_window_in_ms"); // the name before 4.1
        bool keepsNoHints = await ReadSettingAsync("hinted_handoff_enabled") == "false";
        string? diskWarning = await ReadSettingAsync(DiskGuardrail.Setting);
        int? percentage = int.TryParse(diskWarning, CultureInfo.InvariantCulture, out int read)
            ? read
            : earlier?.DiskWarnPercentage;
        bool? isExempt = percentage > 0 ? await IsSuperuserAsync(cancellationToken) : null;

        long began = time.GetTimestamp();
        while ((cluster.ClockOffset is null || cluster.Topology is null) && time.GetElapsedTime(began) < s_clockPatience)
        {
            await Task.Delay(s_pollEvery, time, cancellationToken);
        }

        return new ClusterFacts(
            cluster.LocalDataCenter,
            cluster.Topology?.Replication,
            grace is { Length: 4 } ? BinaryPrimitives.ReadInt32BigEndian(grace) : earlier?.GraceSeconds,
            isKnown ? grace is not null : null,
            cluster
                .Coordinators()
                .Select(coordinator => coordinator.ReleaseVersion)
                .Where(version => version.Length > 0)
                .MinBy(StartupChecks.ParseVersion),
            keepsNoHints ? TimeSpan.Zero
                : window is null ? earlier?.HintWindow
                : StartupChecks.ParseDuration(window),
            mode ?? earlier?.CompatibilityMode,
            Clocks: []
        )
        {
            UnknownStrategy = cluster.Topology?.UnknownStrategy,
            DiskWarnPercentage = percentage,
            IsExemptFromGuardrails = isExempt ?? earlier?.IsExemptFromGuardrails ?? false,
        };

        async Task<string?> ReadSettingAsync(string name) =>
            (await QueryAsync($"value FROM system_views.settings WHERE name = '{name}'")).Value is { } value
                ? Encoding.UTF8.GetString(value)
                : null;

        async Task<(bool IsKnown, byte[]? Value)> QueryAsync(string cql)
        {
            CqlResult result = await cluster.QueryAsync($"SELECT {cql}", ConsistencyLevel.One, cancellationToken);
            using CqlRows? rows = result.Rows;
            byte[]? value = rows is not null && rows.Read() && !rows.IsNull(0) ? rows.Column(0).ToArray() : null;
            return (result.Outcome == CqlOutcome.Success, value);
        }
    }

    /// <summary>Returns null if the cluster does not tell. Without authentication, everybody is a superuser.</summary>
    /// <remarks>A role needs no grant to list itself and the roles from which it inherits.</remarks>
    private async Task<bool?> IsSuperuserAsync(CancellationToken cancellationToken)
    {
        const int SuperColumn = 1;
        string cql = role is null ? "LIST ROLES" : $"LIST ROLES OF {SchemaText.Literal(role)}";
        CqlResult result = await cluster.QueryAsync(cql, ConsistencyLevel.One, cancellationToken);
        using CqlRows? rows = result.Rows;
        if (rows is null)
        {
            return result.Reason?.Contains("not anonymous", StringComparison.Ordinal) is true ? true : null;
        }

        while (rows.Read())
        {
            if (rows.Column(SuperColumn) is [not 0])
            {
                return true;
            }
        }

        return false;
    }
}
