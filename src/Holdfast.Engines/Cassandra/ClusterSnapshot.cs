namespace Holdfast.Engines.Cassandra;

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
