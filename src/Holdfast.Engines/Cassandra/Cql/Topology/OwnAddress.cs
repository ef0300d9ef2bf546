using System.Net;

namespace Holdfast.Engines.Cassandra.Cql.Topology;

/// <summary>
/// The address that a node reports for itself. The address that was dialled can belong to all nodes, as that of a Kubernetes service does.
/// </summary>
/// <remarks>
/// Before Cassandra 4.1, a node that listens on 0.0.0.0 does not report its address for clients. If each peer has the same
/// address for clients and for other nodes, this node is assumed to have that too. Otherwise the contact points must be single
/// nodes.
/// </remarks>
/// <param name="Rpc">Its address for clients. Before Cassandra 4.1, this is the address that it listens on, and may be 0.0.0.0.</param>
/// <param name="Broadcast">Its address for other nodes.</param>
internal sealed record OwnAddress(IPAddress? Rpc, IPAddress? Broadcast)
{
    /// <summary>The address by which the other nodes know this one, or the dialled one if there is no better one.</summary>
    /// <param name="dialled">The address of the connection.</param>
    /// <param name="peers">The other nodes. A single node keeps the dialled address: it may be in a container with a forwarded port.</param>
    /// <param name="isOneNetwork">True if each peer has the same address for clients and for nodes.</param>
    public IPEndPoint Choose(IPEndPoint dialled, IReadOnlyList<HostInfo> peers, bool isOneNetwork)
    {
        IPAddress? own = Rpc;
        if (!IsSpecific(own))
        {
            own = isOneNetwork ? Broadcast : null;
        }

        if (
            peers.Count == 0
            || own is null
            || !IsSpecific(own)
            || own.Equals(dialled.Address)
            || (IPAddress.IsLoopback(own) && !IPAddress.IsLoopback(dialled.Address))
        )
        {
            return dialled;
        }

        // A service can have another port than its nodes.
        int port = peers[0].EndPoint.Port;
        return new IPEndPoint(own, peers.All(peer => peer.EndPoint.Port == port) ? port : dialled.Port);
    }

    /// <summary>False for no address, and for one that stands for all interfaces.</summary>
    public static bool IsSpecific(IPAddress? address) =>
        address is not null && !address.Equals(IPAddress.Any) && !address.Equals(IPAddress.IPv6Any);
}
