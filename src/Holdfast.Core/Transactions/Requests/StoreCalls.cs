using Holdfast.Records;
using Holdfast.Storage;
using Holdfast.Telemetry;

namespace Holdfast.Transactions.Requests;

/// <summary>Calls the store for one request, once, with the request's deadline and fences.</summary>
public readonly struct StoreCalls(Request request)
{
    public static WriteResult Stopped { get; } = WriteResult.Unavailable("the command has stopped waiting for the storage");

    private IEntryStore Store => request.Gate.Store;

    /// <summary>Why the request must not reach the store; null if it may.</summary>
    private WriteResult? Obstacle => request.Gate.Obstacle ?? (request.IsStopped ? Stopped : null);

    public ValueTask<EntryResult> ReadAsync(SessionKey key) =>
        Obstacle is { } obstacle ? new(EntryResult.Failed(obstacle)) : Store.ReadAsync(key, request.Token);

    /// <summary>Returns null for a missing key.</summary>
    /// <exception cref="AttemptException">The read has failed.</exception>
    public Entry? EntryOf(in EntryResult read, in SessionKey key)
    {
        ThrowIfFailed(read.Status == StoreStatus.NotFound ? WriteResult.Ok : read.Result, key);
        request.Gate.NoteServedRead();
        return read.Entry;
    }

    /// <inheritdoc cref="EntryOf" path="/exception"/>
    public async ValueTask<bool> ExistsAsync(SessionKey key)
    {
        using var value = EntryOf(await ReadAsync(key), key)?.Value;
        return value is not null;
    }

    /// <inheritdoc cref="EntryOf" path="/exception"/>
    public async ValueTask<OwnRecord> ReadRecordAsync(SessionKey key) => OwnRecord.Take(key, EntryOf(await ReadAsync(key), key));

    /// <inheritdoc cref="EntryOf" path="/exception"/>
    public async ValueTask<Snapshot> ReadManyAsync(List<SessionKey> keys, WantsValue wantsValue)
    {
        var read = Obstacle is { } obstacle
            ? Snapshot.Failed(obstacle)
            : await Store.ReadManyAsync(keys, wantsValue, request.Token);
        ThrowIfFailed(read.Result, keys[0]);
        request.Gate.NoteServedRead();
        return read;
    }

    /// <summary>For the other questions to the store, such as a count.</summary>
    /// <inheritdoc cref="EntryOf" path="/exception"/>
    public async ValueTask<T> AskAsync<T>(Func<CancellationToken, ValueTask<T>> call, Func<T, WriteResult> resultOf)
    {
        T answer = default!;
        ThrowIfFailed(Obstacle ?? resultOf(answer = await call(request.Token)), default);
        return answer;
    }

    public ValueTask<WriteResult> CommitAsync(Change[] changes) =>
        Obstacle is { } obstacle
            ? new(obstacle)
            : Store.CommitAsync(
                request.Client.Fences is { } fences ? FencedChanges.Of(Store, changes, fences) : changes,
                request.Token
            );

    /// <summary>For changes that no client sees. They need no fence, and a doubt about them needs no answer.</summary>
    public async ValueTask<WriteResult> CommitOwnAsync(Change[] changes) =>
        Obstacle ?? await new RecordStore(Store).CommitAsync(changes, request.Token);

    private static void ThrowIfFailed(in WriteResult result, in SessionKey key)
    {
        if (result.Status != StoreStatus.Ok)
        {
            throw new AttemptException(Attempt.Of(new(StoreOperation.Read, result with { Resolve = null }, key)));
        }
    }
}
