using Holdfast.Observing;
using Holdfast.Records;
using Holdfast.Storage;
using Holdfast.Transactions.Logouts;

namespace Holdfast.Users;

/// <summary>
/// Reads records of the index, edits them in memory, and lists the changes for one commit. Each change demands that its record is still as
/// it was read. Use it from one thread at a time.
/// </summary>
/// <remarks>Each read throws a <see cref="StoreFailedException"/> if the storage fails.</remarks>
/// <param name="read">Reads one entry for the caller's request.</param>
public sealed class IndexEdit(UserIndex index, Func<SessionKey, ValueTask<EntryResult>> read, CancellationToken cancellationToken)
{
    /// <summary>Of a damaged record, nobody knows how long its sessions live.</summary>
    private const long AfterDamageMs = 30 * TimeSpan.MillisecondsPerDay;

    /// <summary>A store without snapshots needs a round trip for each session, so it gets this many at a time.</summary>
    private const int ReadsAtOnce = 16;

    private Dictionary<SessionKey, Edited<UserRecord>> _users = [];
    private List<EndedSession> _ended = [];
    private Edited<IndexHead>? _head;

    /// <summary>Call <see cref="ReadHeadAsync"/> first.</summary>
    public IndexHead Head
    {
        get => _head!.Now;
        set => _head = _head! with { Now = value };
    }

    /// <summary>The keys of the users' records that were read.</summary>
    public IEnumerable<SessionKey> Keys => _users.Keys;

    public bool HasChanges => _head is { IsChanged: true } || _users.Values.Any(user => user.IsChanged) || _ended.Count > 0;

    private IEntryStore Store => index.Store;

    /// <summary>Call <see cref="ReadAsync"/> first.</summary>
    public UserRecord this[UInt128 owner]
    {
        get => _users[UserRecord.KeyOf(owner)].Now;
        set
        {
            var key = UserRecord.KeyOf(owner);
            _users[key] = _users[key] with { Now = value };
        }
    }

    /// <summary>Returns an edit that goes on from here, and leaves this one as it is.</summary>
    public IndexEdit Fork() =>
        new(index, read, cancellationToken)
        {
            _users = new(_users),
            _ended = [.. _ended],
            _head = _head,
        };

    /// <summary>Returns a new head if the storage has none. Its epoch makes all sessions enter again.</summary>
    public async ValueTask<IndexHead> ReadHeadAsync()
    {
        if (_head is null)
        {
            var (stored, isDamaged) = await ReadRecordAsync(IndexHead.Key);
            var head = index.Head = stored.Bytes is null ? null : IndexHead.Decode(stored.Bytes) ?? throw LaterVersion();
            _head = new(stored, isDamaged, head, head ?? IndexHead.CreateNew(index.Attributes));
        }

        return _head.Now;
    }

    public async ValueTask<UserRecord> ReadAsync(UInt128 owner)
    {
        var key = UserRecord.KeyOf(owner);
        if (!_users.TryGetValue(key, out var user))
        {
            var (stored, isDamaged) = await ReadRecordAsync(key);
            var record =
                isDamaged ? UserRecord.Empty with { OverflowUntilMs = Store.NowMs + AfterDamageMs }
                : stored.Bytes is null ? UserRecord.Empty
                : UserRecord.Decode(stored.Bytes) ?? throw LaterVersion();
            _users.Add(key, user = new(stored, isDamaged, record, record));
        }

        return user.Now;
    }

    /// <summary>Returns one session for each row of a user's record.</summary>
    public async ValueTask<IReadOnlyList<UserSession>> LookAsync(UInt128 owner, int database)
    {
        var rows = (await ReadAsync(owner)).Rows;
        var lastRows = Enumerable.Reverse(rows).DistinctBy(row => Convert.ToHexString(row.Digest)).ToList();
        Dictionary<IndexedSession, UserSession> found = new(ReferenceEqualityComparer.Instance);
        foreach (var some in lastRows.Chunk(index.HasStamps ? UserRecord.MaxRows : ReadsAtOnce))
        {
            var keys = Array.ConvertAll(some, row => index.AddressOf(database, row.Name));
            var reads = await ReadSessionsAsync(keys);
            for (var place = 0; place < reads.Length; place++)
            {
                using var value = reads[place].Entry?.Value;
                found[some[place]] = Judge(some[place], owner, keys[place], reads[place].Entry, reads[place].Expired);
            }
        }

        return
        [
            .. rows.Select(row => found.GetValueOrDefault(row) ?? UserSession.Replaced(row, hasOtherUser: false, Store.NowMs)),
        ];
    }

    /// <summary>Whether the edit has ended a session.</summary>
    public bool HasEnded(IndexedSession row) => _ended.Exists(ended => ended.Session.Row.IsOf(row.Digest));

    /// <summary>Deletes sessions, and leaves their final tombstones. A missing one gets both too, so that no late save brings it back.</summary>
    /// <param name="origin">From <see cref="Origins"/>; null to leave no record in the history of keys.</param>
    /// <returns>The number of live sessions among them.</returns>
    public int End(UInt128 owner, int database, IEnumerable<UserSession> sessions, EndCause cause, string? origin)
    {
        var (nowMs, count) = (Store.NowMs, 0);
        foreach (var session in sessions.Where(one => !HasEnded(one.Row)))
        {
            var mayComeBack =
                session is { IsMissing: true, Row.End.IsForced: false }
                && session.Row.CoveredUntilMs + Tombstone.LongestFinalMs > nowMs;
            if (session.IsLive || mayComeBack)
            {
                _ended.Add(new(session, index.AddressOf(database, session.Row.Name), session.IsLive ? origin : null));
                this[owner] = this[owner]
                    .Change(session.Row.Digest, _ => session.Row with { End = session.Row.End ?? new(cause, nowMs) });
                count += session.IsLive ? 1 : 0;
            }
        }

        return count;
    }

