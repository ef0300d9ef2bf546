using System.Runtime.CompilerServices;
using Holdfast.Frameworks;
using Holdfast.Operations;
using Holdfast.Storage;
using Holdfast.Threading;
using Holdfast.Transactions.Requests;
using Holdfast.Values;

namespace Holdfast.Transactions;

/// <content>The reads of a transaction, and the conditions that they add to its commit.</content>
public sealed partial class Transaction
{
    /// <summary>From this size on, the work on a value is long, and a copy for each waiting writer would use up the budget.</summary>
    private const int LargeValueBytes = 64 * 1024;

    /// <summary>Below this size, to search and copy a collection costs less than a change of threads.</summary>
    private const int LargeCollectionBytes = 1024 * 1024;

    private List<KeySlot>? _expected;

    /// <summary>True from a refusal by the budget until the budget has room again. It outlasts the request, and so belongs to the connection.</summary>
    private bool _wasRefused;

    /// <summary>Whether a second answer about a key has contradicted what a command has seen.</summary>
    public bool IsStale { get; private set; }

    /// <summary>Whether a command has read a key in order to write or delete.</summary>
    public bool HasReadToWrite { get; private set; }

    /// <summary>Counts the replicas that have all acknowledged writes. In an outage, the transaction waits as for a read.</summary>
    public ValueTask<ReplicaCount> CountReplicasAsync(IReplicas replicas) =>
        Calls.AskAsync(token => replicas.CountAsync(position: null, token), count => count.Result);

    /// <summary>Whether the commands have seen a copy of <see cref="IEntryStore.Recall"/>. No reply leaves before the store has confirmed it.</summary>
    public bool HasUncheckedReads { get; private set; }

    /// <summary>How many different moments the answers of the store may be from.</summary>
    public int Moments { get; set; }

    /// <summary>Null unless the attempt has opened an <see cref="ILazyEntry"/>.</summary>
    public ILazyReads? LazyReads { get; set; }

    private bool MayRecall => _request.MayWrite && !_request.HadConflict;

    /// <summary>Returns null for a missing key. A key beyond the limit is missing too, because keys come from cookies.</summary>
    public ValueTask<EntryValue?> ReadAsync(SessionKey key) => FindAsync(key, Reads.Values, static slot => slot?.Value);

    /// <summary>Returns whether the key exists. The value stays out of memory, and a new value is no conflict.</summary>
    public ValueTask<bool> ExistsAsync(SessionKey key) => FindAsync(key, Reads.Metadata, static slot => slot is not null);

