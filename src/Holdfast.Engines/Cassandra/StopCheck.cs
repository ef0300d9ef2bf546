using System.Net;
using Holdfast.Engines.Cassandra.Cql.Health;
using Holdfast.Engines.Features;

namespace Holdfast.Engines.Cassandra;

/// <summary>Decides whether a host may stop: every session must keep its quorum.</summary>
internal static class StopCheck
{
    /// <param name="host">The address of one of the hosts; null asks about any host.</param>
    /// <param name="dependent">The address of another host that may need this host for its quorum.</param>
    public static StopAnswer Check(ClusterSnapshot cluster, string? host, string? dependent = null)
    {
        if (cluster.Hosts.Count == 0)
        {
            return new(StopVerdict.NotNow, "this instance has not reached the cluster yet.");
        }

        if (cluster.UnknownStrategy is { } strategy)
        {
            return new(StopVerdict.No, $"Holdfast cannot tell how many copies each session has with the keyspace's {strategy}.");
        }

        if (Math.Min(cluster.Replicas, cluster.Hosts.Count) - 1 < (cluster.Replicas / 2) + 1)
        {
            return new(
                StopVerdict.No,
                $"without a host, some sessions have no quorum. Copies of each session in {cluster.DataCenter}: {cluster.Replicas}, on {cluster.Hosts.Count} hosts."
            );
        }

        if (cluster.Hosts.FirstOrDefault(other => other.Address != host && other.State != CoordinatorState.Up) is { } away)
        {
            var since = away.Since is { } time ? $" since {ShortTime.Format(time, cluster.Now)}" : "";
            return new(StopVerdict.NotNow, $"{Name(away.Address)} is out of service{since} ({away.State}: {away.Reason}).");
        }

        if (cluster.Claim is { } claim && claim.Host != host && !(cluster.ClaimedGeneration > claim.Generation))
        {
            var state = cluster.Hosts.Any(other => other.Address == claim.Host)
                ? "has not restarted yet"
                : "has left the data centre. If that is right, use --withdraw";
            return new(
                StopVerdict.NotNow,
                $"{Name(claim.Host)} was cleared at {ShortTime.Format(claim.At, cluster.Now)} and {state}."
            );
        }

        return dependent is not null
            ? new(
                StopVerdict.NotNow,
                $"{Name(dependent)} could not read from all replicas, and may lose its quorum. Check its network to the other hosts."
            )
            : new(
                StopVerdict.Yes,
                host is null ? "one host may go down." : $"without {Name(host)} every session keeps its quorum."
            );
    }

    /// <summary>The address without its port.</summary>
    public static string Name(string address) =>
        IPEndPoint.TryParse(address, out var endpoint) ? endpoint.Address.ToString() : address;
}

/// <summary>The hosts of the local data centre, as this instance sees them.</summary>
/// <param name="Replicas">Copies of each session in the data centre; 0 if this is unknown.</param>
/// <param name="Claim">The host that was cleared to stop last; null if there is none.</param>
/// <param name="ClaimedGeneration">The present <c>gossip_generation</c> of that host; null if it does not answer.</param>
internal sealed record ClusterSnapshot(
    string? DataCenter,
    IReadOnlyList<HostSnapshot> Hosts,
    int Replicas,
    StopClaim? Claim,
    long? ClaimedGeneration,
    DateTimeOffset Now
)
{
    /// <summary>The replication strategy of the keyspace, if Holdfast cannot read the number of copies from it.</summary>
    public string? UnknownStrategy { get; init; }
}

/// <param name="Address">The address with its port.</param>
/// <param name="State">A host that is <see cref="CoordinatorState.Up"/> has reached a quorum since its last restart.</param>
/// <param name="Since">When it went into or out of service; null if this is unknown.</param>
/// <param name="Reason">The cause, in a few words; null while the host is up.</param>
internal sealed record HostSnapshot(string Address, CoordinatorState State, DateTimeOffset? Since, string? Reason);
