namespace Holdfast.Postgres.Standbys;

/// <summary>How much of the WAL a server has, in bytes.</summary>
/// <param name="Timeline">The newest one of which the server has any WAL.</param>
/// <param name="Received">What is on its disk. Null for a restarted standby that has not yet replayed its disk, and so does not know.</param>
/// <param name="Replayed">A read sees all commits up to here.</param>
internal sealed record WalPosition(long Timeline, long? Received, long Replayed)
{
    public bool IsPrimary { get; init; }

    /// <summary>Whether it has a <c>restore_command</c>.</summary>
    public bool UsesArchive { get; init; }

    /// <inheritdoc cref="Hosts.HostAnswer.Cluster"/>
    public long Cluster { get; init; }

    public DateTimeOffset StartedAt { get; init; }

    /// <summary>A standby that begins to stream reports the start of a segment as received, although it has replayed more.</summary>
    public long End => Math.Max(Received ?? 0, Replayed);
}
