using System.Runtime.CompilerServices;
using Holdfast.Operations;

namespace Holdfast.Redis.Batching;

/// <summary>Runs the batches of all connections, and decides what follows a conflict. Thread-safe.</summary>
internal sealed class BatchRunner(SessionService sessions)
{
    /// <summary>After so many, a batch takes its own lock. Many commands together could lose to another instance for ever, so it is halved.</summary>
    private const int ConflictsWhileShared = 3;

    private readonly SharedBatches _shared = new(sessions);

    /// <summary>Returns when the first command is finished, or when the next batch is a different one. It throws nothing.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public async ValueTask RunAsync(Batch batch)
    {
        try
        {
            for (var locks = false; await batch.TryRunAsync(locks) == RunResult.Conflict; )
            {
                var mayShare = batch.Transaction.Conflicts <= ConflictsWhileShared;
                if (!mayShare && batch.Commands.Count > 1)
                {
                    batch.SplitAt(batch.Commands.Count / 2);
                    return;
                }

                locks = !(mayShare && await _shared.TryShareAsync(batch));
                if (batch.Commands.Any(command => command.IsFinished))
                {
                    return;
                }
            }
        }
        finally
        {
            batch.Wait.Unlock();
        }
    }
}
