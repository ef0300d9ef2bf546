using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Move.Old;
using Holdfast.Pages.Repair;
using Holdfast.Storage;

namespace Holdfast.Move.Out;

/// <summary>Brings the present state of keys from the store to Redis. Each failure is a <see cref="StoreFailedException"/>.</summary>
internal sealed class Courier(
    IEntryStore store,
    OldStore redis,
    Ledger ledger,
    DepartureRecord record,
    Intake intake,
    RepairedCollections repaired
)
{
    public const int KeysPerScript = 250;
    public const int BytesPerScript = 4 * 1024 * 1024;

    private const int ReadsAtOnce = 16;

    /// <summary>A request asks the ledger before it sends a larger value once more.</summary>
    private const int LargeValueBytes = 64 * 1024;

    /// <summary>Some stores have TTLs of whole seconds, and the offset of the clocks is not exact.</summary>
    private const long ExpiryToleranceMs = 1_500;

    /// <summary>Before the switch. Returns how many of the keys are live, and how many another program has written to Redis.</summary>
    /// <param name="repeat">Gets each key that has changed meanwhile. This call may have overwritten the newer copy of another instance.</param>
    /// <param name="postpone">Gets the keys of paged collections, whose copies take long. Null to copy them too.</param>
    /// <param name="damaged">Gets each key that the store cannot read.</param>
    public async Task<(long Live, long Foreign)> MirrorAsync(
        IEnumerable<SessionKey> keys,
        Action<SessionKey> repeat,
        Action<SessionKey>? postpone = null,
        Action<SessionKey, WriteResult>? damaged = null
    )
    {
        var (live, foreign) = (0L, 0L);
        await foreach (var (database, stored) in ReadAsync(keys, damaged))
        {
            live += stored.Count(copy => copy.Kind == ChangeKind.Put);
            if (IsUnneeded(database, stored))
            {
                continue;
            }

            foreach (var root in stored.Where(IsRoot))
            {
                if (postpone is not null || !await TryMirrorPagedAsync(database, root, damaged))
                {
                    (postpone ?? repeat)(root.Key);
                }
            }

            stored.RemoveAll(IsRoot);
            var outdated = await FindOutdatedAsync(database, stored);
            if (outdated.Count == 0)
            {
                continue;
            }

            if (await ledger.WriteAsync(database, [.. outdated.Values], terms: null) is not { } met)
            {
                foreign += await TryOpenAsync(database, outdated.Keys, handsOver: false)
                    ? (await MirrorAsync(outdated.Keys, repeat, postpone)).Foreign
                    : 0;
                continue;
            }

            foreign += met;
            await foreach (var (_, now) in ReadAsync(outdated.Keys))
            {
                now.FindAll(copy => !IsSame(copy, outdated[copy.Key])).ForEach(copy => repeat(copy.Key));
            }
        }

        return (live, foreign);
    }

    /// <summary>After the switch. Lets Redis alone decide about these keys. Returns those that the store still has.</summary>
    /// <param name="damaged">Gets each key that the store cannot read. The copy in Redis is deleted, because an outdated copy could undo a logout.</param>
    /// <param name="isForWrite">See <see cref="HandOver.IsForWrite"/>.</param>
    public async Task<List<SessionKey>> HandOverAsync(
        IEnumerable<SessionKey> keys,
        Action<SessionKey, WriteResult>? damaged = null,
        bool isForWrite = false
    )
    {
        Invariant.Check(record.Current.Phase > DeparturePhase.Armed);
        List<SessionKey> held = [];
        List<(SessionKey Key, WriteResult Damage)> unreadable = [];
        await foreach (var (database, stored) in ReadAsync(keys, NoteDamage))
        {
            var live = stored.Where(copy => copy.Kind == ChangeKind.Put).Select(put => put.Key).ToList();
            held.AddRange(live);
            if (IsUnneeded(database, stored))
            {
                continue;
            }

            var isLarge = stored.ToLookup(copy => IsRoot(copy) || copy.Value.Length > LargeValueBytes);
            if (
                isLarge.Contains(false)
                && !await TryHandOverSmallAsync(database, [.. isLarge[false]], isForWrite)
                && await TryOpenAsync(database, live, handsOver: true)
            )
            {
                await HandOverAsync(live, isForWrite: isForWrite);
            }

            foreach (var large in isLarge[true])
            {
                await HandOverLargeAsync(database, large, isForWrite, NoteDamage);
            }
        }

        foreach (var (key, damage) in unreadable)
        {
            await (
                record.Current.HasDroppedDamage
                    ? Task.CompletedTask
                    : record.UpdateAsync(state => state with { HasDroppedDamage = true })
            );
            await ledger.WriteAsync(Databases.DatabaseOf(key.Utf8.Span)!.Value, [new(ChangeKind.Delete, key)], new HandOver());
            damaged?.Invoke(key, damage);
        }

        return held;

        void NoteDamage(SessionKey key, WriteResult damage) => unreadable.Add((key, damage));
    }

    /// <summary>Returns a put for each live key and a delete for each missing one, in parts that fit one script.</summary>
    /// <remarks>The put of a paged collection has only its root.</remarks>
    public async IAsyncEnumerable<(int Database, List<Change> Copies)> ReadAsync(
        IEnumerable<SessionKey> keys,
        Action<SessionKey, WriteResult>? damaged = null
    )
    {
        foreach (var database in keys.Distinct().GroupBy(key => Databases.DatabaseOf(key.Utf8.Span)!.Value))
        {
            List<Change> copies = [];
            foreach (var some in database.Chunk(ReadsAtOnce))
            {
                if (copies.Count >= KeysPerScript || copies.Sum(copy => copy.Value.Length) >= BytesPerScript)
                {
                    yield return (database.Key, copies);
                    copies = [];
                }

                foreach (var (copy, result) in await Task.WhenAll(some.Select(ReadAsync)))
                {
                    if (result.IsDamaged)
                    {
                        damaged?.Invoke(copy.Key, result);
                        continue;
                    }

                    result.ThrowIfFailed();
                    copies.Add(copy);
                }
            }

            yield return (database.Key, copies);
        }
    }

    /// <summary>Whether one of the keys is live in the store.</summary>
    public ValueTask<bool> HasAnyAsync(IEnumerable<SessionKey> keys) =>
        ReadAsync(keys).AnyAsync(part => part.Copies.Exists(copy => copy.Kind == ChangeKind.Put));

    public async Task OpenLedgerAsync(int database, bool handsOver)
    {
        if (await ledger.OpenAsync(database, mustBeEmpty: !handsOver))
        {
            await record.UpdateAsync(state => state with { HasUncheckedKeys = true });
        }
    }

    private static Change PutOf(SessionKey key, EntryKind kind, ReadOnlyMemory<byte> value, long endsAtMs) =>
        new(ChangeKind.Put, key)
        {
            EntryKind = kind,
            Value = new ReadOnlySequence<byte>(value),
            EndsAtMs = endsAtMs,
        };

    private static bool IsSame(Change one, Change other) =>
        (one.Kind, one.EntryKind) == (other.Kind, other.EntryKind)
        && Math.Abs(one.EndsAtMs - other.EndsAtMs) <= ExpiryToleranceMs
        && one.Value.FirstSpan.SequenceEqual(other.Value.FirstSpan);

    /// <summary>Returns false without a ledger.</summary>
    private async Task<bool> TryHandOverSmallAsync(int database, List<Change> copies, bool isForWrite)
    {
        var terms = HandOver.In(record.Current, isForWrite);
        var lacking = await ledger.WriteAsync(database, copies, terms);
        if (lacking > 0 && await ReadTermsAsync(isForWrite) is var latest && latest != terms)
        {
            lacking = await ledger.WriteAsync(database, copies, latest);
        }

        return lacking is not null;
    }

    /// <summary>The state learns of an eviction a second late, and until then a request would miss its session.</summary>
    private async Task<HandOver> ReadTermsAsync(bool isForWrite)
    {
        var known = record.Current.Evictions;
        var latest = Evictions.Observe(known, await redis.ReadInfoAsync("default"), hasSwitched: true);
        return HandOver.In(record.Current with { Evictions = latest }, isForWrite);
    }

    /// <summary>
    /// Once web servers may use Redis, a new ledger could undo their logouts. This process may have stood still until then, so it reads
    /// the phase before and after. The keys are read again too, so that a value from before a flush cannot reopen the ledger.
    /// </summary>
    private async Task<bool> TryOpenAsync(int database, IEnumerable<SessionKey> keys, bool handsOver)
    {
        var lastPhase = handsOver ? DeparturePhase.HandingOver : DeparturePhase.Armed;
        if (record.Current.Phase > lastPhase || !await HasAnyAsync(keys) || (await record.ReadAsync()).Phase > lastPhase)
        {
            return false;
        }

        await OpenLedgerAsync(database, handsOver);
        return (await record.ReadAsync()).Phase <= lastPhase;
    }

    /// <summary>Redis may lack a database whose keys have all ended.</summary>
    private bool IsUnneeded(int database, List<Change> stored)
    {
        if (database < redis.DatabaseCount)
        {
            return false;
        }

        return stored.TrueForAll(copy => copy.Kind != ChangeKind.Put)
            ? true
            : throw new StoreFailedException($"{redis.Name} {Ledger.Lacks(database)}");
    }

    private async Task<Dictionary<SessionKey, Change>> FindOutdatedAsync(int database, List<Change> stored)
    {
        var all = stored.ToDictionary(copy => copy.Key);
        var outdated = stored.Where(copy => copy.Kind == ChangeKind.Put).ToDictionary(copy => copy.Key);
        await foreach (
            var entries in redis.ReadAllAsync(
                database,
                stored.ConvertAll(copy => Databases.NameOf(copy.Key).ToArray()),
                needsFence: false,
                intake.WholeIfPossible
            )
        )
        {
            foreach (var (name, entry) in entries)
            {
                var key = Databases.KeyOf(database, name);
                if (entry.Content is { } content && IsSame(all[key], PutOf(key, content.Kind, content.Bytes, entry.EndsAtMs)))
                {
                    outdated.Remove(key);
                }
                else
                {
                    outdated[key] = all[key];
                }
            }
        }

        return outdated;
    }

    private async Task<(Change Copy, WriteResult Result)> ReadAsync(SessionKey key)
    {
        var read = await store.ReadAsync(key, CancellationToken.None);
        using var value = read.Entry?.Value;
        return (
            read.Entry is { } entry
                ? PutOf(key, entry.Kind, value!.ToMemory().ToArray(), entry.EndsAtMs) with
                {
                    Basis = entry.Kind.IsPaged() ? entry with { Value = null! } : default,
                }
                : new(ChangeKind.Delete, key),
            // A damaged key is left behind. One whose secret is missing can come back, so it holds the move up.
            read.Reason == ValueSecrets.Locked
                ? read.Result with
                {
                    IsDamaged = false,
                }
                : read.Result
        );
    }

    // Paged collections. Their mirror is loose. The store no longer changes after the switch, so the hand-over is exact.

    private static readonly TimeSpan s_busyPause = TimeSpan.FromMilliseconds(50);

    private static bool IsRoot(Change copy) => copy.EntryKind.IsPaged();

    /// <summary>Returns false if the key must be mirrored again.</summary>
    private async Task<bool> TryMirrorPagedAsync(int database, Change root, Action<SessionKey, WriteResult>? damaged)
    {
        try
        {
            return await CopyPagedAsync(root, terms: null) switch
            {
                DraftState.Closed => !await TryOpenAsync(database, [root.Key], handsOver: false),
                DraftState.Done => IsSame((await ReadAsync(root.Key)).Copy, root),
                DraftState.Open or DraftState.Busy => false,
            };
        }
        catch (StoreFailedException failure) when (failure.IsDamaged)
        {
            damaged?.Invoke(root.Key, failure.Result);
            return true;
        }
    }

    private async Task HandOverLargeAsync(int database, Change copy, bool isForWrite, Action<SessionKey, WriteResult> damaged)
    {
        var key = copy.Key;
        try
        {
            Change[] check = [new(ChangeKind.Check, key)];
            if (await ledger.WriteAsync(database, check, HandOver.In(record.Current, isForWrite)) == 0)
            {
                return;
            }

            await (
                IsRoot(copy)
                    ? redis.Copies.RunAsync(key, own => HandOverAloneAsync(database, own))
                    : HandOverAloneAsync(database, key)
            );

            // Readers and writers share a copy, so each writer notes its write afterwards.
            await ledger.WriteAsync(database, check, new HandOver(IsForWrite: isForWrite));
        }
        catch (StoreFailedException failure) when (failure.IsDamaged)
        {
            damaged(key, failure.Result);
        }
    }

    private async Task HandOverAloneAsync(int database, SessionKey key)
    {
        while (true)
        {
            var (copy, result) = await ReadAsync(key);
            result.ThrowIfFailed();
            var terms = await ReadTermsAsync(isForWrite: false);
            var state =
                IsRoot(copy) ? await CopyPagedAsync(copy, terms)
                : await ledger.WriteAsync(database, [copy], terms) is null ? DraftState.Closed
                : DraftState.Done;
            if (state == DraftState.Done || (state == DraftState.Closed && !await TryOpenAsync(database, [key], handsOver: true)))
            {
                return;
            }

            await Task.Delay(s_busyPause, redis.Time);
        }
    }

    /// <summary>Returns <see cref="DraftState.Open"/> if the collection has changed too much.</summary>
    private async Task<DraftState> CopyPagedAsync(Change root, HandOver? terms)
    {
        var handsOver = terms is not null;
        await CheckIfRepairedAsync(root);
        Draft draft = new(redis, ledger, root.Key, terms);
        CollectionReader reader = new(store, root.Key, intake.Pages!) { IsFrozen = handsOver };
        await draft.BeginAsync(root.Basis, reader.CountOf(root.EntryKind, root.Value.First));
        if (draft.State != DraftState.Open)
        {
            return draft.State;
        }

        try
        {
            var items = 0;
            await foreach (var part in reader.ReadAsync().ReadAheadAsync().TakeWhile(_ => draft.State == DraftState.Open))
            {
                redis.Copies.NoteCollection(items += part.Count);
                await draft.AddAsync(part);
            }

            if (draft.State == DraftState.Open && reader.IsComplete && (reader.IsExact || !handsOver))
            {
                // Parts of several versions must not pass for the first one, which a failover could bring back.
                await draft.PublishAsync(reader.IsExact ? reader.Root : reader.Root with { Version = 0 });
            }

            return draft.State;
        }
        finally
        {
            await (draft.State == DraftState.Open ? draft.DiscardAsync() : Task.CompletedTask);
        }
    }

    /// <summary>The copy can be the first use of a collection that has lost pages in a repair.</summary>
    private async Task CheckIfRepairedAsync(Change root)
    {
        var collection = BinaryPrimitives.ReadInt64LittleEndian(root.Value.FirstSpan);
        if (repaired.NeedsCheck(collection))
        {
            await repaired.CheckAsync(root.Key, collection, intake.Pages!);
        }
    }
}
