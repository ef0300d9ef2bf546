using System.Net;
using Holdfast.Engines.Cassandra.Cql.Routing;

namespace Holdfast.Engines.Cassandra.Cql.Topology;

/// <summary>A host, as it or another node describes it.</summary>
/// <param name="Id">The host's identity.</param>
/// <param name="EndPoint">Where it takes CQL connections.</param>
/// <param name="DataCenter">Its data centre.</param>
/// <param name="Rack">Its rack.</param>
/// <param name="Tokens">The tokens it owns.</param>
/// <param name="ReleaseVersion">The version of its Cassandra.</param>
internal sealed record HostInfo(
    HostId Id, IPEndPoint EndPoint, string DataCenter, string Rack, IReadOnlyList<long> Tokens, string ReleaseVersion)
{
    /// <summary>True when both describe the same host in the same place of the ring.</summary>
    public bool SameAs(HostInfo other) =>
        Id == other.Id && EndPoint.Equals(other.EndPoint) && DataCenter == other.DataCenter && Rack == other.Rack
        && ReleaseVersion == other.ReleaseVersion && Tokens.SequenceEqual(other.Tokens);
}

/// <summary>The ring as one node describes it.</summary>
/// <param name="Self">The node that was asked.</param>
/// <param name="Peers">The other nodes in its tables.</param>
/// <param name="Replication">How the keyspace is replicated; null while it does not exist or cannot be understood.</param>
internal sealed record TopologyView(HostInfo Self, IReadOnlyList<HostInfo> Peers, Replication? Replication)
{
    public IEnumerable<HostInfo> Hosts => Peers.Prepend(Self);

    /// <summary>The address through which the node was asked, if that is not its own.</summary>
    public IPEndPoint? Detour { get; init; }

    /// <inheritdoc cref="ClusterTopology.UnknownPartitioner"/>
    public string? UnknownPartitioner { get; init; }

    /// <inheritdoc cref="ClusterTopology.UnknownStrategy"/>
    public string? UnknownStrategy { get; init; }
}

/// <summary>The ring of one data centre: only its replicas matter to a local quorum, and each data centre's are placed on their own.</summary>
internal static class LocalRing
{
    /// <param name="members">The data centre's hosts.</param>
    /// <param name="dataCenter">Its name.</param>
    /// <param name="told">The keyspace's replication; null while no node has told it.</param>
    public static TokenMap Of(IEnumerable<HostInfo> members, string dataCenter, Replication? told)
    {
        Replication replication = told is { SimpleFactor: > 0 }
            ? told
            : new Replication(
                new Dictionary<string, int> { [dataCenter] = told?.FactorByDataCenter.GetValueOrDefault(dataCenter, 1) ?? 1 }, 0);
        return TokenMap.Build(members.Select(host => new RingMember(host.Id, host.DataCenter, host.Rack, host.Tokens)), replication);
    }
}
