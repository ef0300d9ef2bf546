using Holdfast.Operations;
using Holdfast.Sessions;
using Holdfast.Values;

namespace Holdfast.Transactions.Running;

/// <summary>Turns the exceptions and storage errors of one <see cref="Runner"/> into its results, and reports them.</summary>
internal readonly struct RunFailures(SessionService service, Runner runner)
{
    /// <summary>A refusal counts only if the values that have caused it are current.</summary>
    public async Task<Attempt> ConfirmAsync(OperationException limit, Transaction transaction)
    {
        try
        {
            return await transaction.CheckReadsAsync() as Attempt.Conflict ?? AttemptOf(limit, transaction);
        }
        catch (Exception exception)
        {
            return AttemptOf(exception, transaction);
        }
    }

    public Attempt AttemptOf(Exception exception, Transaction transaction)
    {
        var lastCall = transaction.ErrorOf(StoreCalls.Stopped);
        return exception switch
        {
            AttemptException ended => ended.Attempt,
            OperationCanceledException when runner.Abandoned.IsCancellationRequested => new Attempt.Threw(
                OperationException.StorageFailed(Outcome.Unavailable)
            ),
            OperationCanceledException when runner.Token.IsCancellationRequested => new Attempt.Outage(lastCall),
            DamagedValueException damage => new Attempt.Refused(lastCall with { Result = WriteResult.Damaged(damage.Message) }),
            StoreFailedException failure => Attempt.Of(lastCall with { Result = failure.Result }),
            OperationException limit => new Attempt.Threw(limit),
            var bug => new Attempt.Threw(
                OperationException.StorageFailed(service.Failures.Faulted(lastCall.Operation, bug, lastCall.Key.RequestId))
            ),
        };
    }

    public RunResult.Failed Fail(StorageError error, bool isInDoubt) =>
        new(
            OperationException.StorageFailed(Report(error), isPermanent: error.Result.IsPermanent && !service.HasLeftPool()),
            isInDoubt,
            IsPermanent: !error.Result.IsOutage()
        );

    /// <summary>Logs and counts a failure. An outage counts once, and a write that its proxy has cancelled is no storage error.</summary>
    public Outcome Report(StorageError error) =>
        (runner.HasWaited && error.Result.IsOutage()) || runner.Client.Fence is { HasStoppedWrite: true }
            ? Outcome.Unavailable
            : service.Failures.Judge(error.Operation, error.Result, error.Key);
}
