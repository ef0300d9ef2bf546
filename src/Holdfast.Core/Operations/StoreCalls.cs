using System.Runtime.CompilerServices;
using Holdfast.Operations.Waiting;
using Holdfast.Sessions;
using Holdfast.Telemetry;

namespace Holdfast.Operations;

/// <summary>The calls of the store for one request. A commit that is in doubt is resolved here, for as long as the request waits.</summary>
/// <param name="wait">Null for a request that does not wait, and that cannot be cancelled.</param>
/// <param name="fences">What each commit must pass; null for nothing.</param>
internal readonly struct StoreCalls(SessionService service, StorageWait? wait, Fence[]? fences = null)
{
    private static readonly WriteResult s_stopped = WriteResult.Unavailable("the command has stopped waiting for the storage");
    private static readonly WriteResult s_leftPool = WriteResult.Permanent("this instance has left the pool");

    public IEntryStore Store => service.Store;

    private CancellationToken Token => wait?.Token ?? CancellationToken.None;

    /// <summary>That is no failure of the storage. The proxy sends the command again.</summary>
    private bool IsStoppedByFence => (wait?.Client.Fence ?? fences?[0]) is { IsRaised: true } or { Missed: not null };

    /// <exception cref="OperationCanceledException">The caller gave up.</exception>
    public ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken)
    {
        if (FindObstacle() is { } obstacle)
        {
            return new(EntryResult.Failed(obstacle));
        }

        return Store.ReadAsync(key, wait?.Token ?? cancellationToken);
    }

    /// <exception cref="OperationCanceledException">The request has stopped waiting.</exception>
    public ValueTask<Snapshot> ReadManyAsync(IReadOnlyList<SessionKey> keys, WantsValue wantsValue) =>
        FindObstacle() is { } obstacle ? new(Snapshot.Failed(obstacle)) : Store.ReadManyAsync(keys, wantsValue, Token);

    /// <summary>For the calls that are neither a read nor a commit, such as a count.</summary>
    /// <exception cref="OperationException">The call has failed.</exception>
    public async ValueTask<T> AskAsync<T>(Func<CancellationToken, ValueTask<T>> call, Func<T, WriteResult> resultOf)
    {
        T answer = default!;
        WriteResult result;
        try
        {
            result = FindObstacle() ?? resultOf(answer = await call(Token));
        }
        catch (OperationCanceledException) when (Token.IsCancellationRequested)
        {
            result = s_stopped;
        }

        var outcome = Judge(StoreOperation.Read, result, default);
        return outcome == Outcome.Done ? answer : throw OperationException.StorageFailed(outcome);
    }

    /// <summary>Returns a doubt only if the request waits no longer.</summary>
    /// <exception cref="OperationCanceledException">The request has stopped waiting.</exception>
    public ValueTask<WriteResult> CommitAsync(Change[] changes)
    {
        if (FindObstacle() is { } obstacle)
        {
            return new(obstacle);
        }

        return wait is null && fences is null
            ? Store.CommitAsync(changes, CancellationToken.None)
            : CommitAndResolveAsync(changes);
    }

    /// <summary>Reports a failure and waits. Returns false for any other result, and if the request waits no longer.</summary>
    public ValueTask<bool> TryAgainAsync(StoreOperation operation, WriteResult result, in SessionKey key)
    {
        if (wait is null || !result.IsOutage())
        {
            return new(false);
        }

        Judge(operation, result, key);
        return wait.TryAgainAsync(operation == StoreOperation.Delete ? Operation.Delete : Operation.Write);
    }

    /// <summary>Turns a result into an outcome. Of a request that waits, only the first failure is logged and counted.</summary>
    public Outcome Judge(StoreOperation operation, in WriteResult result, in SessionKey key)
    {
        var isFailure = result.Status is StoreStatus.Unavailable or StoreStatus.OutOfSpace;
        return isFailure && (wait?.Note(result) is false || IsStoppedByFence)
            ? Outcome.Unavailable
            : service.Failures.Judge(operation, result, key);
    }

    /// <summary>Turns an exception of the store into an outcome.</summary>
    public Outcome Judge(StoreOperation operation, Exception fault, in SessionKey key) =>
        fault is OperationCanceledException && Token.IsCancellationRequested
            ? Judge(operation, s_stopped, key)
            : service.Failures.Faulted(operation, fault, key.RequestId);

    public static StoreOperation OperationOf(Change[] changes) =>
        Array.Exists(changes, change => change.Kind is ChangeKind.Put or ChangeKind.Renew)
            ? StoreOperation.Write
            : StoreOperation.Delete;

    /// <summary>Why the request must not reach the store; null if it may.</summary>
    private WriteResult? FindObstacle()
    {
        if (service.HasLeftPool())
        {
            return s_leftPool;
        }

        return wait is { IsOver: true } ? s_stopped : null;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<WriteResult> CommitAndResolveAsync(Change[] changes)
    {
        var result = await Store.CommitAsync(fences is null ? changes : FencedChanges.Of(Store, changes, fences), Token);
        while (result.Resolve is { } resolve && await TryAgainAsync(OperationOf(changes), result, changes[0].Key))
        {
            result = await resolve(Token);
        }

        if (result.Status == StoreStatus.Exists && fences is not null)
        {
            await FencedChanges.NoteRaisedAsync(Store, fences, Token);
        }

        return result;
    }
}
