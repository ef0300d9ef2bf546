using Holdfast.Records;
using Holdfast.Storage;
using Holdfast.Values;

namespace Holdfast.Pages.Repair;

/// <summary>Calls the store for a work that outlasts its request. Each failure of the store is a <see cref="StoreFailedException"/>.</summary>
/// <param name="guards">Conditions for each upload.</param>
public class DirectPageCalls(IEntryStore store, params Change[] guards) : IPageCalls
{
    private readonly RecordStore _records = new(store);

    public long NowMs => _records.NowMs;

    public async ValueTask<Entry?[]> ReadAsync(List<SessionKey> keys)
    {
        var read = await _records.ReadEntriesAsync(keys, withValues: true, CancellationToken.None);
        return read.Result.Status == StoreStatus.Ok ? read.Entries : throw StoreFailedException.Of(read.Result);
    }

    public async ValueTask UploadAsync(Change[] changes)
    {
        var result = await _records.CommitAsync([.. guards, .. changes], CancellationToken.None);
        if (
            result.Status == StoreStatus.OutOfSpace
            && changes[^1] is { EndsAtMs: not 0 } keep
            && Databases.DatabaseOf(keep.Key.Utf8.Span) is null
        )
        {
            // Without the entry that keeps the upload, the sweeper frees the pages so far.
            await _records.CommitAsync([new(ChangeKind.Delete, keep.Key)], CancellationToken.None);
        }

        if (result.Status != StoreStatus.Ok)
        {
            throw result.IsConflict() ? FailureOfConflict() : StoreFailedException.Of(result);
        }
    }

    public virtual ValueTask<Exception> ExplainStalePageAsync(SessionKey key) => new(new DamagedValueException());

    protected virtual StoreFailedException FailureOfConflict() => new("a collection has changed during its check");
}