    /// <summary>Reads an entry without a copy. The caller disposes of the value, but only after the request has ended.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<Entry?> BorrowAsync(SessionKey key)
    {
        var slot = SlotOf(key);
        var read = await Calls.ReadAsync(key);
        slot.Borrow(Calls.EntryOf(read, key), read.Expired);
        slot.NoteLookup(seesStore: true);
        return slot.Basis;
    }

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
            ? store.State.ReportedSlack.Report(origin with { EndsAtMs = expiresAtMs }, NowMs, isJustNamed: slot.HasNamedTtl)
            : expiresAtMs;
    }

    /// <summary>As <see cref="ExpiryOf"/>, for the put of an edit. An edit in place has no conflict with a renewal.</summary>
    public long ExpiryToKeep(SessionKey key) =>
        _slots.Find(key) is { IsInPlace: true } slot && !IsOver(slot.ExpiresAtMs) ? slot.ExpiresAtMs : ExpiryOf(key);

    public KeySlot? FindSlot(SessionKey key) => _slots.Find(key);

    /// <summary>Removes the condition that a read of the key has added to the commit.</summary>
    public void ForgetRead(SessionKey key) => _slots.Find(key)?.ForgetDependency();

    /// <summary>If one snapshot shows all that the commands have seen, they took effect at its moment. That needs no write.</summary>
    public async ValueTask<Attempt> CheckReadsAsync()
    {
        var hadUncheckedReads = HasUncheckedReads;
        (HasUncheckedReads, Moments) = (false, 1);
        List<KeySlot> seen = [.. UsedSlots().Where(slot => store.Supports(slot.Key, Need.Conditions))];
        if (seen.Count <= (hadUncheckedReads ? 0 : 1))
        {
            return Attempt.Done.Instance;
        }

        var snapshot = await Calls.ReadManyAsync(seen.ConvertAll(slot => slot.Key), static (_, _) => false);
        snapshot.DisposeValues();
        await YieldIfLongAsync(hasWaited: true);
        return seen.Index().All(pair => pair.Item.HoldsFor(snapshot.Entries[pair.Index])) ? Attempt.Done.Instance : Conflict();
    }

    /// <summary>Says that a command is going to read a key. The next call of the store reads all such keys, at one moment.</summary>
    /// <param name="mayDelete">True if the command may delete the key. The value then tells whether that is the logout of a session.</param>
    public void Expect(SessionKey key, Reads reads, bool mayDelete = false)
    {
        reads =
            mayDelete && MayEndSession(key) && recognizer.Recognize(key, ValueView.Unknown) is not { IsListed: true }
                ? Reads.Values
                : reads;

        // Any other store would read them one by one, and needs no read for some commands.
        if (reads == Reads.Nothing || IsTooLong(key) || !store.Supports(Need.Snapshots))
        {
            return;
        }

        var slot = FindOrAddSlot(key, command: null);
        if (slot.Lacks(reads) && reads > slot.Expected)
        {
            if (slot.Expected == Reads.Nothing)
            {
                (_expected ??= []).Add(slot);
            }

            slot.Expected = reads;
        }
    }

    public bool IsFlushed(KeySlot slot) => Flushes is not null && IsFlushed(Databases.DatabaseOf(slot.Key.Utf8.Span)!.Value);

    /// <summary>Reads a key unless its slot has the answer.</summary>
    /// <param name="select">Gets null for a missing key. It saves the caller an async method, which costs CPU in each read that waits.</param>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<T> FindAsync<T>(SessionKey key, Reads reads, Func<KeySlot?, T> select)
    {
        _effect.Done |= Operation.Read;
        HasReadToWrite |= !_command.LooksUp;
        var slot = IsTooLong(key) ? null : SlotOf(key);
        var seesStore = slot is not null && !IsFlushed(slot);
        if (slot is not null && seesStore)
        {
            if (_expected is [_, _, ..] && slot.Lacks(reads))
            {
                await ReadExpectedAsync();
            }

            if (MayRecall && reads == Reads.Values && slot.Lacks(reads) && store.Recall(key) is { } copy)
            {
                HasUncheckedReads = true;
                TakeOne(slot, copy, slot.Expired, keepsValue: true);
                slot.DependOn(Dependency.Expiry);
            }

            _wasRefused = _wasRefused && limits.Buffers.IsNearlyFull;
            if (_wasRefused && reads == Reads.Values && _command.LooksUp && slot.Lacks(reads) && store.Supports(Need.Snapshots))
            {
                await ReadIfItFitsAsync(slot);
            }

            if (slot.Lacks(reads))
            {
                var reading = Calls.ReadAsync(key);
                var hasWaited = !reading.IsCompleted;
                var read = await reading;
                var keptBytes = TakeOne(
                    slot,
                    Calls.EntryOf(read, key),
                    read.Expired,
                    keepsValue: reads == Reads.Values || slot.Expected == Reads.Values
                );
                await YieldIfLongAsync(hasWaited, keptBytes);
            }

            slot.DependOn(reads == Reads.Values ? Dependency.Value : Dependency.Existence);
        }

        if (_command.LooksUp)
        {
            slot?.NoteLookup(seesStore);
        }

        if (slot is not { Exists: true })
        {
            _effect.Misses++;
            return select(null);
        }

        _effect.Hits++;
        return select(slot);
    }

    /// <summary>Reads a value without showing it to a command. So it adds no condition, takes no lock, and counts as no hit.</summary>
    private async ValueTask PeekAsync(KeySlot slot)
    {
        if (_expected is [_, _, ..] && slot.Lacks(Reads.Values))
        {
            await ReadExpectedAsync();
        }

        if (slot.Lacks(Reads.Values) && !IsFlushed(slot))
        {
            var reading = Calls.ReadAsync(slot.Key);
            var hasWaited = !reading.IsCompleted;
            var read = await reading;
            Moments += Take(slot, Calls.EntryOf(read, slot.Key), read.Expired, keepsValue: true) ? 1 : 0;
            _heldBytes += slot.Value?.Size ?? 0; // without a reservation, because a logout must work when the buffers are full
            await YieldIfLongAsync(hasWaited, slot.Value?.Size ?? 0);
        }
    }

    /// <summary>Asks the budget before the store decrypts and copies the value, so that a client's further refusals cost little.</summary>
    private async ValueTask ReadIfItFitsAsync(KeySlot slot)
    {
        Snapshot snapshot;
        using (ValueAllowance allowance = new(limits.Buffers, [true], int.MaxValue))
        {
            snapshot = await Calls.ReadManyAsync([slot.Key], allowance.TryKeep);
            if (allowance.HasRefused)
            {
                ThreadTurn.NoteBytes(allowance.WantedBytes);
                throw RefusalOf(Math.Max(_heldBytes + allowance.WantedBytes, _foreseenBytes));
            }
        }

        await YieldIfLongAsync(hasWaited: true, TakeOne(slot, snapshot.Entries[0], snapshot.Expired?[0], keepsValue: true));
    }

    /// <summary>Returns the size of the value that the slot keeps.</summary>
    private long TakeOne(KeySlot slot, Entry? entry, ExpiredEntry? expired, bool keepsValue)
    {
        Moments += Take(slot, entry, expired, keepsValue) ? 1 : 0;
        var bytes = slot.Value?.Size ?? 0;
        ThreadTurn.NoteBytes(bytes);
        LockIfLarge(slot);
        Hold(bytes);
        return bytes;
    }

    private void LockIfLarge(KeySlot slot)
    {
        if (
            _request.MayWrite
            && !_request.HoldsLock
            && slot.Value is { Edited: null, TotalSize: >= LargeValueBytes }
            && store.Supports(slot.Key, Need.Conditions)
        )
        {
            _request.Lock(slot.Key);
        }
    }

    /// <summary>Returns whether the answer differs from an earlier one, or is the first.</summary>
    /// <param name="keepsValue">False to give the value back to the store at once.</param>
    private bool Take(KeySlot slot, Entry? entry, ExpiredEntry? expired, bool keepsValue)
    {
        IsStale |= !slot.HoldsFor(entry) && store.Supports(slot.Key, Need.Conditions);
        var isNew = slot.Take(entry, expired);
        if (entry is { } found && keepsValue && found.Value != BytesValue.Omitted)
        {
            slot.Keep(Decode(slot.Key, found));
        }
        else
        {
            slot.ReleaseValue();
        }

        return isNew;
    }

    private EntryValue Decode(SessionKey key, in Entry entry) =>
        !entry.Kind.IsPaged() ? EntryValue.Decode(entry.Kind, entry.Value.ToMemory(), this)
        : entry.Value is ILazyEntry lazy ? lazy.Open(this)
        : Pages.Open(key, entry);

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
        var maxValueBytes = _request.MayWrite && !_request.HoldsLock ? LargeValueBytes - 1 : int.MaxValue;
        using (ValueAllowance allowance = new(limits.Buffers, wantsValues, maxValueBytes))
        {
            snapshot = await Calls.ReadManyAsync(slots.ConvertAll(slot => slot.Key), allowance.TryKeep);
            ThreadTurn.NoteBytes(allowance.WantedBytes);

            // A delete only looks at its values, one after the other.
            _foreseenBytes = _command.Operation.HasFlag(Operation.Delete) ? 0 : _heldBytes + allowance.WantedBytes;
        }

        var (news, keptBytes) = (0, 0L);
        for (var index = 0; index < slots.Count; index++)
        {
            news += Take(slots[index], snapshot.Entries[index], snapshot.Expired?[index], wantsValues[index]) ? 1 : 0;
            keptBytes += slots[index].Value?.Size ?? 0;
        }

        Moments += snapshot.IsPiecemeal ? news : Math.Min(news, 1);
        slots.ForEach(LockIfLarge);
        Hold(keptBytes);
        await YieldIfLongAsync(hasWaited: true, keptBytes);
    }

    /// <summary>An answer comes on a thread that serves other clients too: a socket thread, or one that delivers their answers.</summary>
    /// <remarks>A request that <see cref="Request.IsLong"/> has left that thread before it began. For the context, see <see cref="Continuations"/>.</remarks>
    public ConfiguredTaskAwaitable YieldIfLongAsync(bool hasWaited, long valueBytes = 0)
    {
        var isLarge = valueBytes >= (_request.UsesFewItems ? LargeCollectionBytes : LargeValueBytes);
        var mustLeave = hasWaited ? _request.IsLong || isLarge : isLarge && !Thread.CurrentThread.IsThreadPoolThread;
        return Task.CompletedTask.ConfigureAwait(
            mustLeave
                ? ConfigureAwaitOptions.ForceYielding | ConfigureAwaitOptions.ContinueOnCapturedContext
                : ConfigureAwaitOptions.None
        );
    }
}
