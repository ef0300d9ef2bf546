using Holdfast.Engines.Postgres.Tables;

namespace Holdfast.Engines.Postgres.Hosts;

/// <summary>Remembers the server in use, and decides whether another one may take its place without undoing a logout.</summary>
/// <remarks>
/// A server's identity is <c>pg_postmaster_start_time()</c>, which every user of every provider may ask for. The timeline is not
/// enough: it begins again after pg_upgrade as after a restore, and only the restore undoes logouts. So a new server must have
/// the <c>Receipt</c> of the last logout. A promoted standby of the same cluster needs none, or each asynchronous failover would
/// stop the site. One row that each logout updates would make all commits wait for it.
/// </remarks>
internal sealed class Succession
{
    /// <summary>For each cluster, the primary with the newest timeline that a standby was seen to stream.</summary>
    private readonly Dictionary<long, HostAnswer> _upstreams = [];
    private TimeSpan _acknowledgedAt = TimeSpan.MinValue;

    /// <summary>The last answer whose tables were complete, and were found to be no restore.</summary>
    private HostAnswer? _trusted;

    /// <summary>The verdict on the last complete tables. It holds while a lock or a running restore hides the markers.</summary>
    private bool _mayBeRestored;

    /// <summary>The file of the table that requests may use; null before the first look at complete tables.</summary>
    public long? EntriesFile => _trusted?.Markers!.EntriesFile;

    /// <summary>The last answer of the server in use; null before any primary has answered.</summary>
    public HostAnswer? Current { get; private set; }

    /// <summary>The newest write on that server that may be a logout, by any instance.</summary>
    public BatchReceipt? LastLogout { get; private set; }

    /// <summary>When it took the place of another; null if it is the first.</summary>
    public TimeSpan? ChangedAt { get; private set; }

    /// <summary>Null while it takes writes.</summary>
    public TimeSpan? ReadOnlySince { get; private set; }

    public bool IsCurrent(HostAnswer answer) => answer.StartedAt == Current?.StartedAt;

    /// <summary>Returns the newest timeline that is known to have replaced this primary's, or null.</summary>
    public long? FindNewerTimeline(HostAnswer primary) =>
        _upstreams.Values.Append(Current).Where(other => other?.Replaces(primary) is true).Max(other => other!.Timeline);

    /// <summary>A standby that streams a timeline proves a promotion, even if this instance cannot reach the promoted server.</summary>
    public void NoteStream(HostAnswer standby)
    {
        if (standby.StreamedTimeline > (_upstreams.GetValueOrDefault(standby.Cluster ?? 0)?.Timeline ?? 0))
        {
            _upstreams[standby.Cluster ?? 0] = standby with { Timeline = standby.StreamedTimeline };
        }
    }

    /// <summary>Returns why a primary that no promotion has replaced cannot be used, or null. With null, requests may use its tables.</summary>
    public string? Examine(HostAnswer answer)
    {
        if (FindObjection(answer) is { } objection)
        {
            return objection;
        }

        if (answer.Markers is not null)
        {
            _mayBeRestored = RestoreRule.MayBeRestored(answer, _trusted, HasLastLogout(answer));
            _trusted = _mayBeRestored ? _trusted : answer;
        }

        return _mayBeRestored
            ? $"has tables that were restored, copied or emptied, so it could undo logouts. {RestoreRule.Remedy}"
            : null;
    }

    /// <summary>True if this instance knows that the server lacks writes, whereas an instance that starts might not see that.</summary>
    /// <param name="nowMs">The time of the <see cref="StoreClock"/>.</param>
    public bool HasOwnEvidenceAgainst(HostAnswer answer, long nowMs) =>
        answer.Markers is { IsDoubted: false } tables
        && (
            (_trusted is not null && RestoreRule.HasNewEntries(answer, _trusted))
            || (!tables.IsStampCopied && !HasLastLogout(answer) && !LastLogout!.MayBeSweptAt(nowMs))
        );

    private bool HasLastLogout(HostAnswer answer) =>
        LastLogout is null || answer.Holds == LastLogout || answer.Markers?.WereAcceptedAfter(LastLogout) is true;

    /// <summary>Returns why the server cannot take the place of the one in use, or null.</summary>
    private string? FindObjection(HostAnswer answer)
    {
        if (Current is null || IsCurrent(answer) || answer.Replaces(Current))
        {
            return null;
        }

        if (answer.IsReadOnly && !answer.MayShareClusterWith(Current))
        {
            return "belongs to another cluster than the last primary, and is read-only. It is used once it takes writes";
        }

        bool hasTables = answer.HasTables || !Current.HasTables;
        return (HasLastLogout(answer) && hasTables, answer.ReceiptProblem) switch
        {
            (true, _) => null,
            (_, { } problem) => $"is not the last primary, and Holdfast cannot check whether it has all sessions: {problem}",
            _ when !hasTables =>
                "is not the last primary, and its tables are not complete. It is used when their restore has ended",
            _ => $"lacks a write of {LastLogout!.WrittenAt.UtcDateTime:u}, so it could undo logouts. {RestoreRule.Remedy}",
        };
    }

    public void Accept(HostAnswer answer, TimeSpan now)
    {
        bool isChange = Current is not null && !IsCurrent(answer);
        ChangedAt = isChange ? now : ChangedAt;
        ReadOnlySince = answer.IsReadOnly ? (isChange ? now : ReadOnlySince ?? now) : null;

        // A primary forgets the position of a standby that disconnects.
        long confirmed =
            (answer.Cluster, answer.Timeline) == (Current?.Cluster, Current?.Timeline) ? Current!.Replication.Confirmed : 0;
        Current =
            confirmed > answer.Replication.Confirmed
                ? answer with
                {
                    Replication = answer.Replication with { Confirmed = confirmed },
                }
                : answer;
    }

    /// <summary>Notes a write of this instance.</summary>
    public void Acknowledged(BatchReceipt receipt, TimeSpan now)
    {
        _acknowledgedAt = now;
        LastLogout = receipt.WrittenAt < LastLogout?.WrittenAt ? LastLogout : receipt;
    }

    /// <summary>Notes the newest receipt on the server in use. It can be older than the known one: a failover may lose writes.</summary>
    public void Found(BatchReceipt? newest, TimeSpan askedAt)
    {
        // The answer to an earlier question may lack this instance's last write.
        if (askedAt > _acknowledgedAt || newest?.WrittenAt > LastLogout?.WrittenAt)
        {
            LastLogout = newest;
        }
    }
}
