namespace Holdfast.Engines.Postgres.Hosts;

/// <summary>Decides whether a primary's tables may be a restored backup, which would undo logouts. It does no I/O.</summary>
internal static class RestoreRule
{
    public const string Remedy =
        "To log everybody out, run 'holdfast sessions end-all'. To serve its sessions, although those that were logged out since "
        + "its backup are then back, run 'holdfast accept-storage'";

    /// <param name="answer">It must have markers.</param>
    /// <param name="trusted">The last answer whose tables this instance has served; null if there is none.</param>
    /// <param name="hasLastLogout">Whether the server has the last logout that this instance knows of.</param>
    public static bool MayBeRestored(HostAnswer answer, HostAnswer? trusted, bool hasLastLogout) =>
        answer.Markers! switch
        {
            { IsDoubted: true } => true,
            _ when IsRestoreOfFiles(answer, trusted, hasLastLogout) => true,
            var tables when trusted is null => tables.IsStampCopied,
            _ when HasNewEntries(answer, trusted) => true,
            { IsStampCopied: false } => false,

            // A complete copy is no restore. Logical replication and a dump make one in another cluster, and pg_repack in new files.
            _ when !IsSameCluster(answer, trusted) => !hasLastLogout,
            var tables => tables.StampXid != trusted.Markers!.StampXid
                && (!hasLastLogout || tables.ReceiptsFile == trusted.Markers.ReceiptsFile),
        };

    /// <summary>True if the table of entries was replaced since this instance has served it, and no operator has accepted that.</summary>
    public static bool HasNewEntries(HostAnswer answer, HostAnswer trusted) =>
        IsSameCluster(answer, trusted)
        && answer.Markers!.ShowNewEntriesSince(trusted.Markers!)
        && (answer.Markers.AcceptedAtMs ?? 0) <= (trusted.Markers!.StoredAcceptanceMs ?? 0);

    /// <summary>True if a restore of the server's files, and no failover, has begun a timeline that no instance has served yet.</summary>
    /// <remarks>
    /// An instance that starts knows no logout to look for, so it needs the recovery target as evidence. That setting can stay for years,
    /// and so counts only on a new timeline.
    /// </remarks>
    private static bool IsRestoreOfFiles(HostAnswer answer, HostAnswer? trusted, bool hasLastLogout) =>
        trusted is null
            ? answer.Recovery == PrimaryOrigin.ToTarget && answer.Markers!.ServedTimeline < answer.Timeline
            : answer.Recovery is PrimaryOrigin.ToTarget or PrimaryOrigin.FromFiles && answer.Replaces(trusted) && !hasLastLogout;

    private static bool IsSameCluster(HostAnswer one, HostAnswer other) =>
        one.StartedAt == other.StartedAt || (one.Cluster is { } id && id == other.Cluster);
}
