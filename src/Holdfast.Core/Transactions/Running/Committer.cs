using System.Runtime.CompilerServices;
using Holdfast.Observing;
using Holdfast.Storage;
using Holdfast.Telemetry;
using Holdfast.Transactions.Committing;
using Holdfast.Transactions.Requests;

namespace Holdfast.Transactions.Running;

/// <summary>Ends an attempt: it asks for the <see cref="CommitPlan"/>, takes the steps that it names, and prepares the commit.</summary>
public sealed class Committer(Watches watches, IUserObserver users)
{
    private static readonly WriteResult s_tooOld = WriteResult.Permanent(
        "a write was held up for 5 minutes, and might undo a logout; find out why Holdfast or its client stood still"
    );

    /// <summary>Returns null if the attempt needs a commit. That is then ready in <see cref="Request.Commit"/>.</summary>
    public ValueTask<Attempt?> EndAsync(Request request)
    {
        var stamping = request.Transaction.StampSessionsAsync();
        return stamping.IsCompletedSuccessfully && !request.Transaction.Broker.Events.Classes.SendsExpired
            ? FollowPlanAsync(request)
            : FollowPlanLaterAsync(request, stamping);
    }

    /// <summary>Turns the store's answer to the commit into the result of the attempt.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<Attempt> ConcludeAsync(Request request, WriteResult result)
    {
        Invariant.Check(request.HasSentCommit);
        await request.Transaction.YieldIfLongAsync(hasWaited: true);
        if (result.IsConflict())
        {
            (request.Commit, request.WasCommitRefused) = (null, true);
            await FencedChanges.NoteRaisedAsync(request.Gate.Store, request.Client.Fences ?? [], request.Token);
            return request.Transaction.Conflict();
        }

        if (result.Status != StoreStatus.Ok)
        {
            return Attempt.Of(request.ErrorOf(result));
        }

        NoteCommitted(request);
        return Attempt.Done.Instance;
    }

    private void NoteCommitted(Request request)
    {
        var tombstones = request.Transaction.Tombstones;
        request.Gate.NoteCommitted();
        foreach (var slot in request.Plan.Slots)
        {
            if (slot.DroppedBy is { } tombstone)
            {
                tombstones.ReportDropped(slot, tombstone);
            }
            else if (slot.Change != ChangeKind.Check)
            {
                watches.NoteWritten(slot.Key);
            }

            tombstones.NoteCommitted(slot);
        }

        request.Transaction.UsedPages?.NoteCommitted(request.Plan.Slots);
    }

    private async ValueTask<Attempt?> FollowPlanLaterAsync(Request request, ValueTask stamping)
    {
        await stamping;
        if (request.Transaction.Broker.Events.Classes.SendsExpired)
        {
            await request.Transaction.Outbox.SendExpiredEventsAsync();
        }

        return await FollowPlanAsync(request);
    }

    private ValueTask<Attempt?> FollowPlanAsync(Request request, bool hasSavedPages = false)
    {
        Invariant.Check(!request.HasSentCommit);
        var transaction = request.Transaction;
        var facts = CommitFacts.Read(request, transaction.NowMs) with
        {
            NeedsReceipts = request.NeedsReceipts,
            WasCommitRefused = request.WasCommitRefused,
            HasSavedPages = hasSavedPages,
        };
        request.Plan = CommitPlan.For(transaction, facts);
        return request.Plan.Step switch
        {
            CommitStep.Finish => new(Attempt.Done.Instance),
            CommitStep.Repeat => new(transaction.Conflict()),
            CommitStep.CheckReads => CheckReadsAsync(transaction),
            CommitStep.ConfirmCopies => ConfirmCopiesAsync(request),
            CommitStep.SavePages => SavePagesAsync(request),
            CommitStep.RefuseAsTooOld => new(new Attempt.Refused(new(StoreOperation.Write, s_tooOld))),
            CommitStep.RefuseReceipt => new(new Attempt.NoReceipt()),
            CommitStep.CommitAtOnce => Prepare(
                request,
                new AtomicCommit(request, request.Plan, request.Plan.NeedsReceipts ? request.ListReceipts() : [])
            ),
            CommitStep.CommitInSteps => Prepare(request, new StepwiseCommit(request, request.Plan)),
        };
    }

    private static async ValueTask<Attempt?> CheckReadsAsync(Transaction transaction) =>
        await (transaction.LazyReads?.CheckAsync() ?? transaction.CheckReadsAsync());

    private async ValueTask<Attempt?> ConfirmCopiesAsync(Request request) =>
        await request.Transaction.CheckReadsAsync() is Attempt.Conflict conflict ? conflict : await FollowPlanAsync(request);

    private async ValueTask<Attempt?> SavePagesAsync(Request request)
    {
        await request.Transaction.Pages.SaveAsync(request.Plan.Slots);
        return await FollowPlanAsync(request, hasSavedPages: true);
    }

    private ValueTask<Attempt?> Prepare(Request request, Commit commit)
    {
        request.Commit = commit;
        commit.UnsentRecords = ListRecords(request.Transaction, request.Plan.Slots);
        return default;
    }

    /// <summary>Returns a history record for each deleted key and flushed database; null for none.</summary>
    private List<Change>? ListRecords(Transaction transaction, KeySlot[] slots)
    {
        var records = transaction.Flushes is { } flushes ? users.PutsOf(flushes) : null;
        foreach (var slot in slots)
        {
            if (slot is { Deletes: true, Change: not ChangeKind.Put, Expired: { } expired })
            {
                // The delete removes the expired entry, which was its own record so far.
                (records ??= []).Add(users.PutOf(slot.Key, KeyRecord.Of(expired)));
            }
            else if (slot.DeletedBy is { } deletion)
            {
                KeyRecord record = new(slot.IsRenamed ? RecordKind.Renamed : RecordKind.Deleted, transaction.NowMs)
                {
                    By = deletion.Origin,
                    Keys = deletion.Keys,
                };
                (records ??= []).Add(users.PutOf(slot.Key, record));
            }
        }

        return records;
    }
}
