namespace Holdfast.Engines.Cassandra.Cql.Health;

/// <summary>A change of a coordinator's state, or one that was withheld.</summary>
/// <param name="Coordinator">The coordinator.</param>
/// <param name="From">The state before.</param>
/// <param name="To">The state after. For a withheld change, the state that it would have led to.</param>
/// <param name="Reason">The reason.</param>
/// <param name="Evidence">The evidence; null if the reason needs none.</param>
/// <param name="At">The time.</param>
/// <param name="Withheld">True if the coordinator stayed in service because too few others serve.</param>
public readonly record struct StateChange(
    HostId Coordinator, CoordinatorState From, CoordinatorState To, StateChangeReason Reason, Evidence? Evidence, TimeSpan At, bool Withheld);

/// <summary>The evidence for a state change.</summary>
/// <param name="Level">The consistency level of the last request that counted.</param>
/// <param name="ReplicaSet">The replica set of this request.</param>
/// <param name="Required">How many replicas the level requires; 0 if the coordinator did not report it.</param>
/// <param name="Alive">How many live replicas the coordinator saw; 0 if it did not report the number.</param>
/// <param name="ContradictedBy">The coordinator that served the same request; null if there is none.</param>
/// <param name="Count">How many such events were counted.</param>
/// <param name="Within">The time in which they were counted.</param>
public readonly record struct Evidence(
    ConsistencyLevel Level, ReplicaSetId ReplicaSet, int Required, int Alive, HostId? ContradictedBy, int Count, TimeSpan Within);

/// <summary>A request that one coordinator failed and another one served.</summary>
/// <param name="Coordinator">The coordinator that failed it.</param>
/// <param name="By">The coordinator that served it.</param>
/// <param name="Level">The consistency level at both.</param>
/// <param name="ReplicaSet">The replica set of its key.</param>
/// <param name="Kind">How it failed.</param>
/// <param name="Required">How many replicas the level requires; 0 if the coordinator did not report it.</param>
/// <param name="Alive">How many live replicas the coordinator saw.</param>
/// <param name="Sent">When the coordinator got it.</param>
public readonly record struct Contradiction(
    HostId Coordinator, HostId By, ConsistencyLevel Level, ReplicaSetId ReplicaSet, AttemptOutcome Kind, int Required, int Alive, TimeSpan Sent);

/// <summary>The state of a coordinator.</summary>
public enum CoordinatorState
{
    /// <summary>Not connected. The client tries again and again.</summary>
    Down,

    /// <summary>Connecting: TCP, TLS, STARTUP, AUTHENTICATE, PREPARE.</summary>
    Connecting,

    /// <summary>Connected, but not proven yet. It gets probes, and requests only as the last resort.</summary>
    Probation,

    /// <summary>In service.</summary>
    Up,

    /// <summary>Out of service, because it failed while others served. It gets probes.</summary>
    Ejected,

    /// <summary>Taken out by an operator. It finishes its requests.</summary>
    Draining,
}

/// <summary>Why a coordinator changed its state. Metrics and log lines have it as <c>reason</c>.</summary>
public enum StateChangeReason
{
    /// <summary>A connection attempt began.</summary>
    Connecting,

    /// <summary>The connection is ready for requests.</summary>
    Connected,

    /// <summary>The connection attempt failed or took too long.</summary>
    ConnectFailed,

    /// <summary>The connection was lost.</summary>
    ConnectionsLost,

    /// <summary>Enough probe rounds passed.</summary>
    Proven,

    /// <summary>It responded Unavailable to requests that another coordinator then served.</summary>
    ContradictedUnavailable,

    /// <summary>It did not respond to requests that another coordinator then served.</summary>
    ContradictedTimeout,

    /// <summary>It is bootstrapping.</summary>
    Bootstrapping,

    /// <summary>Several failures in a row that only the coordinator can be blamed for.</summary>
    AttributableFailures,

    /// <summary>Other coordinators served a large share of its requests, and failed few of their own.</summary>
    ContradictedShare,

    /// <summary>Its probes failed, and passed through another coordinator.</summary>
    ProbeContradicted,

    /// <summary>One probe round passed after the shortest time out.</summary>
    ProbePassed,

    /// <summary>No coordinator of its data centre served anything.</summary>
    DataCenterLost,

    /// <summary>An operator asked for it.</summary>
    Operator,
}
