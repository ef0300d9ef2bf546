using System.Runtime.CompilerServices;
using Holdfast.Sessions;
using Holdfast.Telemetry;

namespace Holdfast.Operations;

/// <content>When a transaction runs again: after a conflict, after an earlier write of its keys, and after an outage.</content>
internal sealed partial class Transaction
{
    /// <summary>
    /// It gives up only when both are used up, so that a machine that has stood still tries again. On Cassandra an attempt is slow, so
    /// the time is soon over.
    /// </summary>
    private const int Attempts = 32;
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(2.5);

    /// <summary>Runs the work until its changes are committed. The work must have no other effect that matters if it is repeated.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<TResult> RunAsync<TState, TResult>(TState state, Func<TState, ValueTask<TResult>> work)
    {
        (int Count, long Since) conflicts = default;
        var isServed = false;
        try
        {
            while (true)
            {
                Clear();
                NowMs = service.Store.NowMs;
                try
                {
                    var result = await work(state);
                    if (IsBehindWrite())
                    {
                        await wait.FollowWritesAsync(_slots.Keys, Done);
                        continue;
                    }

                    if (!_isStale && await TryCommitAsync())
                    {
                        isServed = true;
                        return result;
                    }
                }
                catch (OperationException failure) when (failure.Outcome == Outcome.Unavailable)
                {
                    if (!await WaitForStorageAsync())
                    {
                        throw;
                    }

                    conflicts = default;
                    continue;
                }

                conflicts = (conflicts.Count + 1, conflicts.Count == 0 ? service.Time.GetTimestamp() : conflicts.Since);
                await TakeTurnAsync(conflicts);
            }
        }
        catch (Exception failure) when (failure is not OperationException)
        {
            isServed = true; // with an error of the command, such as a wrong type
            throw;
        }
        finally
        {
            wait.EndTurn();
            wait.End(isServed);
        }
    }

    /// <summary>The delete of a missing key counts too, because the earlier write may create it.</summary>
    private bool IsBehindWrite() =>
        (_needsCommit || _hasDelete)
        && !service.Waits.Writes.IsEmpty
        && !wait.IsOver
        && _slots.Keys.Any(key => wait.IsBehindWrite(key));

    /// <summary>Nothing of the attempt is in doubt, unless the wait is over. So the transaction drops its turn and its reads.</summary>
    private ValueTask<bool> WaitForStorageAsync()
    {
        var done = Done;
        Clear();
        Done = done;
        Cover(0);
        wait.EndTurn();
        return wait.TryAgainAsync(done);
    }

    private async Task TakeTurnAsync((int Count, long Since) conflicts)
    {
        if (conflicts.Count >= Attempts && service.Time.GetElapsedTime(conflicts.Since) > s_patience)
        {
            const string Reason = "other writers keep changing the keys of a transaction";
            throw OperationException.StorageFailed(
                service.Failures.Judge(StoreOperation.Write, StoreStatus.Unavailable, Reason, default)
            );
        }

        wait.EndTurn();
        wait.Turn = await service.Turns.TakeAsync(_slots.Keys);
    }
}
