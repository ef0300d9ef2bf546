namespace Holdfast.Move.Old;

/// <summary>The identity of the old store's primary. A move keeps it, so that all instances notice another one.</summary>
/// <param name="Run">Changes with each start. Empty for a Holdfast.</param>
/// <param name="ReplicationId">Changes with each start and each promotion. Empty for a Holdfast.</param>
/// <param name="HasReplicas">True if a failover is possible. Within a move, it stays true.</param>
internal sealed record OldServer(string Run, string ReplicationId, bool HasReplicas)
{
    /// <summary>Sentinel demotes a former primary 10 to 20 s after its return.</summary>
    public const int DemotionSeconds = 30;

    /// <summary>For a promoted replica, the replication id of the primary that it has replaced.</summary>
    public string? FormerReplicationId { get; init; }

    public static OldServer Of(OldInfo server, OldInfo replication) =>
        new(server.Run, server.IsHoldfast ? "" : replication["master_replid"] ?? "", replication.Replicas > 0)
        {
            FormerReplicationId = replication["master_replid2"],
        };

    /// <summary>True for the former primary, if nobody has demoted it.</summary>
    public bool HasReplaced(OldServer other) =>
        other.Run != Run && other.ReplicationId.Length > 0 && other.ReplicationId == FormerReplicationId;

    /// <summary>
    /// True if a server may be this primary again, back from a snapshot after its replica was promoted. Such a server would
    /// serve deleted sessions, and its writes would be dropped.
    /// </summary>
    public bool MayHaveReturnedAs(OldInfo server, OldInfo replication) =>
        HasReplicas && server.Run != Run && server.UptimeSeconds < DemotionSeconds && replication.Replicas == 0;

    /// <summary>True if another address leads to this server, or to the replica that was promoted in its place.</summary>
    public bool IsContinuedBy(OldServer other) => (Run.Length > 0 && other.Run == Run) || other.HasReplaced(this);
}
