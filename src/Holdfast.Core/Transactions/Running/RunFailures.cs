using Holdfast.Operations;
using Holdfast.Storage;
using Holdfast.Transactions.Requests;
using Holdfast.Values;

namespace Holdfast.Transactions.Running;

/// <summary>Turns the exceptions and storage errors of a work into its results, and reports them.</summary>
internal static class RunFailures
{
    /// <summary>A refusal counts only if the values that have caused it are current.</summary>
    public static async Task<Attempt> ConfirmAsync(Work work, OperationException limit)
    {
        try
        {
            return await work.Transaction.CheckReadsAsync() as Attempt.Conflict ?? AttemptOf(work, limit);
        }
        catch (Exception exception)
        {
            return AttemptOf(work, exception);
        }
    }

    public static Attempt AttemptOf(Work work, Exception exception)
    {
        var lastCall = work.ErrorOf(StoreCalls.Stopped);
        return exception switch
        {
            AttemptException ended => ended.Attempt,
            OperationCanceledException when work.Abandoned.IsCancellationRequested => new Attempt.Threw(
                OperationException.StorageFailed(Outcome.Unavailable)
            ),
            OperationCanceledException when work.Token.IsCancellationRequested => new Attempt.Outage(lastCall),
            DamagedValueException damage => new Attempt.Refused(lastCall with { Result = WriteResult.Damaged(damage.Message) }),
            StoreFailedException failure => Attempt.Of(lastCall with { Result = failure.Result }),
            OperationException limit => new Attempt.Threw(limit),
            var bug => new Attempt.Threw(
                OperationException.StorageFailed(work.Service.Failures.Faulted(lastCall.Operation, bug, lastCall.Key.RequestId))
            ),
        };
    }

    public static RunResult.Failed Fail(Work work, StorageError error, bool isInDoubt) =>
        new(
            OperationException.StorageFailed(
                Report(work, error),
                isPermanent: error.Result.IsPermanent && !work.Service.HasLeftPool
            ),
            isInDoubt,
            IsPermanent: !error.Result.IsOutage()
        );

    /// <summary>Logs and counts a failure. An outage counts once, and a write that its proxy has cancelled is no storage error.</summary>
    public static Outcome Report(Work work, StorageError error) =>
        (work.HasWaited && error.Result.IsOutage()) || work.Client.Fence is { HasStoppedWrite: true }
            ? Outcome.Unavailable
            : work.Service.Failures.Judge(error.Operation, error.Result, error.Key);
}
