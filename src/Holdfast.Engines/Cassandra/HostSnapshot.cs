using Holdfast.Engines.Cassandra.Cql.Health;

namespace Holdfast.Engines.Cassandra;

/// <param name="Address">The address with its port.</param>
/// <param name="State">A host that is <see cref="CoordinatorState.Up"/> has reached a quorum since its last restart.</param>
/// <param name="Since">When it went into or out of service; null if this is unknown.</param>
/// <param name="Reason">The cause, in a few words; null while the host is up.</param>
internal sealed record HostSnapshot(string Address, CoordinatorState State, DateTimeOffset? Since, string? Reason);
