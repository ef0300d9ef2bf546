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
    private const int MaxConflicts = 32;
    private static readonly TimeSpan s_conflictTimeout = TimeSpan.FromSeconds(2.5);

    private long _firstConflictAt;

    /// <summary>False for work of several clients, each of which has its own time to wait. It waits only to resolve a doubt.</summary>
    public bool MayWait { get; init; } = true;

    /// <summary>True if the work writes the keys that its writer names. It then does not begin while one of them is locked.</summary>
    public bool WritesNamedKeys { get; init; }

    /// <summary>The conflicts since the start, or since the last outage.</summary>
    public int Conflicts { get; private set; }

    /// <summary>The keys of the attempt that had the last conflict.</summary>
    public SessionKey[] ContendedKeys { get; private set; } = [];

    /// <summary>Runs the work until it is committed or has a conflict. The work must have no other effect that matters if it is repeated.</summary>
    /// <remarks>After a conflict, the transaction holds no lock and no memory. Call <see cref="LockAsync"/>, and then this again.</remarks>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<RunResult> TryRunAsync<TState>(TState state, Func<TState, ValueTask> work)
    {
        while (true)
        {
            (NowMs, _effect, _doneBefore) = (service.Store.NowMs, default, Operation.None);
            var isDone = false;
            try
            {
                if (!MustQueueUp())
                {
                    await work(state);
                    if (Broker.Events.Classes.SendsExpired)
                    {
                        await MeetExpiredAsync();
                    }

                    isDone = !MustFollowWrite() && !_isStale && await TryEndAsync();
                }
            }
            catch (OperationException failure) when (failure.Outcome == Outcome.Exists)
            {
                // A large value is locked.
            }
            catch (OperationException failure) when (failure.Outcome == Outcome.Unavailable)
            {
                // Nothing of the attempt is in doubt, unless the wait is over.
                HasSentCommit &= !wait.MayTryAgain;
                Release();
                if (!MayWait && wait.MayTryAgain)
                {
                    return RunResult.WouldWait;
                }

                if (!await wait.TryAgainAsync(Done))
                {
                    throw;
                }

                Conflicts = 0;
                continue;
            }

            if (isDone)
            {
                await (_messages is null && Subscriptions is null ? Task.CompletedTask : SendMessagesAsync());
                return RunResult.Done;
            }

            // The delete of a missing key counts as a write, because the earlier write may create it.
            ContendedKeys = [.. _slots.Count > 0 ? _slots.Keys : wait.Writer?.NamedKeys() ?? []];
            var isBehindWrite = (_needsCommit || _hasDelete || WritesNamedKeys) && IsBehindWrite(ContendedKeys);
            Release();
            if (!isBehindWrite)
            {
                _firstConflictAt = Conflicts++ == 0 ? service.Time.GetTimestamp() : _firstConflictAt;
                return RunResult.Conflict;
            }

            if (!MayWait)
            {
                return RunResult.WouldWait;
            }

            await wait.FollowWritesAsync(ContendedKeys, Done == Operation.None ? Operation.Write : Done);
        }
    }

    /// <summary>Waits for the lock on the <see cref="ContendedKeys"/>. Later writes queue up behind the transaction, and cannot starve it.</summary>
    /// <exception cref="OperationException">There were too many conflicts.</exception>
    public async Task LockAsync()
    {
        if (Conflicts >= MaxConflicts && service.Time.GetElapsedTime(_firstConflictAt) > s_conflictTimeout)
        {
            const string Reason = "other writers keep changing the keys of a transaction";
            throw OperationException.StorageFailed(
                service.Failures.Judge(StoreOperation.Write, WriteResult.Unavailable(Reason), default)
            );
        }

        wait.Lock = await service.Locks.TakeAsync(ContendedKeys);
    }

    private bool MustQueueUp() =>
        WritesNamedKeys
        && service.Locks.IsAnyTaken
        && wait is { Lock: null, IsOver: false }
        && wait.Writer!.NamedKeys().Any(key => service.Locks.IsTaken(key));

    private bool MustFollowWrite() => (_needsCommit || _hasDelete) && !service.Waits.Writes.IsEmpty && IsBehindWrite(_slots.Keys);

    private bool IsBehindWrite(IEnumerable<SessionKey> keys) =>
        !service.Waits.Writes.IsEmpty && !wait.IsOver && keys.Any(key => wait.IsBehindWrite(key));

    private void Release()
    {
        Clear();
        wait.Unlock();
    }
}
