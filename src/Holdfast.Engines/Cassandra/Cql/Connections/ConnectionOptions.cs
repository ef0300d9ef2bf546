using System.Net;

namespace Holdfast.Engines.Cassandra.Cql.Connections;

/// <summary>What all connections of a cluster have in common.</summary>
/// <param name="Cluster">The options of the cluster.</param>
/// <param name="Statements">Prepared on every connection except the control connection.</param>
internal sealed record ConnectionOptions(CqlClusterOptions Cluster, IReadOnlyList<CqlStatement> Statements)
{
    /// <summary>The time for the response to a heartbeat. So a dead host is noticed within 7 s.</summary>
    public static readonly TimeSpan HeartbeatTimeout = TimeSpan.FromSeconds(2);

    /// <summary>How long a server may work on a request that was given up. Cassandra's longest timeout for a request is 10 s.</summary>
    public static readonly TimeSpan OrphanWorksFor = TimeSpan.FromSeconds(10);

    /// <summary>Called under the cluster's lock when a server warns that the disk of a replica is nearly full.</summary>
    public Action DiskWarned { get; init; } = static () => { };
}

/// <summary>The purpose of a connection.</summary>
/// <param name="EndPoint">The host's address.</param>
/// <param name="Version">The protocol version.</param>
/// <param name="IsControl">True registers for events and prepares no statement.</param>
internal sealed record ConnectionPurpose(IPEndPoint EndPoint, Protocol.ProtocolVersion Version, bool IsControl);
