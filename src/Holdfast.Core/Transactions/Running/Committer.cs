using System.Runtime.CompilerServices;
using Holdfast.Storage;
using Holdfast.Telemetry;
using Holdfast.Transactions.Committing;
using Holdfast.Transactions.Requests;

namespace Holdfast.Transactions.Running;

/// <summary>Ends an attempt: it asks for the <see cref="CommitPlan"/>, takes the steps that it names, and prepares the commit.</summary>
internal static class Committer
{
    private static readonly WriteResult s_tooOld = WriteResult.Permanent(
        "a write was held up for 5 minutes, and might undo a logout; find out why Holdfast or its client stood still"
    );

    /// <summary>Returns null if the attempt needs a commit. That is then ready in <see cref="Work.Commit"/>.</summary>
    public static ValueTask<Attempt?> EndAsync(Work work) =>
        work.Service.Broker.Events.Classes.SendsExpired ? SendExpiredEventsFirstAsync(work) : FollowPlanAsync(work, default);

    /// <summary>Turns the store's answer to the commit into the result of the attempt.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public static async ValueTask<Attempt> ConcludeAsync(Work work, WriteResult result)
    {
        Invariant.Check(work.HasSentCommit);
        await work.Transaction.YieldIfLongAsync(hasWaited: true);
        if (result.IsConflict())
        {
            (work.Commit, work.WasCommitRefused) = (null, true);
            await FencedChanges.NoteRaisedAsync(work.Service.Store, work.Client.Fences ?? [], work.Token);
            return work.Transaction.Conflict();
        }

        if (result.Status != StoreStatus.Ok)
        {
            return Attempt.Of(work.ErrorOf(result));
        }

        work.Service.NoteCommitted(work.Plan.Slots);
        work.Transaction.UsedPages?.NoteCommitted(work.Plan.Slots);
        return Attempt.Done.Instance;
    }

    private static async ValueTask<Attempt?> SendExpiredEventsFirstAsync(Work work)
    {
        await work.Transaction.Outbox.SendExpiredEventsAsync();
        return await FollowPlanAsync(work, default);
    }

    private static ValueTask<Attempt?> FollowPlanAsync(Work work, Preparations done)
    {
        Invariant.Check(!work.HasSentCommit);
        var transaction = work.Transaction;
        var facts = CommitFacts.Read(work, transaction.NowMs) with
        {
            NeedsReceipts = work.NeedsReceipts,
            WasCommitRefused = work.WasCommitRefused,
            Done = done,
        };
        work.Plan = CommitPlan.For(transaction, facts);
        return work.Plan.Step switch
        {
            CommitStep.Finish => new(Attempt.Done.Instance),
            CommitStep.Repeat => new(transaction.Conflict()),
            CommitStep.CheckReads => CheckReadsAsync(transaction),
            CommitStep.ConfirmCopies => ConfirmCopiesAsync(work, done),
            CommitStep.SkipOrAddSlack => SettleSlackAsync(work, done, maySkip: true),
            CommitStep.AddSlack => SettleSlackAsync(work, done, maySkip: false),
            CommitStep.SavePages => SavePagesAsync(work, done),
            CommitStep.RefuseAsTooOld => new(new Attempt.Refused(new(StoreOperation.Write, s_tooOld))),
            CommitStep.RefuseReceipt => new(new Attempt.NoReceipt()),
            CommitStep.CommitAtOnce => Prepare(
                work,
                new AtomicCommit(
                    work,
                    work.Plan,
                    work.Plan.NeedsReceipts ? work.ListReceipts() : [],
                    transaction.OwnChanges,
                    transaction.UsedPages
                )
            ),
            CommitStep.CommitInSteps => Prepare(work, new StepwiseCommit(work, work.Plan)),
        };
    }

    private static async ValueTask<Attempt?> CheckReadsAsync(Transaction transaction) =>
        await (transaction.LazyReads?.CheckAsync() ?? transaction.CheckReadsAsync());

    private static async ValueTask<Attempt?> ConfirmCopiesAsync(Work work, Preparations done) =>
        await work.Transaction.CheckReadsAsync() is Attempt.Conflict conflict ? conflict : await FollowPlanAsync(work, done);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private static async ValueTask<Attempt?> SettleSlackAsync(Work work, Preparations done, bool maySkip)
    {
        SlackRenewals renewals = new(work.Transaction);
        if (maySkip && await renewals.TrySkipAsync())
        {
            return Attempt.Done.Instance;
        }

        await renewals.PlanAsync();
        return await FollowPlanAsync(work, done | Preparations.Slack);
    }

    private static async ValueTask<Attempt?> SavePagesAsync(Work work, Preparations done)
    {
        await work.Transaction.Pages.SaveAsync(work.Plan.Slots);
        return await FollowPlanAsync(work, done | Preparations.Pages);
    }

    private static ValueTask<Attempt?> Prepare(Work work, Commit commit)
    {
        work.Commit = commit;
        commit.UnsentRecords = new UserNotes(work.Transaction).ListRecords(work.Plan.Slots);
        return default;
    }
}
