using System.Buffers;
using System.Runtime.InteropServices;
using Holdfast.Engines.Embedded.Journaling;
using Holdfast.Engines.Embedded.Renewals;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage;
using Holdfast.Storage.Sealing;

namespace Holdfast.Engines.Embedded.Commit;

/// <summary>
/// The writes of one commit. A condition is about what this batch leaves under its key, or else about the database. Only the commit thread
/// uses this class, so nothing changes the database between the decision and the commit.
/// </summary>
/// <param name="seal">Null to store no ids.</param>
internal sealed class CommitBatch(
    CurrentDatabase databases, RecentWrites recent, ValueCache cache, RenewalTable renewals, IdSeal? seal)
{
    private const int LargeCollectionBytes = 16 * 1024;

    /// <summary>Each key that this batch has read or changed.</summary>
    private readonly Dictionary<SessionKey, Known> _entries = [];
    private readonly List<SessionKey> _changed = [];

    /// <summary>The written values that go into the cache.</summary>
    private readonly List<(SessionKey Key, long WriteId, byte[] Value)> _toCache = [];
    private readonly HashSet<KeyRange> _flushed = [];
    private readonly HashSet<Renewal> _frozen = [];
    private readonly List<Renewal> _replaced = [];

    /// <summary>The entries that this batch has deleted by their <see cref="StoredName"/>, as they were before the batch.</summary>
    private readonly Dictionary<SessionKey, Known> _deletedByName = [];

    /// <summary>The keys of clients in <see cref="_entries"/> by their stored names. The batch fills this map only when a request deletes by a stored name.</summary>
    private readonly Dictionary<SessionKey, byte[]> _keysByName = [];
    private readonly HashSet<SessionKey> _keysWithName = [];

    /// <summary>The cache knows entries by their names, so it is emptied if one without a name gets an expiry.</summary>
    private bool _addsExpiry;

    /// <summary>The records of the requests that only take or release locks of sessions.</summary>
    private int _lockRecords;

    public required KnownAbsences Absences { private get; init; }

    public required SessionLocks Locks { private get; init; }

    public required ValueSecrets Secrets { private get; init; }

    /// <summary>The batch for the journal, in the memory of its active generation.</summary>
    public List<JournalRecord> Records { get; } = [];

    /// <summary>False if all records are those of <see cref="SessionLocks"/>.</summary>
    public bool NeedsSync => Records.Count > _lockRecords;

    public bool HasFlush => _flushed.Count > 0;

    /// <summary>The size of the values so far.</summary>
    public long Bytes { get; private set; }

    /// <summary>Adds all changes of a request, or none. Returns the request's result if the commit succeeds.</summary>
    /// <param name="request">Its keys and values must not change before <see cref="Finish"/>.</param>
    public WriteResult Add(WriteRequest request, long nowMs, DiskSpaceMonitor space)
    {
        try
        {
            if (FindObstacle(request, nowMs, space) is { } obstacle)
            {
                return obstacle;
            }
        }
        catch (RocksDbException error)
        {
            return error.ToResult();
        }

        bool onlyLocks = Locks.NeedsNoSync(request.Changes, nowMs);
        if (onlyLocks && Locks.RenewHorizon(request.Changes, nowMs) is { } horizon)
        {
            Put(horizon.Key, HeaderOf(horizon, EntryKind.Bytes, horizon.EndsAtMs, needsSecret: false, nowMs), horizon.Value);
        }

        int recordsBefore = Records.Count;
        bool staysInMemory = OnlyRenewsInMemory(request.Changes, nowMs), knowsNames = false;
        foreach (ref readonly Change change in request.Changes)
        {
            switch (change.Kind)
            {
                case ChangeKind.Renew when staysInMemory:
                    _entries[change.Key].State.Renewal!.Apply(change);
                    break;
                case ChangeKind.Put when change.Leeway == Leeway.InAllWrites || request.OnlyRenews:
                    PutWithSlack(change, change.EntryKind, change.Value, earlier: null, change.IsValueImmutable, nowMs);
                    break;
                case ChangeKind.Put:
                    Absences.NotePut(change, nowMs);
                    PutAndCache(change.Key, HeaderOf(change, change.EntryKind, change.EndsAtMs, change.NeedsSecret, nowMs), change.Value, change.IsValueImmutable);
                    break;
                case ChangeKind.Renew when _entries[change.Key] is var (earlier, value, isWritten, _, _):
                    PutWithSlack(change, earlier.Kind, value!.Value, earlier, isImmutable: !isWritten, nowMs);
                    break;
                case ChangeKind.Delete when StoredName.IsOne(change.Key.Utf8.Span):
                    if (!knowsNames)
                    {
                        LearnNames(request);
                        knowsNames = true;
                    }

                    DeleteByName(change.Key);
                    break;
                case ChangeKind.Delete when !IsNowhere(change):
                    Delete(change.Key);
                    break;
                case ChangeKind.Flush:
                    Flush(new KeyRange(Databases.DatabaseOf(change.Key.Utf8.Span)));
                    break;
            }
        }

        _lockRecords += onlyLocks ? Records.Count - recordsBefore : 0;
        return WriteResult.Ok;
    }

    /// <summary>Call this before the last sync of a clean stop, which puts all locks on the disk.</summary>
    public void DropLockHorizon()
    {
        if (Locks.HasOwnHorizon)
        {
            Delete(RecordFamilies.LockHorizon.Key);
        }
    }

    /// <summary>Writes the exact end of a renewal to the disk, so that its memory is free after the commit.</summary>
    public void Settle(Renewal renewal, long nowMs)
    {
        try
        {
            if (renewal.StoredEndMs > nowMs && Find(renewal.Key, needsValue: true) is { } found && found.State.Renewal == renewal)
            {
                EntryHeader old = found.State.Header;
                EntryHeader header = EntryHeader.For(renewal.Key, old.Kind, renewal.EndsAtMs, seal).WithSecret(old.SecretMark).WithOwners(old.Owners);
                Put(renewal.Key, header with { TtlSeconds = old.TtlSeconds, Slack = renewal.Slack, IsSession = old.IsSession }, found.Value!.Value);
            }
        }
        catch (RocksDbException)
        {
            // The entry keeps the later end, as after a crash. A read reports the damage.
        }

        renewal.SetFrozen(true);
        _replaced.Add(renewal);
    }

    /// <summary>Call this after all changes of the batch, because conditions do not see rewrites.</summary>
    public WriteResult AddLast(List<EntryRewrite> rewrites)
    {
        try
        {
            using RocksDatabase database = databases.TryAcquire() ?? throw new RocksDbException(CurrentDatabase.Reopening);
            foreach (EntryRewrite rewrite in EntryRewrite.FindValid(rewrites, Records, recent, database))
            {
                rewrite.IsApplied = true;
                if (rewrite.After is [])
                {
                    Records.Add(JournalRecord.Create(recent.Active, JournalRecordKind.Delete, rewrite.StoredKey));
                    continue;
                }

                Records.Add(JournalRecord.Create(recent.Active, JournalRecordKind.Put, rewrite.StoredKey, rewrite.After.Length));
                rewrite.After.CopyTo(Records[^1].Payload);
                _addsExpiry |= AddedExpiry.IsIn(rewrite.After);
            }

            return WriteResult.Ok;
        }
        catch (RocksDbException error)
        {
            return error.ToResult();
        }
    }

    /// <summary>Ends the batch, before any of its requests is answered.</summary>
    /// <param name="isWritten">True if the journal has its records. Readers see them from now on.</param>
    public void Finish(bool isWritten)
    {
        if (isWritten)
        {
            Publish();
        }
        else
        {
            Absences.ForgetFences();
            Locks.ForgetHorizon();
        }

        _frozen.ExceptWith(_replaced);
        foreach (Renewal renewal in _frozen)
        {
            renewal.SetFrozen(false);
        }

        Records.Clear();
        _toCache.Clear();
        _entries.Clear();
        _changed.Clear();
        _flushed.Clear();
        _deletedByName.Clear();
        _keysByName.Clear();
        _keysWithName.Clear();
        _frozen.Clear();
        _replaced.Clear();
        _addsExpiry = false;
        _lockRecords = 0;
        Bytes = 0;
    }

    private void Publish()
    {
        Known[] deletedByName = _deletedByName.Count > 0 ? [.. _deletedByName.Values] : [];
        if (HasFlush || _addsExpiry || Array.Exists(deletedByName, old => old.State != EntryState.Absent && old.State.Header.Owners is null))
        {
            cache.BeginFlush();
        }
        else if (_deletedByName.Count > 0)
        {
            cache.BeginDeletes(Array.ConvertAll(deletedByName, old => old.State.WriteId));
        }

        foreach (SessionKey key in _changed)
        {
            cache.ShardOf(key).BeginWrite(key);
        }

        recent.Active.Publish(Records);
        _replaced.ForEach(renewals.Remove);
        cache.EndWrites();
        foreach ((SessionKey key, long writeId, byte[] value) in _toCache)
        {
            if (_entries.GetValueOrDefault(key).State is var last && last.WriteId == writeId)
            {
                cache.ShardOf(key).Add(new CacheEntry(new SessionKey(key.Utf8.ToArray()), value, last));
            }
        }
    }

    /// <summary>
    /// Each change of a collection reads it first. So a collection that is in the cache stays there. A large one and the root of a paged
    /// one always go there, because many sessions share them.
    /// </summary>
    private EntryState PutAndCache(SessionKey key, EntryHeader header, in ReadOnlySequence<byte> value, bool isImmutable)
    {
        EntryKind kind = header.Kind;
        bool isWanted = kind != EntryKind.Bytes && (kind.IsPaged() || value.Length >= LargeCollectionBytes || _entries.GetValueOrDefault(key).IsCached);
        EntryState written = Put(key, header, value);
        if (isWanted && value.Length < cache.EntryMaxBytes)
        {
            _toCache.Add((key, written.WriteId, isImmutable && WholeArrayOf(value) is { } array ? array : value.ToArray()));
        }

        return written;

        static byte[]? WholeArrayOf(in ReadOnlySequence<byte> value) =>
            SequenceMarshal.TryGetArray(value, out ArraySegment<byte> part) && part.Count == part.Array!.Length ? part.Array : null;
    }

    /// <summary>The result of a request that must change nothing, or null. All reads of the request happen here.</summary>
    private WriteResult? FindObstacle(WriteRequest request, long nowMs, DiskSpaceMonitor space)
    {
        foreach (ref readonly Change change in request.Changes)
        {
            if (StoredName.IsOne(change.Key.Utf8.Span))
            {
                Find(change.Key, needsValue: false);
            }

            if (Absences.Satisfy(change, nowMs))
            {
                continue;
            }

            EntryState found = Find(change.Key, needsValue: change.Kind == ChangeKind.Renew).State;
            if (found.IsLive(nowMs) ? !change.Accepts(found.Version, found.EndsAtMs) : !change.AcceptsAbsence)
            {
                return found.IsLive(nowMs) ? WriteResult.Exists : WriteResult.NotFound;
            }

            if (found == EntryState.Absent)
            {
                Absences.NoteAbsent(change);
            }
        }

        return space.IsShort && request.WritesValue && (space.RefusesValues || !TryTakeRoom(request, nowMs, space))
            ? WriteResult.OutOfSpace(space.IsAtBound ? StoreBound.Reached : "free space is below storage.embedded.min_free_bytes")
            : null;
    }

    private bool TryTakeRoom(WriteRequest request, long nowMs, DiskSpaceMonitor space)
    {
        long growthOfUsers = 0;
        foreach (ref readonly Change change in request.Changes)
        {
            int? storedBytes = change.AddsData && Find(change.Key, needsValue: false) is var found && found.State.IsLive(nowMs) ? found.ValueBytes : null;
            if (change.AddsData && SpaceRule.FirstRefusal(change, storedBytes, nowMs) <= space.Shortage)
            {
                return false;
            }

            growthOfUsers += change.IsNeededByUser ? change.Value.Length - storedBytes ?? 0 : 0;
        }

        return request.Rewrites is null && space.TryGrowUsers(growthOfUsers);
    }

    /// <summary>Renewals come here with the checks of the reads between them. They still need no disk if the ends there are late enough.</summary>
    private bool OnlyRenewsInMemory(ReadOnlySpan<Change> changes, long nowMs)
    {
        foreach (ref readonly Change change in changes)
        {
            if (change.Kind != ChangeKind.Check && (change.Kind != ChangeKind.Renew || _entries[change.Key].State.Renewal?.Covers(change, nowMs) is not true))
            {
                return false;
            }
        }

        return true;
    }

    /// <exception cref="RocksDbException">The database cannot be read.</exception>
    private Known Find(SessionKey id, bool needsValue)
    {
        if (_entries.TryGetValue(id, out Known known) && (known.Value is not null || !needsValue))
        {
            return known;
        }

        int? database = Databases.DatabaseOf(id.Utf8.Span);
        if (_flushed.Contains(new KeyRange(database)) || (_deletedByName.Count > 0 && database is not null && _deletedByName.ContainsKey(StoredName.KeyOf(id))))
        {
            return new(EntryState.Absent, null);
        }

        known = cache.ShardOf(id).Find(id, out _) is { } cached
            ? new(cached.State with { Renewal = renewals.Find(cached.State.WriteId) }, new ReadOnlySequence<byte>(cached.Value), IsCached: true, ValueBytes: cached.Value.Length)
            : Read(id, needsValue);
        if (known.State.Renewal is { } renewal && _frozen.Add(renewal))
        {
            renewal.SetFrozen(true);
        }

        return _entries[id] = known;
    }

    private Known Read(SessionKey id, bool needsValue)
    {
        EntryKey key = new(id.Utf8.Span, stackalloc byte[EntryKey.DigestBytes], Secrets);
        using RocksDatabase database = databases.TryAcquire() ?? throw new RocksDbException(CurrentDatabase.Reopening);
        using PinnedEntry pinned = recent.Get(database, key);
        EntryState state = EntryState.Of(pinned.Bytes, renewals);
        return new(state, needsValue && !pinned.Bytes.IsEmpty ? new ReadOnlySequence<byte>(key.Decrypt(pinned.Bytes)) : null,
            ValueBytes: pinned.Bytes.IsEmpty ? 0 : EntryKey.ValueLength(pinned.Bytes));
    }

    private EntryHeader HeaderOf(in Change change, EntryKind kind, long endsAtMs, bool needsSecret, long nowMs, EntryState? earlier = null) =>
        EntryHeader.For(change.Key, kind, endsAtMs, seal).WithSecret(needsSecret ? Secrets.SealingMark : 0).WithOwners(change.Owners ?? earlier?.Header.Owners)
            with { TtlSeconds = change.TtlSecondsAt(nowMs), Slack = change.Slack, IsSession = change.IsSession };

    private EntryState Put(SessionKey id, EntryHeader header, in ReadOnlySequence<byte> value)
    {
        EntryKey key = new(id.Utf8.Span, stackalloc byte[EntryKey.DigestBytes], Secrets);
        JournalRecord record = JournalRecord.Create(recent.Active, JournalRecordKind.Put, key.Stored, EntryKey.EntryBytes(value.Length, header));
        key.Encrypt(header, value, record.Payload, seal);
        Records.Add(record);
        EntryState state = new(header, EntrySeal.WriteIdOf(record.Payload));
        Bytes += value.Length;
        Replace(id, state, value);
        return state;
    }

    /// <summary>Stores a later end, and keeps the exact one in memory. A renewal writes its value again, because the entry's tag covers its end.</summary>
    /// <param name="earlier">The entry that is renewed, whose version and need of a secret stay; null for a new value.</param>
    private void PutWithSlack(in Change change, EntryKind kind, in ReadOnlySequence<byte> value, EntryState? earlier, bool isImmutable, long nowMs)
    {
        (SessionKey id, long endsAtMs) = (change.Key, change.EndsAtMs);
        long storedEndMs = endsAtMs > nowMs && change.Leeway != Leeway.None ? RenewalSlack.TenthOfTtl.AddTo(endsAtMs, nowMs) : endsAtMs;
        Invariant.Check(storedEndMs >= endsAtMs); // a crash must not end a session early
        SlackState slackOnDisk = storedEndMs > endsAtMs ? SlackState.Granted : change.Slack;
        (bool needsSecret, bool isSession) = (change.NeedsSecret || earlier is { Header.SecretMark: not 0 }, change.IsSession || earlier is { Header.IsSession: true });
        EntryState state = PutAndCache(id, HeaderOf(change, kind, storedEndMs, needsSecret, nowMs, earlier) with { Slack = slackOnDisk, IsSession = isSession }, value, isImmutable);
        if (endsAtMs > nowMs)
        {
            Renewal renewal = new(new SessionKey(id.Utf8.ToArray()), state.WriteId, earlier?.Version ?? state.WriteId, storedEndMs, endsAtMs)
                { Slack = change.Slack, ChangesUntilMs = nowMs + (storedEndMs - endsAtMs) };
            renewal.SetFrozen(true); // readers may see it before the rest of this batch is decided
            _frozen.Add(renewal);
            renewals.Add(renewal);
            _entries[id] = _entries[id] with { State = state with { Renewal = renewal } };
        }
    }

    /// <summary>True if the check of its condition has found not even an expired entry. Its delete then needs no write.</summary>
    private bool IsNowhere(in Change delete) =>
        delete.Condition == Condition.Absent && _entries.TryGetValue(delete.Key, out Known found)
        && found.State == EntryState.Absent;

    private void Delete(SessionKey id)
    {
        EntryKey key = new(id.Utf8.Span, stackalloc byte[EntryKey.DigestBytes]);
        Records.Add(JournalRecord.Create(recent.Active, JournalRecordKind.Delete, key.Stored));
        Replace(id, EntryState.Absent, ReadOnlySequence<byte>.Empty);
    }

    /// <summary>Hashes each key that the batch or the request uses, once.</summary>
    private void LearnNames(WriteRequest request)
    {
        foreach (SessionKey key in _entries.Keys)
        {
            LearnName(key);
        }

        foreach (ref readonly Change change in request.Changes)
        {
            LearnName(change.Key);
        }
    }

    private void LearnName(SessionKey key)
    {
        if (Databases.DatabaseOf(key.Utf8.Span) is not null && !StoredName.IsOne(key.Utf8.Span) && _keysWithName.Add(key))
        {
            _keysByName[StoredName.KeyOf(key)] = key.Utf8.ToArray();
        }
    }

    /// <summary>The batch and the cache know entries by their ids. So they must also forget the entry under its id.</summary>
    private void DeleteByName(SessionKey name)
    {
        _deletedByName.TryAdd(name, _entries.TryGetValue(name, out Known old) ? old : new(EntryState.Absent, null));
        Delete(name);
        if (_keysByName.TryGetValue(name, out byte[]? id))
        {
            Replace(new SessionKey(id), EntryState.Absent, ReadOnlySequence<byte>.Empty);
        }
    }

    private void Flush(KeyRange range)
    {
        Records.Add(JournalRecord.CreateFlush(recent.Active, range));
        _flushed.Add(range);
        foreach (SessionKey key in _entries.Keys.Where(key => Databases.DatabaseOf(key.Utf8.Span) == range.Database).ToList())
        {
            _entries.Remove(key);
        }
    }

    private void Replace(SessionKey id, EntryState state, in ReadOnlySequence<byte> value)
    {
        ref Known known = ref CollectionsMarshal.GetValueRefOrAddDefault(_entries, id, out _);
        if (known.State.Renewal is { } renewal)
        {
            _replaced.Add(renewal);
        }

        _changed.Add(id);
        known = known with { State = state, Value = value, ValueBytes = (int)value.Length, IsWritten = true };
    }

    /// <param name="Value">It is there if it was written, cached, or read for a renewal.</param>
    /// <param name="IsWritten">True if this batch has changed the key. The value may then be a caller's memory.</param>
    /// <param name="IsCached">True if a condition of this batch has found the key in the cache.</param>
    private readonly record struct Known(EntryState State, ReadOnlySequence<byte>? Value, bool IsWritten = false, bool IsCached = false, int ValueBytes = 0);
}
