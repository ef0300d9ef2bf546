using Holdfast.Frameworks;
using Holdfast.Storage;
using Holdfast.Transactions.Indexing;
using Holdfast.Transactions.Logouts;
using Holdfast.Transactions.Requests;

namespace Holdfast.Transactions.Committing;

/// <summary>Sends the changes of a <see cref="CommitPlan"/> to the store, and obeys the tombstones that its guards find there.</summary>
public abstract class Commit(Request request, in CommitPlan plan)
{
    /// <summary>The puts that say how keys have ended; null for none. The history writes those that the commit does not take along.</summary>
    public List<Change>? UnsentRecords { get; set; }

    protected KeySlot[] Slots { get; } = plan.Slots;

    protected int[] Flushed { get; } = plan.Flushed;

    /// <summary>The plan's guards. After a read, each guard also has the tombstone that was found.</summary>
    protected TombstoneGuard[] Guards { get; set; } = plan.Guards;

    /// <summary>The lists of <c>sessions end-all</c> that the saves of sessions obey.</summary>
    protected EndedLists Ended { get; set; } = EndedLists.None;

    protected Request Request => request;

    protected IEntryStore Store => request.Gate.Store;

    protected Tombstones Tombstones => request.Transaction.Tombstones;

    /// <summary>Null unless the commit has something to do for the index of users.</summary>
    protected IndexChanges? IndexChanges => request.Transaction.UsedIndexChanges is { IsNeeded: true } changes ? changes : null;

    /// <summary>Whether each request uses one key. A batch may assume so, because it is split before anything is dropped.</summary>
    private bool HasSeparateKeys => request.IsBatch || Slots.Length + Flushed.Length == 1;

    /// <summary>True for an MSET on Cassandra. It cannot be refused whole, because its first keys may be stored already.</summary>
    private bool IsKeyByKey =>
        !Store.Supports(Need.MultiKeyCommits) && Slots.Count(static slot => slot.Change == ChangeKind.Put) > 1;

    /// <param name="afterConflict">A conflict does not name its key. So the next commit reads its tombstones first.</param>
    /// <exception cref="AttemptException">A read has failed before any session was changed.</exception>
    public ValueTask<WriteResult> SendAsync(bool afterConflict)
    {
        foreach (ref readonly var guard in Guards.AsSpan())
        {
            // A full disk may have refused a final tombstone. This instance then has it in memory.
            if (
                guard is { Writes: [var write], IsFinal: true }
                && !write.Order.Has(Intent.Create | Intent.MoveTo)
                && Tombstones.Unsaved.Find(guard.Key) is { } unsaved
                && IsStopped(write, unsaved)
            )
            {
                write.DroppedBy = TombstoneKind.Final;
            }
        }

        return SendChangesAsync(afterConflict);
    }

    /// <inheritdoc cref="SendAsync"/>
    protected abstract ValueTask<WriteResult> SendChangesAsync(bool afterConflict);

    /// <summary>Whether a final tombstone drops a write.</summary>
    protected bool IsStopped(KeySlot save, Tombstone final) =>
        Tombstones.Final.Stops(final, save.Session!.Value, save.LoadedAtMs);

    protected Verdict Judge(KeySlot save, Tombstone tombstone)
    {
        var (facts, arrival) = (CommitFacts.Read(request), save.Order.Arrival);
        var earliestPlace = Math.Max(arrival.Latest, request.Client.Past.LastUseOf(save.Key));

        // A logout of the same connection has come first, whatever the clocks say.
        var uncertainty =
            tombstone.Connection != 0 && tombstone.Connection == facts.Connection ? TimeSpan.Zero : arrival.Uncertainty;
        var verdict = LogoutRule.Judge(
            tombstone,
            facts.Clocks.ArrivalOf(arrival.Latest),
            save.Dependency == Dependency.None && HasSeparateKeys ? facts.Clocks.ArrivalOf(earliestPlace).LatestMs : null,
            facts.IsHeldUp(save),
            uncertainty
        );
        return verdict == Verdict.Refuse && IsKeyByKey && uncertainty == TimeSpan.Zero ? Verdict.Drop : verdict;
    }

