using Holdfast.Engines.Postgres.Hosts;

namespace Holdfast.Engines.Postgres;

/// <summary>Names the settings of PostgreSQL with which a standby read that works now can wait in some failures.</summary>
internal static class StandbyReadGaps
{
    private const string WithPatroni = "or with Patroni run: patronictl -c /etc/patroni/config.yml edit-config";

    /// <summary>Returns warnings with their remedies.</summary>
    public static IEnumerable<string> Find(IReadOnlyList<HostReport> hosts)
    {
        if (hosts.FirstOrDefault(host => host.State == HostState.Primary)?.Answer!.Replication is not { Required: > 0 } copies)
        {
            yield break;
        }

        if (!copies.WaitsForReplay)
        {
            yield return "If the primary fails while a standby's WAL ends inside a record, reads wait for the failover. "
                + $"To rule that out, set synchronous_commit = remote_apply on all hosts, {WithPatroni} -p synchronous_commit=remote_apply";
        }

        if (hosts.FirstOrDefault(host => host.Answer?.Replication.OwnName is { } name && !copies.Lists(name)) is { } standby)
        {
            yield return $"{standby.Address} is an asynchronous standby. If it has received more than the standby that a failover promotes, "
                + $"reads wait until it is rewound. If this lasts, list it in synchronous_standby_names, {WithPatroni} "
                + $"-s synchronous_mode=quorum. Patroni 3 takes -s synchronous_node_count={hosts.Count - 1} instead";
        }
    }
}
