using Holdfast.Engines.Postgres.Tables;

namespace Holdfast.Engines.Postgres.Hosts;

/// <summary>What a host says about itself.</summary>
/// <param name="Timeline">Null for a standby, and <see cref="NoTimeline"/> for a primary that hides it. Each promotion raises it.</param>
/// <param name="StartedAt">The start of the server, which is its identity. Two addresses with the same one lead to one server.</param>
internal sealed record HostAnswer(long? Timeline, DateTimeOffset StartedAt, Replication Replication)
{
    public const long NoTimeline = 0;

    /// <summary>The system identifier, which a primary shares with its standbys. Null if the server hides it.</summary>
    public long? Cluster { get; init; }

    /// <summary>True if Holdfast's user cannot write. So it is with the old server of a blue/green switch, or on a full disk.</summary>
    public bool IsReadOnly { get; init; }

    /// <summary>True if that is the default isolation level of Holdfast's user.</summary>
    public bool IsSerializable { get; init; }

    public bool IsStandby => Timeline is null;

    /// <summary>On a standby: the timeline that it streams now. Null without a stream, or if the user may not see it.</summary>
    public long? StreamedTimeline { get; init; }

    /// <summary>On a standby without a stream: the newest timeline of which it may have confirmed a commit. Null if that is not known.</summary>
    public long? NewestTimeline { get; init; }

    /// <summary>The name that the host's settings give it as a standby, whatever its role. Null if that is not known.</summary>
    public string? ConfiguredName { get; init; }

    /// <summary>True if <c>ALTER SYSTEM</c> has set its <c>synchronous_standby_names</c>. Only asked beside Patroni.</summary>
    public bool HasPinnedStandbys { get; init; }

    /// <summary>Null on a standby, with a <see cref="ReceiptProblem"/>, and while the tables are not complete.</summary>
    public Markers? Markers { get; init; }

    /// <summary>How a primary has come to a timeline that no instance has served yet.</summary>
    public PrimaryOrigin Recovery { get; init; }

    /// <summary>True if the table of entries is there, and no restore is still filling it.</summary>
    public bool HasTables { get; init; }

    /// <summary>The receipt that the server was asked for, if it has it; else null.</summary>
    public BatchReceipt? Holds { get; init; }

    /// <summary>Why it could not be asked for that.</summary>
    public string? ReceiptProblem { get; init; }

    /// <summary>Compares the settings that a role or a database can give to new connections.</summary>
    public bool HasDefaultsOf(HostAnswer other) =>
        IsSerializable == other.IsSerializable && Replication.CommitLevel == other.Replication.CommitLevel;

    public bool MayShareClusterWith(HostAnswer other) => Cluster is null || other.Cluster is null || Cluster == other.Cluster;

    /// <summary>True for a standby on that primary's timeline, and for one that hides its timeline from Holdfast's user.</summary>
    public bool MayFollow(HostAnswer primary) =>
        IsStandby && MayShareClusterWith(primary) && (StreamedTimeline ?? NewestTimeline ?? primary.Timeline) == primary.Timeline;

    /// <summary>True if a promotion lies between the other server and this one.</summary>
    public bool Replaces(HostAnswer other) =>
        MayShareClusterWith(other) && other.Timeline > NoTimeline && Timeline > other.Timeline;
}

/// <summary>What a primary has done since its start. A failover and a restore both begin a new timeline, and differ in this.</summary>
internal enum PrimaryOrigin
{
    /// <summary>The server was not asked, or has refused the question.</summary>
    Unknown,

    /// <summary>The server was a streaming standby, and has been promoted.</summary>
    Streamed,

    /// <summary>The server has replayed only files. A restore does that, but so does a primary that Patroni starts after a crash.</summary>
    FromFiles,

    /// <summary>The server has replayed only files, and its settings name a point in time at which to stop.</summary>
    ToTarget,
}