    /// <summary>Reads tombstones, and drops the writes that they overrule. Returns false if the commands must run again.</summary>
    /// <exception cref="AttemptException">A save is refused, or its batch must be split.</exception>
    protected async ValueTask<bool> TryObeyAsync(Predicate<TombstoneGuard> mustRead)
    {
        List<int> places = [.. Enumerable.Range(0, Guards.Length).Where(place => mustRead(Guards[place]))];
        if (places.Count == 0)
        {
            return true;
        }

        var read = await request.Calls.ReadManyAsync(places.ConvertAll(place => Guards[place].Key), static (_, _) => true);
        var nowMs = Store.NowMs + Store.State.ClockErrorMs();
        List<KeySlot> refused = [];
        foreach (var (index, place) in places.Index())
        {
            var guard = Guards[place] = Guards[place].After(read.Entries[index], nowMs);
            if (guard.IsFinal)
            {
                Guards[place] = guard is { Writes: [var save], IsRemoved: false } ? await ObeyFinalAsync(guard, save) : guard;
                continue;
            }

            foreach (var write in guard.Found is null ? [] : guard.Writes)
            {
                var verdict = Judge(write, guard.Found!.Value);
                if (verdict == Verdict.Drop)
                {
                    write.DroppedBy ??= guard.Found.Value.Kind;
                }
                else if (verdict == Verdict.Refuse)
                {
                    refused.Add(write);
                }
            }
        }

        if (refused.Find(write => write.DroppedBy is null) is { } overtaken)
        {
            throw new AttemptException(new Attempt.Overtaken(overtaken.Key, overtaken.Order.Arrival.Latest));
        }

        // The commands of a batch have different arrivals, and see each other's writes. So only a single command is dropped.
        if (request.IsBatch && Array.Exists(Slots, slot => slot.DroppedBy is not (null or TombstoneKind.Final)))
        {
            throw new AttemptException(new Attempt.Split());
        }

        // To drop the new name of a key would lose its value. In the next attempt, the command finds the tombstone and fails.
        return !Array.Exists(Slots, slot => slot.DroppedBy is not null && slot.Order.Has(Intent.MoveTo));
    }

    /// <summary>The flushes, and then one change for each slot.</summary>
    /// <param name="spare">The number of empty places at the end.</param>
    protected Change[] BuildChanges(int spare = 0)
    {
        var changes = new Change[Flushed.Length + Slots.Length + spare];
        var count = 0;
        foreach (var database in Flushed)
        {
            changes[count++] = new Change(ChangeKind.Flush, Databases.KeyOf(database, default));
        }

        foreach (var slot in Slots)
        {
            Invariant.Check(slot.Change != ChangeKind.Renew || slot.Basis is not null);
            Invariant.Check(slot.Change != ChangeKind.Delete || slot.DroppedBy is null); // only a write is ever dropped
            changes[count++] = slot.ToChange(Store.Supports(slot.Key, Need.Conditions), request.Transaction);
            if (slot.Change == ChangeKind.Put && Store.State.IsShortOfSpace() && IsNeededByUser(slot))
            {
                changes[count - 1] = changes[count - 1] with { IsNeededByUser = true };
            }
        }

        return changes;
    }

    /// <summary>This reads the whole session, so a commit asks only when the store is short of space.</summary>
    private static bool IsNeededByUser(KeySlot put) =>
        put.Session?.SeemsToHaveUser() ?? (put.Order.Has(Intent.Create) && KeyNames.SaysLock(Databases.NameOf(put.Key).Span));

    /// <summary>Drops a save if a final logout stops it. Returns the guard that the commit then needs.</summary>
    private async ValueTask<TombstoneGuard> ObeyFinalAsync(TombstoneGuard guard, KeySlot save)
    {
        var list = await Ended.FindAsync(request.Calls.ReadRecordAsync, save.Key);
        if (Tombstones.Latest(guard.Found, list) is not { } tombstone)
        {
            return guard;
        }

        // One of the clients may be a slow page, and another the next login.
        if (save is { IsShared: true, Session.Reuse: not IdReuse.Never })
        {
            throw new AttemptException(new Attempt.Split());
        }

        save.DroppedBy = IsStopped(save, tombstone) ? TombstoneKind.Final : save.DroppedBy;
        return save.DroppedBy is null ? guard.AfterReuse(tombstone, list) : guard;
    }
}
