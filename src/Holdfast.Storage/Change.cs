using System.Buffers;

namespace Holdfast.Storage;

/// <summary>What a <see cref="Change"/> does.</summary>
public enum ChangeKind : byte
{
    /// <summary>Nothing. Only its condition counts.</summary>
    Check,

    /// <summary>Replaces the entry.</summary>
    Put,

    /// <summary>Removes the entry, if there is one.</summary>
    Delete,

    /// <summary>Gives the entry another end. Its condition must need an entry.</summary>
    Renew,

    /// <summary>Removes all entries of the key's database.</summary>
    Flush,
}

/// <summary>What a <see cref="Change"/> demands of its key.</summary>
public enum Condition : byte
{
    /// <summary>Nothing.</summary>
    Always,

    /// <summary>No live entry.</summary>
    Absent,

    /// <summary>A live entry.</summary>
    Present,

    /// <summary>The version of <see cref="Change.Basis"/>.</summary>
    SameValue,

    /// <summary>The version and the end of <see cref="Change.Basis"/>.</summary>
    Unchanged,
}

/// <summary>One part of a commit.</summary>
/// <param name="Kind">What it does.</param>
/// <param name="Key">As <see cref="Databases.KeyOf"/> makes it.</param>
/// <param name="Condition">What it demands.</param>
public readonly record struct Change(ChangeKind Kind, SessionKey Key, Condition Condition = Condition.Always)
{
    /// <summary>
    /// The entry that the condition is about. For a renewal its value must not be disposed of until the commit has returned its task.
    /// </summary>
    public Entry Basis { get; init; }

    /// <summary>The kind that is put.</summary>
    public EntryKind EntryKind { get; init; }

    /// <summary>The bytes that are put.</summary>
    public ReadOnlySequence<byte> Value { get; init; }

    /// <summary>The end that is put or renewed; 0 for never.</summary>
    public long EndsAtMs { get; init; }

    /// <summary>True if <see cref="Value"/> is a whole array that nobody changes any more. A store may then keep it.</summary>
    public bool IsValueImmutable { get; init; }

    /// <summary>For a store that edits in place: the value that it has returned, with the edits, instead of <see cref="Value"/>.</summary>
    public SessionValue? Edited { get; init; }

    /// <summary>True for a put that only removes items, or without which a delete would not hold or a read would fail.</summary>
    public bool MayUseDiskReserve { get; init; }

    /// <summary>Whether a store that is short of space refuses it.</summary>
    public bool AddsData =>
        Kind is ChangeKind.Put or ChangeKind.Renew && (!MayUseDiskReserve || RecordFamilies.Of(Key) is { MayUseReserve: false });

    /// <summary>True for a record or a page, which only goes with another key of the same commit. That key's lock covers it.</summary>
    public bool IsRecord { get; init; }

    /// <summary>True for a proxy's receipt. A store that would apply it apart from the other changes reports a conflict instead.</summary>
    public bool IsReceipt { get; init; }

    /// <summary>For the first change of a commit: true if the caller itself waits for a <see cref="LockedDatabase"/>.</summary>
    public bool CallerWaits { get; init; }

    /// <summary>True for the delete of a key that seemed missing. To its clients, it changes nothing.</summary>
    public bool IsPrecaution { get; init; }

    /// <summary>True for a put or a renewal whose value is a session. A store that seals its values notes that beside the seal.</summary>
    public bool IsSession { get; init; }

    /// <summary>The <see cref="Entry.Owners"/> after a put. A renewal without them keeps those of its entry.</summary>
    public OwnerStamp? Owners { get; init; }

    /// <summary>True for the put of a session that has a user, or of a lock. It is set only while <see cref="StoreState.IsShortOfSpace"/>.</summary>
    public bool IsNeededByUser { get; init; }

    /// <summary>True for the put that takes a framework's lock on a session, and for the delete by which its holder releases it.</summary>
    public bool IsSessionLock { get; init; }

    /// <summary>True for a put whose value is certainly no session, and gets one of the <see cref="ValueSecrets"/>.</summary>
    public bool NeedsSecret { get; init; }

    /// <summary>True for the put of a session that has lost fields. Holdfast.AspNetCore logs out in that way.</summary>
    public bool MayEndLogins { get; init; }

    /// <summary>For a delete on a store with <see cref="IWriteTimestamps"/>: it also wins over the writes of so many seconds after it.</summary>
    public ushort LeadSeconds { get; init; }

    /// <summary>True for the delete of a key that is renamed, and for the put of its new name.</summary>
    public bool IsOfRename { get; init; }

    /// <inheritdoc cref="Storage.Leeway" path="/summary"/>
    public Leeway Leeway { get; init; }

    /// <inheritdoc cref="ExpiryTerms" path="/summary"/>
    public ExpiryTerms Terms { get; init; }

    /// <summary>True if the commit must reach the storage, even if the stored expiries already cover its renewals.</summary>
    public bool NeedsCommit { get; init; }

    /// <summary>The <see cref="Entry.Slack"/> after a put or a renewal. The store's <see cref="SlackKeeper"/> sets it.</summary>
    public SlackState Slack { get; init; }

    /// <summary>With <see cref="SlackState.Granted"/>, the TTL that gets slack.</summary>
    public int GrantedTtlSeconds { get; init; }

    /// <summary>
    /// For a store without <see cref="Need.MultiKeyCommits"/>: the fences that the change must pass; null for none. A key without
    /// <see cref="Need.Conditions"/> has one at most. Other stores get a check of each fence's key in the commit.
    /// </summary>
    public Fence[]? Fences
    {
        get => Checks?.Fences;
        init => Checks = CommitChecks.Of(value, LastCheck);
    }

    /// <summary>
    /// For the key of a <see cref="Tombstone"/>: an entry that expires by this time counts as absent, because its logout came earlier. A
    /// store may ignore this, at the cost of a conflict. The same commit has a change of the tombstone's session or database.
    /// </summary>
    public long IgnoresUpToMs { get; init; }

    /// <summary>
    /// For a put on a store that cannot check a tombstone in the same commit. The store calls it with itself and the key, after it has
    /// chosen the write's timestamp or read the row's version. Any result but null ends the put, which then stores nothing.
    /// </summary>
    public Func<IEntryStore, SessionKey, CancellationToken, ValueTask<WriteResult?>>? LastCheck
    {
        get => Checks?.LastCheck;
        init => Checks = CommitChecks.Of(Fences, value);
    }

    private CommitChecks? Checks { get; init; }

    /// <summary>It is a class because few changes have these, and each change would carry their size.</summary>
    private sealed record CommitChecks(
        Fence[]? Fences,
        Func<IEntryStore, SessionKey, CancellationToken, ValueTask<WriteResult?>>? LastCheck
    )
    {
        public static CommitChecks? Of(
            Fence[]? fences,
            Func<IEntryStore, SessionKey, CancellationToken, ValueTask<WriteResult?>>? lastCheck
        ) => fences is null && lastCheck is null ? null : new(fences, lastCheck);
    }

    /// <summary>The <see cref="Entry.TtlSeconds"/> after the change. A change that keeps the expiry keeps the TTL too.</summary>
    public int TtlSecondsAt(long nowMs) =>
        EndsAtMs == 0 ? 0
        : Slack == SlackState.Granted ? GrantedTtlSeconds
        : EndsAtMs == Basis.EndsAtMs ? Basis.TtlSeconds
        : (int)Math.Clamp((EndsAtMs - nowMs + 500) / 1000, 1, int.MaxValue);

    /// <summary>Each engine calls this before it takes the change. A break would lose data or skip a check, and nobody would notice.</summary>
    public void CheckInvariants()
    {
        Invariant.Check(Edited is null); // only the old store of a move edits in place, and an engine would store an empty value
        Invariant.Check(IgnoresUpToMs == 0 || Tombstone.IsKey(Key));
        Invariant.Check(!IsPrecaution || Kind == ChangeKind.Delete);
        Invariant.Check(!StoredName.IsOne(Key.Utf8.Span) || (Kind, Condition) == (ChangeKind.Delete, Condition.Always));
        Invariant.Check(!IsValueImmutable || Value.IsSingleSegment);
    }

    public ValueTask<WriteResult?> RunLastCheckAsync(IEntryStore store, CancellationToken cancellationToken) =>
        LastCheck?.Invoke(store, Key, cancellationToken) ?? default;

    /// <summary>Whether the condition holds for a live entry.</summary>
    public bool Accepts(long version, long endsAtMs) =>
        Condition switch
        {
            Condition.Absent => endsAtMs != 0 && endsAtMs <= IgnoresUpToMs,
            Condition.SameValue => version == Basis.Version,
            Condition.Unchanged => version == Basis.Version && endsAtMs == Basis.EndsAtMs,
            _ => true,
        };

    /// <summary>Whether the condition holds for a key without a live entry.</summary>
    public bool AcceptsAbsence => Condition is Condition.Always or Condition.Absent;

    /// <summary>What a commit returns for this condition.</summary>
    /// <param name="found">The live entry of the key; null for none.</param>
    public WriteResult Judge(Entry? found)
    {
        if (found is { } entry)
        {
            return Accepts(entry.Version, entry.EndsAtMs) ? WriteResult.Ok : WriteResult.Exists;
        }

        return AcceptsAbsence ? WriteResult.Ok : WriteResult.NotFound;
    }
}
