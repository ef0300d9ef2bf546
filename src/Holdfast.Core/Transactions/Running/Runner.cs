using System.Runtime.CompilerServices;
using Holdfast.Operations;
using Holdfast.Telemetry;
using Holdfast.Threading;
using Holdfast.Transactions.Requests;

namespace Holdfast.Transactions.Running;

/// <summary>
/// Runs a work: its commands fill a transaction, the <see cref="Committer"/> ends that, and the observers hear of the result. After an
/// attempt that does not succeed, the <see cref="Recovery"/> decides what follows. docs/internals/design/transactions.md has the reasons.
/// </summary>
public static class Runner
{
    /// <summary>Repeats the work until it has a result. It throws nothing.</summary>
    /// <remarks>The usual request waits only in this method, because each further async method costs processor time.</remarks>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public static async ValueTask<RunResult> RunAsync(Work work)
    {
        Attempt? attempt = null;
        RunResult? result = null;
        while (result is null)
        {
            try
            {
                if (attempt is Attempt.InDoubt doubt)
                {
                    attempt = await Committer.ConcludeAsync(work, await doubt.Resolve(work.Token));
                }
                else if ((attempt = Queueing.FindLockOfNamedKeys(work)) is null)
                {
                    await (work.Arbiter?.BeforeAttemptAsync() ?? default);
                    work.Transaction.Begin();
                    await work.RunAsync();
                    attempt = Queueing.FindLockOfChanges(work) ?? await Committer.EndAsync(work);
                    if (attempt is null)
                    {
                        var round = SocketRound.Current;
                        var answer = await work.Commit!.SendAsync(work.WasCommitRefused);
                        await round.Return; // the journal's thread has brought the answer, and the next sync waits for it
                        attempt = await Committer.ConcludeAsync(work, answer);
                    }
                }
            }
            catch (OperationException limit) when (work is { Transaction.HasUncheckedReads: true, HasSentCommit: false })
            {
                attempt = await RunFailures.ConfirmAsync(work, limit);
            }
            catch (Exception exception)
            {
                attempt = RunFailures.AttemptOf(work, exception);
            }

            result = attempt is Attempt.Done ? RunResult.Done.Instance : await new Recovery(work).RecoverAsync(attempt);
        }

        if (result is RunResult.Done)
        {
            // The messages join their queue under the lock, so that they have the order of the commits.
            var sending = AnnounceAsync(work);
            work.Unlock();
            result = await sending is { } unsent ? RunFailures.Fail(work, unsent, isInDoubt: true) : result;
        }

        work.Outage?.IsServed = result is not RunResult.Failed;
        work.Unlock();
        return result;
    }

    /// <summary>Tells the observers and the subscribers. Returns an error if only messages were due, and may be lost.</summary>
    private static ValueTask<StorageError?> AnnounceAsync(Work work)
    {
        var transaction = work.Transaction;
        try
        {
            new UserNotes(transaction).NoteServed(work.Commit?.UnsentRecords);
            PrefixNotes.NoteServed(work.Service.Prefixes, transaction.Slots, transaction.NowMs);
        }
        catch (Exception bug)
        {
            // The work has taken effect, so its client gets the reply.
            work.Service.Failures.Faulted(work.HasSentCommit ? StoreOperation.Write : StoreOperation.Read, bug, requestId: null);
        }

        return transaction.UsedOutbox?.SendAsync(hasChangedKeys: work.HasSentCommit && !work.Plan.OnlyPublishes) ?? default;
    }
}
