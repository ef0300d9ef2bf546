using System.Runtime.CompilerServices;
using Holdfast.Sessions;
using Holdfast.Telemetry;
using Holdfast.Transactions.Logouts;
using Holdfast.Transactions.Paged;
using Holdfast.Transactions.Running;

namespace Holdfast.Transactions;

/// <content>How an attempt ends: with a commit, or with a check of what it has read.</content>
internal sealed partial class Transaction
{
    private static readonly WriteResult s_tooOld = WriteResult.Permanent(
        "a write was held up for 5 minutes, and might undo a logout; find out why Holdfast or its client stood still"
    );

    /// <summary>Null until the attempt commits.</summary>
    private Commit? _commit;

    /// <summary>Whether the store has refused the commit of an earlier attempt.</summary>
    private bool _hadConflict;

    /// <summary>Whether <see cref="SlackRenewals"/> has seen the changes of this attempt.</summary>
    private bool _hasPlannedSlack;

    /// <summary>Whether the store may have got the changes of this attempt.</summary>
    public bool HasSentCommit => _commit is not null;

    /// <summary>Whether the commit only keeps a proxy from sending the messages twice. Its receipt must not say that they have left.</summary>
    public bool OnlyPublishes { get; private set; }

    private UserNotes Notes => new(service, _flushes, NowMs);

    /// <summary>The keys that the commit changes or depends on.</summary>
    public KeySlot[] UsedSlots() =>
        _slots.All is [{ IsUsed: true } only] ? [only] : Array.FindAll(_slots.All.ToArray(), slot => slot.IsUsed);

    public ValueTask<Attempt> EndAsync() =>
        service.Broker.Events.Classes.SendsExpired ? SendExpiredEventsAndCommitAsync() : CommitAsync();

    /// <summary>Turns the store's answer to the commit into the result of the attempt.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<Attempt> ConcludeAsync(ValueTask<WriteResult> answer)
    {
        Invariant.Check(_commit is not null);
        var result = await answer;
        await YieldIfLongAsync(hasWaited: true);
        if (result.IsConflict())
        {
            (_commit, _hadConflict) = (null, true);
            await FencedChanges.NoteRaisedAsync(service.Store, runner.Client.Fences ?? [], runner.Token);
            return Conflict();
        }

        if (result.Status != StoreStatus.Ok)
        {
            return Attempt.Of(ErrorOf(result));
        }

        service.NoteCommitted(_commit.Slots);
        _pages?.NoteCommitted(_commit.Slots);
        return Attempt.Done.Instance;
    }

    /// <summary>Call this for each connection whose commands have taken effect, before their replies.</summary>
    public void NoteUses(ConnectionPast past)
    {
        if (_flushes is not null || (_slots.Count > 0 && !LogoutRule.IsLate(runner.Age)))
        {
            past.NoteUseOfAny(service.Time);
            return;
        }

        foreach (var slot in _slots.All)
        {
            if (slot.DroppedBy is null)
            {
                past.NoteUse(slot.Key, service.Time);
            }
        }
    }

    /// <summary>Describes a failure of the attempt's last call of the store.</summary>
    public StorageError ErrorOf(WriteResult failure)
    {
        var commit = Changes == Changes.Deletes ? StoreOperation.Delete : StoreOperation.Write;
        return new(HasSentCommit ? commit : StoreOperation.Read, failure, _slots.Keys.FirstOrDefault());
    }

    public Attempt.Conflict Conflict() => new([.. _slots.Keys]);

    /// <summary>Call this once, when the last attempt has taken effect. Returns an error if only messages were due, and may be lost.</summary>
    public ValueTask<StorageError?> AnnounceAsync()
    {
        Notes.NoteServed(_slots.All, _commit?.UnsentRecords);
        PrefixNotes.NoteServed(service.Prefixes, _slots.All, NowMs);
        return _outbox?.SendAsync() ?? default;
    }

    private async ValueTask<Attempt> SavePagesAndSendAsync(KeySlot[] slots)
    {
        await Pages.SaveAsync(slots);
        return await SendAsync(slots);
    }

    private async ValueTask<Attempt> SendExpiredEventsAndCommitAsync()
    {
        await Outbox.SendExpiredEventsAsync();
        return await CommitAsync();
    }

