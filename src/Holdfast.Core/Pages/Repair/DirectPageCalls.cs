using Holdfast.Sessions;
using Holdfast.Telemetry;
using Holdfast.Transactions.Running;
using Holdfast.Values;

namespace Holdfast.Pages.Repair;

/// <summary>Calls the store for a work that outlasts its request. By default, each failure is an <see cref="AttemptException"/>.</summary>
/// <param name="guards">Conditions for each upload.</param>
internal class DirectPageCalls(IEntryStore store, params Change[] guards) : IPageCalls
{
    private static readonly WriteResult s_changed = WriteResult.Unavailable("a collection has changed during its check");

    public long NowMs => store.NowMs;

    public async ValueTask<Entry?[]> ReadAsync(List<SessionKey> keys)
    {
        var read = await store.ReadManyAsync(keys, static (_, _) => true, CancellationToken.None);
        await Task.Yield(); // an answer comes on a thread that serves clients
        return read.Result.Status == StoreStatus.Ok ? read.Entries : throw FailureOf(StoreOperation.Read, read.Result);
    }

    public async ValueTask UploadAsync(Change[] changes)
    {
        var result = await store.CommitAsync((Change[])[.. guards, .. changes], CancellationToken.None);
        await Task.Yield(); // a commit ends on the store's writing thread
        if (
            result.Status == StoreStatus.OutOfSpace
            && changes[^1] is { EndsAtMs: not 0 } keep
            && Databases.DatabaseOf(keep.Key.Utf8.Span) is null
        )
        {
            // Without the entry that keeps the upload, the sweeper frees the pages so far.
            await store.CommitOneAsync(new(ChangeKind.Delete, keep.Key), CancellationToken.None);
        }

        if (result.Status != StoreStatus.Ok)
        {
            throw FailureOf(StoreOperation.Write, result);
        }
    }

    public virtual ValueTask<Exception> ExplainStalePageAsync(SessionKey key) => new(new DamagedValueException());

    public virtual Exception FailureOf(StoreOperation operation, WriteResult result) =>
        new AttemptException(Attempt.Of(new(operation, result.IsConflict() ? s_changed : result with { Resolve = null })));
}
