namespace Holdfast.Engines.Cassandra;

/// <summary>Finds out whether Cassandra would warn of a full disk. Without its warning, the alert <c>CassandraDiskNearlyFull</c> never fires.</summary>
internal static class DiskGuardrail
{
    /// <summary>Its default is -1, and Cassandra takes any value below 1 for off.</summary>
    public const string Setting = "data_disk_usage_percentage_warn_threshold";

    private const string Consequence = "so the alert CassandraDiskNearlyFull cannot fire";

    private static readonly Version s_firstWithGuardrail = new(4, 1);

    /// <summary>An older version may be that of another server, or unknown.</summary>
    private static readonly Version s_lastWithout = new(4, 0);

    /// <summary>Without the schema, its finding is enough: the checks run again when it exists.</summary>
    public static IEnumerable<Finding> Judge(ClusterFacts facts)
    {
        Version oldest = StartupChecks.ParseVersion(facts.OldestVersion);
        (string Subject, string Text)? found = facts switch
        {
            { LacksSchema: true } or { DiskWarnPercentage: > 0, IsExemptFromGuardrails: false } => null,
            { DiskWarnPercentage: > 0 } => (
                "exempt",
                $"Cassandra applies {Setting} to no superuser, and to nobody without authentication, {Consequence}; "
                    + "log in with an ordinary role, or watch the disks with node_exporter"
            ),
            { DiskWarnPercentage: not null } => (
                "off",
                $"Cassandra's disk guardrail is off, {Consequence}; set {Setting} to 70 in cassandra.yaml on all nodes"
            ),
            _ when oldest >= s_lastWithout && oldest < s_firstWithGuardrail => (
                "absent",
                $"Cassandra {facts.OldestVersion} has no disk guardrail, {Consequence}; "
                    + $"watch the disks with node_exporter, and set {Setting} after an upgrade to 4.1"
            ),
            _ => (
                "not run",
                $"this check did not run: {Setting} cannot be read from system_views.settings "
                    + "(no grant, or a server without it, such as ScyllaDB); make sure that it is set, or watch the disks with node_exporter"
            ),
        };
        return found is var (subject, text) ? [new(Check.Disks, text, subject)] : [];
    }
}
