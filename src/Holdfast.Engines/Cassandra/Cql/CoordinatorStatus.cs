using Holdfast.Engines.Cassandra.Cql.Coordinators;
using Holdfast.Engines.Cassandra.Cql.Health;
using Holdfast.Engines.Cassandra.Cql.Routing;

namespace Holdfast.Engines.Cassandra.Cql;

/// <summary>The state of a coordinator at one moment, for operators.</summary>
/// <param name="Host">Its host id.</param>
/// <param name="Address">Its address and port.</param>
/// <param name="DataCenter">Its data centre.</param>
/// <param name="Rack">Its rack.</param>
/// <param name="ReleaseVersion">The version of its Cassandra.</param>
/// <param name="State">Its state.</param>
/// <param name="StateFor">How long it has been in this state; null before the first change.</param>
/// <param name="LastTransition">Its last change of state; null before the first.</param>
/// <param name="Weight">Its share of traffic, 0 to 1.</param>
/// <param name="Latency">Its latency as the choice of a coordinator sees it.</param>
/// <param name="InFlight">Requests it has not answered.</param>
/// <param name="Orphans">Requests that were given up and have no response yet.</param>
/// <param name="Served">Attempts it has served since the start.</param>
/// <param name="Failed">Attempts it has failed since the start.</param>
/// <param name="ServedAsLastResort">Attempts among them that were sent while it was out of service.</param>
/// <param name="FailedAsLastResort">The same for failed attempts.</param>
/// <param name="LastContradiction">The last request that it failed and another coordinator served.</param>
/// <param name="ContradictedFor">How long ago that was.</param>
/// <param name="Trouble">Why its last connection ended; null while it has one.</param>
/// <param name="OutFor">How long it has been out of service; null in service, or before the first time.</param>
/// <param name="ClockOffset">How far its clock is ahead of this process's; null until it is known.</param>
public sealed record CoordinatorStatus(
    HostId Host, string Address, string DataCenter, string Rack, string ReleaseVersion, CoordinatorState State, TimeSpan? StateFor,
    StateChange? LastTransition, double Weight, TimeSpan Latency, int InFlight, int Orphans, long Served, long Failed,
    long ServedAsLastResort, long FailedAsLastResort,
    Contradiction? LastContradiction, TimeSpan? ContradictedFor, string? Trouble, TimeSpan? OutFor, TimeSpan? ClockOffset)
{
    /// <summary>The true offset differs from <see cref="ClockOffset"/> by at most this.</summary>
    public TimeSpan ClockUncertainty { get; init; }

    internal static CoordinatorStatus Of(Coordinator coordinator, TimeSpan now) => new(
        coordinator.Id, coordinator.Host.EndPoint.ToString(), coordinator.Host.DataCenter, coordinator.Host.Rack,
        coordinator.Host.ReleaseVersion, coordinator.State, now - coordinator.LastStateChange?.At, coordinator.LastStateChange, coordinator.Weight,
        coordinator.PeakEwma, coordinator.Connection?.InFlight ?? 0, coordinator.Connection?.Orphans ?? 0, coordinator.Served,
        coordinator.Failed, coordinator.AsLastResort.Served, coordinator.AsLastResort.Failed, coordinator.LastContradiction?.What,
        now - coordinator.LastContradiction?.At, coordinator.LastTrouble,
        now - coordinator.OutSince, coordinator.ClockOffset)
    {
        ClockUncertainty = coordinator.Clock?.Uncertainty ?? TimeSpan.Zero,
    };
}

/// <summary>The topology of the cluster.</summary>
/// <param name="DataCenters">Every data centre's name.</param>
/// <param name="Replication">The keyspace's; null when it does not exist, or is replicated in a way that is not known here.</param>
public sealed record ClusterTopology(IReadOnlyList<string> DataCenters, Replication? Replication)
{
    /// <summary>The name of the partitioner, unless it is Murmur3Partitioner. Then the client does not know the replicas of a key.</summary>
    public string? UnknownPartitioner { get; init; }

    /// <summary>The name of the keyspace's replication strategy, if the keyspace exists and <see cref="Replication"/> cannot describe it.</summary>
    public string? UnknownStrategy { get; init; }
}

/// <summary>Whether the peers of a host keep their quorum without this host.</summary>
/// <param name="Dependent">The address of a peer that reaches fewer replicas than the host; null if there is none.</param>
/// <param name="IsProven">True if every peer has read from all replicas, in all data centres.</param>
public sealed record PeerCheckResult(string? Dependent, bool IsProven);
