using Holdfast.Sessions;
using Holdfast.Telemetry;
using Holdfast.Transactions.Running;
using Holdfast.Values;

namespace Holdfast.Pages.Repair;

/// <summary>Calls the store for a work that outlasts its request. Each failure is an <see cref="AttemptException"/>.</summary>
internal sealed class DirectPageCalls(IEntryStore store) : IPageCalls
{
    private static readonly WriteResult s_changed = WriteResult.Unavailable("a collection has changed during its check");

    public long NowMs => store.NowMs;

    public async ValueTask<Entry?[]> ReadAsync(List<SessionKey> keys)
    {
        var read = await store.ReadManyAsync(keys, static (_, _) => true, CancellationToken.None);
        return read.Result.Status == StoreStatus.Ok ? read.Entries : throw FailureOf(StoreOperation.Read, read.Result);
    }

    public async ValueTask UploadAsync(Change[] changes)
    {
        var result = await store.CommitAsync(changes, CancellationToken.None);
        await Task.Yield(); // a commit ends on the store's writing thread
        if (result.Status != StoreStatus.Ok)
        {
            throw FailureOf(StoreOperation.Write, result);
        }
    }

    public ValueTask<Exception> ExplainStalePageAsync(SessionKey key) => new(new DamagedValueException());

    private static AttemptException FailureOf(StoreOperation operation, WriteResult result) =>
        new(Attempt.Of(new(operation, result.IsConflict() ? s_changed : result with { Resolve = null })));
}
