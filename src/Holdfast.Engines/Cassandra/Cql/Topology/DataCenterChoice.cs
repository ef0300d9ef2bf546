using System.Net;

namespace Holdfast.Engines.Cassandra.Cql.Topology;

/// <summary>Chooses the local data centre for a client that has none in its options.</summary>
/// <remarks>
/// The choice does not depend on which node answers first, so all clients with the same contact points read each other's writes.
/// Kask runs without a local data centre too, so a refusal would break its configuration.
/// </remarks>
internal static class DataCenterChoice
{
    /// <summary>Prefers a data centre with replicas, then one with a contact point, and then the first by name.</summary>
    public static string For(TopologyView view, IReadOnlyList<IPEndPoint> contactPoints) =>
        view
            .Hosts.OrderByDescending(host => view.Replication?.FactorByDataCenter.GetValueOrDefault(host.DataCenter) > 0)
            .ThenByDescending(host => contactPoints.Contains(host.EndPoint))
            .ThenBy(host => host.DataCenter, StringComparer.Ordinal)
            .First()
            .DataCenter;
}
