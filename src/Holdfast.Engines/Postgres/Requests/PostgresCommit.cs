using Holdfast.Engines.Postgres.Tables;
using Holdfast.Storage;

namespace Holdfast.Engines.Postgres.Requests;

/// <summary>A request to apply changes together.</summary>
internal sealed class PostgresCommit(RowChange[] changes, Waiting waiting)
    : PostgresRequest<WriteResult>(
        waiting,
        Math.Max(changes.Count(change => change.NeedsLock), changes.Length / RowsPerKey),
        changes.Sum(change => (long)change.Key.Length + change.Entry.Length)
    )
{
    /// <summary>A key brings its tombstone and its record along. Many more rows are pages, which count as further keys.</summary>
    private const int RowsPerKey = 4;

    private readonly Lock _lock = new();
    private bool _isWithdrawn;

    public RowChange[] Changes => changes;

    /// <summary>Set for a request without changes, which only asks what became of an earlier batch.</summary>
    public SentBatch? Resolves { get; init; }

    /// <summary>Null as long as PostgreSQL cannot have got it. After <see cref="Withdraw"/>, it does not change.</summary>
    public (SentBatch Batch, int Place)? Sent { get; private set; }

    /// <summary>Whether an earlier attempt has met a <see cref="LockedDatabase"/>, perhaps only for another commit of its batch.</summary>
    public bool WasBlocked { get; init; }

    /// <summary>Equal for commits that need the locks of the same databases.</summary>
    public string DatabaseLocks =>
        string.Join(
            ' ',
            changes.Where(change => change.NeedsLock).Select(change => RowKeys.DatabaseLockOf(change.Key)).Distinct()
        );

    /// <inheritdoc cref="Change.CallerWaits"/>
    public bool CallerWaits { get; init; }

    public bool LocksDatabases =>
        Flushes || (Keys > BatchWriter.KeyLocksMax && changes.Count(change => change.NeedsLock) > BatchWriter.KeyLocksMax);

    public bool Flushes => changes is [{ Kind: ChangeKind.Flush }, ..];

    /// <summary>True if it may succeed on a full disk. A row that only shrinks often fits into the free part of its block.</summary>
    public bool OnlyRemoves => Array.TrueForAll(changes, change => !change.AddsData);

    /// <summary>Call this before each attempt. Returns false if the attempt must not apply the commit.</summary>
    public bool TrySend(SentBatch batch, int place)
    {
        lock (_lock)
        {
            Sent = _isWithdrawn ? Sent : (batch, place);
            return !_isWithdrawn;
        }
    }

    /// <summary>Keeps all later attempts from applying the commit.</summary>
    public void Withdraw()
    {
        lock (_lock)
        {
            _isWithdrawn = true;
        }
    }
}