    /// <summary>The changes of the head and of the users' records. A record that was only read gets a check.</summary>
    public IEnumerable<Change> ListRecordChanges()
    {
        if (_head is { IsChanged: true })
        {
            yield return _head.IfUnchanged(OwnRecord.Put(IndexHead.Key, _head.Now.Encode(), endsAtMs: 0));
        }

        foreach (var user in _users.Values)
        {
            yield return user.IfUnchanged(
                !user.IsChanged ? new(ChangeKind.Check, user.Stored.Key)
                : user.Now is { Rows: [], OverflowUntilMs: 0 } ? new(ChangeKind.Delete, user.Stored.Key)
                : OwnRecord.Put(user.Stored.Key, user.Now.Encode(), user.Now.ExpiresAtMs)
            );
        }
    }

    /// <summary>The tombstones of the ended sessions. Each tombstone lasts at least a minute, even if final logouts are off.</summary>
    public List<Change> ListTombstones()
    {
        var nowMs = Store.NowMs;
        var untilMs = nowMs + Math.Max((long)index.Tombstones.Final.Ttl.TotalMilliseconds, Tombstone.OperatorLeadMs);
        return _ended.ConvertAll(ended =>
            Tombstones.FinalPutOf(Tombstones.FinalKeyOf(ended.Session.Row.Digest), new(TombstoneKind.Final, nowMs), untilMs)
        );
    }

    /// <summary>The records that tell the alarm and <c>holdfast sessions why</c> that these sessions were not lost.</summary>
    public List<Change> ListHistory() =>
        _ended
            .FindAll(ended => ended.Origin is not null)
            .ConvertAll(ended =>
                index.History.PutOf(ended.Address, new(RecordKind.Deleted, Store.NowMs) { By = ended.Origin!, Keys = 1 })
            );

    public List<Change> ListDeletes() =>
        _ended.ConvertAll(ended => new Change(ChangeKind.Delete, ended.Address)
        {
            LeadSeconds = ended.Session.NeedsLaterDelete ? (ushort)index.Tombstones.Final.Ttl.TotalSeconds : default,
        });

    private static StoreFailedException LaterVersion() =>
        StoreFailedException.Of(
            WriteResult.Permanent("the index of users has the format of a later version: upgrade this instance")
        );

    private UserSession Judge(IndexedSession row, UInt128 owner, SessionKey address, Entry? found, ExpiredEntry? expired)
    {
        if (found is not { } entry)
        {
            return UserSession.Missing(row, expired, Store.NowMs);
        }

        var owners = index.OwnersOf(address, entry);
        if (!owners.Contains(owner))
        {
            return UserSession.Replaced(row, hasOtherUser: owners.Length > 0, Store.NowMs);
        }

        var needsLaterDelete =
            !index.HasStamps
            && index.Tombstones.Final.ProtectionOf(address, index.Recognize(address, entry)!.Value) == Protection.LaterDelete;
        return UserSession.Live(row, entry, Store.NowMs, needsLaterDelete);
    }

    private async Task<EntryResult[]> ReadSessionsAsync(SessionKey[] keys)
    {
        if (index.HasStamps)
        {
            var snapshot = await Store.ReadManyAsync(keys, static (_, _) => false, cancellationToken);
            snapshot.Result.ThrowIfFailed();
            var results = new EntryResult[keys.Length];
            for (var place = 0; place < keys.Length; place++)
            {
                results[place] = new(StoreStatus.Ok, snapshot.Entries[place]) { Expired = snapshot.Expired?[place] };
            }

            return results;
        }

        var reads = await Task.WhenAll(Array.ConvertAll(keys, key => read(key).AsTask()));
        if (Array.FindIndex(reads, one => one.Status is not (StoreStatus.Ok or StoreStatus.NotFound)) is >= 0 and var failed)
        {
            Array.ForEach(reads, one => one.Entry?.Value.Dispose());
            throw StoreFailedException.Of(reads[failed].Result);
        }

        return reads;
    }

    /// <summary>A damaged record counts as missing, because it must not keep its user from logging in.</summary>
    private async ValueTask<ReadRecord> ReadRecordAsync(SessionKey key)
    {
        var found = await read(key);
        if (!found.IsDamaged)
        {
            found.Result.ThrowIfFailed();
        }

        return new(OwnRecord.Take(key, found.Entry), found.IsDamaged);
    }

    /// <param name="Before">Null for a missing head.</param>
    private sealed record Edited<T>(OwnRecord Stored, bool IsDamaged, T? Before, T Now)
        where T : class
    {
        public bool IsChanged => !ReferenceEquals(Before, Now);

        public Change IfUnchanged(Change change) => IsDamaged ? change : Stored.IfUnchanged(change);
    }

    private sealed record ReadRecord(OwnRecord Record, bool IsDamaged);

    private sealed record EndedSession(UserSession Session, SessionKey Address, string? Origin);
}
