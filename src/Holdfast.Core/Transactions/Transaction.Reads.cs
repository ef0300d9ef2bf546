using System.Runtime.CompilerServices;
using Holdfast.Operations;
using Holdfast.Sessions;
using Holdfast.Threading;
using Holdfast.Values;

namespace Holdfast.Transactions;

/// <content>The reads of a transaction, and the conditions that they add to its commit.</content>
internal sealed partial class Transaction
{
    /// <summary>From this size on, the work on a value is long, and a copy for each waiting writer would use up the budget.</summary>
    private const int LargeValueBytes = 64 * 1024;

    /// <summary>Below this size, to search and copy a collection costs less than a change of threads.</summary>
    private const int LargeCollectionBytes = 1024 * 1024;

    private List<KeySlot>? _expected;

    /// <summary>Whether a second answer about a key has contradicted what a command has seen.</summary>
    private bool _isStale;
    private bool _hasReadToWrite;

    /// <summary>Counts the replicas that have all acknowledged writes. In an outage, the transaction waits as for a read.</summary>
    public ValueTask<ReplicaCount> CountReplicasAsync(IReplicas replicas) =>
        Calls.AskAsync(token => replicas.CountAsync(position: null, token), count => count.Result);

    /// <summary>True if the work may take long. It then leaves the thread of each answer, which serves other clients too.</summary>
    public bool IsLong { get; init; }

    /// <summary>True if the work finds or edits a few items of a collection, and unpacks none.</summary>
    public bool UsesFewItems { get; init; }

    /// <summary>True unless the work only reads. It then locks the key of a large value, so that other writers wait without a copy.</summary>
    public bool MayWrite { get; init; }

    /// <summary>The operation of the running command. As in Redis, one that writes or deletes has neither hits nor misses.</summary>
    public Operation Running { get; set; } = Operation.Write;

    /// <summary>Whether the commands have seen a copy of <see cref="IEntryStore.Recall"/>. No reply leaves before the store has confirmed it.</summary>
    public bool HasUncheckedReads { get; private set; }

    /// <summary>How many different moments the answers of the store may be from.</summary>
    public int Moments { get; set; }

    /// <summary>Null unless the attempt has opened an <see cref="ILazyEntry"/>.</summary>
    public ILazyReads? LazyReads { get; set; }

    private bool MayRecall => MayWrite && !runner.HadConflict;

    private bool LooksUp => (Running & (Operation.Write | Operation.Delete)) == 0;

    /// <summary>Returns null for a missing key. A key beyond the limit is missing too, because keys come from cookies.</summary>
    public ValueTask<EntryValue?> ReadAsync(SessionKey key) => FindAsync(key, Reads.Values, static slot => slot?.Value);

    /// <summary>Returns whether the key exists. The value stays out of memory, and a new value is no conflict.</summary>
    public ValueTask<bool> ExistsAsync(SessionKey key) => FindAsync(key, Reads.Metadata, static slot => slot is not null);

    /// <summary>The version and the expiry that the store has for a key; null for nothing.</summary>
    public async ValueTask<(long Version, long EndsAtMs)?> ReadStampAsync(SessionKey key) =>
        await FindAsync(key, Reads.Metadata, static slot => slot?.Basis) is { } basis
            ? (basis.Value is ILazyEntry lazy ? await lazy.ReadVersionAsync(this) : basis.Version, ExpiryOf(key))
            : null;

    /// <summary>The expiry of a key that was read; 0 for never, and for a missing key. From now on, a renewal by another client is a conflict.</summary>
    public long ExpiryOf(SessionKey key)
    {
        if (_slots.Find(key) is not { Exists: true } slot)
        {
            return 0;
        }

        slot.DependOn(Dependency.Expiry);
        return slot.ExpiresAtMs;
    }

    /// <summary>As <see cref="ExpiryOf"/>, for a reply. The client may write it back.</summary>
    public long ExpiryToReport(SessionKey key)
    {
        var expiresAtMs = ExpiryOf(key);
        return expiresAtMs != 0 && _slots.Find(key) is { SlackOrigin: { } origin } slot
            ? service.ReportedSlack.Report(origin with { EndsAtMs = expiresAtMs }, NowMs, isJustNamed: slot.HasNamedTtl)
            : expiresAtMs;
    }

    /// <summary>As <see cref="ExpiryOf"/>, for the put of an edit. An edit in place has no conflict with a renewal.</summary>
    public long ExpiryToKeep(SessionKey key) =>
        _slots.Find(key) is { IsInPlace: true } slot && !IsOver(slot.ExpiresAtMs) ? slot.ExpiresAtMs : ExpiryOf(key);

    public KeySlot? FindSlot(SessionKey key) => _slots.Find(key);

    public EntryValue Decode(SessionKey key, in Entry entry) =>
        !entry.Kind.IsPaged() ? EntryValue.Decode(entry.Kind, entry.Value.ToMemory(), this)
        : entry.Value is ILazyEntry lazy ? lazy.Open(this)
        : Pages.Open(key, entry);

    /// <summary>Removes the condition that a read of the key has added to the commit.</summary>
    public void ForgetRead(SessionKey key)
    {
        if (_slots.Find(key) is { } slot)
        {
            slot.Dependency = Dependency.None;
        }
    }

    /// <summary>Says that a command is going to read a key. The next call of the store reads all such keys, at one moment.</summary>
    public void Expect(SessionKey key, Reads reads)
    {
        // Any other store would read them one by one, and needs no read for some commands.
        if (reads == Reads.Nothing || IsTooLong(key) || !service.Store.Supports(Need.Snapshots))
        {
            return;
        }

        var slot = FindOrAddSlot(key);
        if (slot.Lacks(reads) && reads > slot.Expected)
        {
            if (slot.Expected == Reads.Nothing)
            {
                (_expected ??= []).Add(slot);
            }

            slot.Expected = reads;
        }
    }

