namespace Holdfast.Engines.Postgres.Standbys;

/// <summary>How much of the WAL a server has, in bytes. A promoted server keeps the positions that it had as a standby.</summary>
/// <param name="NewestTimeline">The server has confirmed no commit of a later timeline. It may be on an earlier one.</param>
/// <param name="Received">What is on its disk. Null for a restarted standby that has not yet replayed its disk, and so does not know.</param>
/// <param name="Replayed">A read sees all commits up to here.</param>
internal sealed record WalPosition(long NewestTimeline, long? Received, long Replayed)
{
    public bool IsPrimary { get; init; }

    /// <summary>True if any receiver of WAL is connected to the server.</summary>
    public bool HasStandby { get; init; }

    /// <summary>The timeline that the server streams now, and where its upstream last said that the WAL ends. Null without a stream.</summary>
    public (long Timeline, long UpstreamEnd)? Stream { get; init; }

    /// <summary>The last timeline that this server process has streamed, if the <see cref="StreamHistory"/> vouches for the process.</summary>
    public long? FollowedTimeline { get; init; }

    /// <summary>True if its replay is paused, or has a <c>recovery_min_apply_delay</c>.</summary>
    public bool DelaysReplay { get; init; }

    /// <inheritdoc cref="Hosts.HostAnswer.Cluster"/>
    public long Cluster { get; init; }

    public DateTimeOffset StartedAt { get; init; }

    /// <summary>A standby that begins to stream reports the start of a segment as received, although it has replayed more.</summary>
    public long End => Math.Max(Received ?? 0, Replayed);
}
