using System.Runtime.CompilerServices;
using Holdfast.Operations;
using Holdfast.Threading;
using Holdfast.Transactions.Requests;

namespace Holdfast.Transactions.Running;

/// <summary>
/// Runs a request: its commands fill a transaction, the <see cref="Committer"/> ends that, and the observers hear of the result. After an
/// attempt that does not succeed, the <see cref="Recovery"/> decides what follows. docs/internals/design/transactions.md has the reasons.
/// </summary>
public sealed class Runner(Committer committer, Observers observers)
{
    /// <summary>Repeats the request until it has a result. It throws nothing.</summary>
    /// <returns>
    /// <see cref="Attempt.Done"/>, <see cref="Attempt.Failed"/>, <see cref="Attempt.Overtaken"/>, <see cref="Attempt.NoReceipt"/> or
    /// <see cref="Attempt.Split"/>. A request with <see cref="Sharing.Possible"/> can also end once with <see cref="Attempt.Locked"/>.
    /// Its caller then shares one commit with the other clients of these keys, or runs it again.
    /// </returns>
    /// <remarks>The usual request waits only in this method, because each further async method costs processor time.</remarks>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<Attempt> RunAsync(Request request)
    {
        Attempt? attempt = null;
        Attempt? result = null;
        while (result is null)
        {
            try
            {
                if (attempt is Attempt.InDoubt doubt)
                {
                    attempt = await committer.ConcludeAsync(request, await doubt.Resolve(request.Token));
                }
                else if ((attempt = FindLockOfNamedKeys(request)) is null)
                {
                    await (request.Arbiter?.BeforeAttemptAsync() ?? default);
                    request.Transaction.Begin();
                    await request.RunAsync();
                    attempt = FindLockOfChanges(request) ?? await committer.EndAsync(request);
                    if (attempt is null)
                    {
                        var round = SocketRound.Current;
                        var answer = await request.Commit!.SendAsync(request.WasCommitRefused);
                        await round.Return; // the journal's thread has brought the answer, and the next sync waits for it
                        attempt = await committer.ConcludeAsync(request, answer);
                    }
                }
            }
            catch (OperationException limit) when (request is { Transaction.HasUncheckedReads: true, HasSentCommit: false })
            {
                attempt = await new Recovery(request).ConfirmAsync(limit);
            }
            catch (Exception exception)
            {
                attempt = new Recovery(request).AttemptOf(exception);
            }

            result = attempt is Attempt.Done ? attempt : await new Recovery(request).RecoverAsync(attempt);
        }

        if (result is Attempt.Done)
        {
            observers.NoteKeys(request);

            // The messages join their queue under the lock, so that they have the order of the commits.
            var hasChangedKeys = request.HasSentCommit && !request.Plan.OnlyPublishes;
            var sending = request.Transaction.UsedOutbox?.SendAsync(hasChangedKeys) ?? default;
            request.Unlock();
            result = await sending is { } unsent ? new Recovery(request).Fail(unsent, isInDoubt: true) : result;
        }

        request.Outage?.IsServed = result is not Attempt.Failed;
        request.Unlock();
        return result;
    }

    /// <summary>A write of a hot key does not even read the value while another writer has the lock.</summary>
    private static Attempt.Locked? FindLockOfNamedKeys(Request request) =>
        request.Gate.Locks is { IsAnyTaken: true } locks
        && request.Sharing != Sharing.Never
        && !request.HoldsLock
        && request.WrittenKeys.Any(locks.IsTaken)
            ? new([.. request.WrittenKeys])
            : null;

    /// <summary>A write queues up behind the holder of a lock. Otherwise it could starve that holder, or overtake it in an outage.</summary>
    private static Attempt.Locked? FindLockOfChanges(Request request)
    {
        var (transaction, locks) = (request.Transaction, request.Gate.Locks);
        var mustLock = transaction.CreatesWithoutCondition;
        if (
            request.HoldsLock
            || !(mustLock || locks.IsAnyTaken)
            || (transaction.Changes < Changes.Deletes && request.Client.Waits.Waiting > 0)
        )
        {
            return null;
        }

        var keys = transaction.ListKeysToLock();
        return mustLock || keys.Any(locks.IsTaken) ? new(keys) : null;
    }
}