    private ValueTask<Attempt> CommitAsync()
    {
        Invariant.Check(_commit is null);
        if (_isStale)
        {
            return new(Conflict());
        }

        // A write that finds nothing to do, as a repeated HDEL, must have the primary confirm that.
        var needsPrimary = _hasReadToWrite && service.Store.State.HasReadStandbySince(NowMs);
        if (needsPrimary)
        {
            Require(Changes.Deletes);
        }

        if (!_hasPlannedSlack && Changes != Changes.None && SlackRenewals.Concern(_slots.All, service, NowMs))
        {
            return SkipOrCommitAsync(maySkip: !needsPrimary && _flushes is null && _outbox is not { HasPublished: true });
        }

        if (_outbox is { HasPublished: true } && Changes <= Changes.OptionalRenewals && runner.Work.NeedsReceipts)
        {
            OnlyPublishes = true;
            Require(Changes.Deletes);
        }

        if (HasUncheckedReads && Changes <= Changes.OptionalRenewals) // no commit has to succeed
        {
            return CheckReadsAndCommitAsync();
        }

        if (Changes == Changes.None)
        {
            return Moments <= 1 ? new(Attempt.Done.Instance) : LazyReads?.CheckAsync() ?? CheckReadsAsync();
        }

        var slots = UsedSlots();
        CommitNeeds.Check(service.Store, slots, Relaxation);
        return TransactionPages.MustSave(slots, service.Pages) ? SavePagesAndSendAsync(slots) : SendAsync(slots);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<Attempt> SkipOrCommitAsync(bool maySkip)
    {
        _hasPlannedSlack = true;
        SlackRenewals renewals = new(this);
        if (maySkip && await renewals.TrySkipAsync())
        {
            return Attempt.Done.Instance;
        }

        await renewals.PlanAsync();
        return await CommitAsync();
    }

    private async ValueTask<Attempt> CheckReadsAndCommitAsync() =>
        await CheckReadsAsync() is Attempt.Conflict conflict ? conflict : await CommitAsync();

    private bool HasTooOldSave(KeySlot[] slots)
    {
        var age = runner.Age;
        foreach (var slot in slots)
        {
            if (LogoutRule.IsTooOld(age + slot.Uncertainty) && LogoutRule.IsSave(slot, runner.IsBatch))
            {
                return true;
            }
        }

        return false;
    }

    private ValueTask<Attempt> SendAsync(KeySlot[] slots)
    {
        if (HasTooOldSave(slots))
        {
            return new(new Attempt.Refused(new(StoreOperation.Write, s_tooOld)));
        }

        // An optional renewal may run twice. Its commit can also end in doubt, and must then not replace a later receipt.
        var (needsReceipts, isAtomic) = (
            runner.Work.NeedsReceipts && Changes > Changes.OptionalRenewals,
            service.Tombstones.AreAtomic
        );
        if (needsReceipts && !isAtomic)
        {
            return new(new Attempt.NoReceipt());
        }

        int[] flushed = _flushes is null ? [] : [.. _flushes.Keys];
        _commit = isAtomic
            ? new AtomicCommit(service, runner, slots, flushed, needsReceipts ? runner.Work.ListReceipts() : [])
            {
                Pages = _pages,
                RunnerWaits = Changes > Changes.OptionalRenewals,
            }
            : new StepwiseCommit(service, runner, slots, flushed);
        _commit.UnsentRecords = Notes.ListRecords(slots);
        return ConcludeAsync(_commit.SendAsync(_hadConflict));
    }

    /// <summary>If one snapshot shows all that the commands have seen, they took effect at its moment. That needs no write.</summary>
    public async ValueTask<Attempt> CheckReadsAsync()
    {
        var hadUncheckedReads = HasUncheckedReads;
        (HasUncheckedReads, Moments) = (false, 1);
        List<KeySlot> seen = [.. UsedSlots().Where(slot => service.Store.Supports(slot.Key, Need.Conditions))];
        if (seen.Count <= (hadUncheckedReads ? 0 : 1))
        {
            return Attempt.Done.Instance;
        }

        var snapshot = await Calls.ReadManyAsync(seen.ConvertAll(slot => slot.Key), static (_, _) => false);
        snapshot.DisposeValues();
        await YieldIfLongAsync(hasWaited: true);
        return seen.Index().All(pair => pair.Item.HoldsFor(snapshot.Entries[pair.Index])) ? Attempt.Done.Instance : Conflict();
    }
}