    private bool IsFlushed(KeySlot slot) => _flushes is not null && IsFlushed(Databases.DatabaseOf(slot.Key.Utf8.Span)!.Value);

    /// <summary>Reads a key unless its slot has the answer.</summary>
    /// <param name="select">Gets null for a missing key. It saves the caller an async method, which costs CPU in each read that waits.</param>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<T> FindAsync<T>(SessionKey key, Reads reads, Func<KeySlot?, T> select)
    {
        _effect.Done |= Operation.Read;
        _hasReadToWrite |= !LooksUp;
        var slot = IsTooLong(key) ? null : SlotOf(key);
        if (slot is not null && !IsFlushed(slot))
        {
            if (_expected is [_, _, ..] && slot.Lacks(reads))
            {
                await ReadExpectedAsync();
            }

            if (MayRecall && reads == Reads.Values && slot.Lacks(reads) && service.Store.Recall(key) is { } copy)
            {
                HasUncheckedReads = true;
                TakeOne(slot, copy, keepsValue: true);
                slot.DependOn(Dependency.Expiry);
            }

            if (slot.Lacks(reads))
            {
                var reading = Calls.ReadAsync(key);
                var hasWaited = !reading.IsCompleted;
                var read = await reading;
                slot.Expired = read.Expired;
                var keptBytes = TakeOne(
                    slot,
                    Calls.EntryOf(read, key),
                    keepsValue: reads == Reads.Values || slot.Expected == Reads.Values
                );
                await YieldIfLongAsync(hasWaited, keptBytes);
            }

            slot.IsLookedUp |= LooksUp && slot.Change == ChangeKind.Check;
            slot.DependOn(reads == Reads.Values ? Dependency.Value : Dependency.Existence);
        }

        if (slot is not { Exists: true })
        {
            _effect.Misses++;
            slot?.Misses += LooksUp ? 1 : 0;
            return select(null);
        }

        _effect.Hits++;
        return select(slot);
    }

    /// <summary>Returns the size of the value that the slot keeps.</summary>
    private long TakeOne(KeySlot slot, Entry? entry, bool keepsValue)
    {
        Moments += Take(slot, entry, keepsValue) ? 1 : 0;
        var bytes = slot.Value?.Size ?? 0;
        LockIfLarge(slot);
        Hold(bytes);
        return bytes;
    }

    private void LockIfLarge(KeySlot slot)
    {
        if (
            MayWrite
            && !runner.HoldsLock
            && slot.Value is { Edited: null, TotalSize: >= LargeValueBytes }
            && service.Store.Supports(slot.Key, Need.Conditions)
        )
        {
            runner.Lock(slot.Key);
        }
    }

    private bool Take(KeySlot slot, Entry? entry, bool keepsValue)
    {
        _isStale |= !slot.HoldsFor(entry) && service.Store.Supports(slot.Key, Need.Conditions);
        return slot.Take(entry, keepsValue, this);
    }

    /// <summary>A value that it leaves out is read alone when a command needs it.</summary>
    private async ValueTask ReadExpectedAsync()
    {
        var slots = _expected!.FindAll(slot => slot.Lacks(slot.Expected) && !IsFlushed(slot));
        var wantsValues = slots.ConvertAll(slot => slot.Expected == Reads.Values);
        if (slots.Count < 2)
        {
            _expected.RemoveAll(slot => !slots.Contains(slot));
            return;
        }

        _expected.ForEach(slot => slot.Expected = Reads.Nothing);
        _expected.Clear();
        Snapshot snapshot;
        var maxValueBytes = MayWrite && !runner.HoldsLock ? LargeValueBytes - 1 : int.MaxValue;
        using (ValueAllowance allowance = new(service.Limits.Buffers, wantsValues, maxValueBytes))
        {
            snapshot = await Calls.ReadManyAsync(slots.ConvertAll(slot => slot.Key), allowance.TryKeep);
        }

        var (news, keptBytes) = (0, 0L);
        for (var index = 0; index < slots.Count; index++)
        {
            slots[index].Expired = snapshot.Expired?[index];
            news += Take(slots[index], snapshot.Entries[index], wantsValues[index]) ? 1 : 0;
            keptBytes += slots[index].Value?.Size ?? 0;
        }

        Moments += snapshot.IsPiecemeal ? news : Math.Min(news, 1);
        slots.ForEach(LockIfLarge);
        Hold(keptBytes);
        await YieldIfLongAsync(hasWaited: true, keptBytes);
    }

    /// <summary>An answer comes on a thread that serves other clients too: a socket thread, or one that delivers their answers.</summary>
    /// <remarks>Work that <see cref="IsLong"/> has left that thread before it began. For the context, see <see cref="Continuations"/>.</remarks>
    public ConfiguredTaskAwaitable YieldIfLongAsync(bool hasWaited, long valueBytes = 0)
    {
        var isLarge = valueBytes >= (UsesFewItems ? LargeCollectionBytes : LargeValueBytes);
        var mustLeave = hasWaited ? IsLong || isLarge : isLarge && !Thread.CurrentThread.IsThreadPoolThread;
        return Task.CompletedTask.ConfigureAwait(
            mustLeave
                ? ConfigureAwaitOptions.ForceYielding | ConfigureAwaitOptions.ContinueOnCapturedContext
                : ConfigureAwaitOptions.None
        );
    }
}
