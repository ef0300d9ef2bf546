using Holdfast.Storage;

namespace Holdfast.Records;

/// <summary>Reads and writes the <see cref="RecordFamilies"/> outside a client's transaction. Thread-safe.</summary>
/// <remarks>
/// A store answers on a thread that serves clients, or on its only writing thread. Each method leaves that thread before it returns.
/// A method that returns no result of the store throws a <see cref="StoreFailedException"/> for a failure.
/// </remarks>
public sealed class RecordStore(IEntryStore store)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    public long NowMs => store.NowMs;

    /// <summary>With this timer, a commit in doubt waits until its outcome is known. Without one, it fails, and may have taken effect.</summary>
    public TimeProvider? DoubtTimer { get; init; }

    public async Task<OwnRecord> ReadAsync(SessionKey key, CancellationToken cancellationToken)
    {
        var read = await LeaveThreadAsync(store.ReadAsync(key, cancellationToken));
        read.Result.ThrowIfFailed();
        return OwnRecord.Take(key, read.Entry);
    }

    /// <summary>Reads the records at one moment, if the store can.</summary>
    public async Task<OwnRecord[]> ReadAsync(IReadOnlyList<SessionKey> keys, CancellationToken cancellationToken)
    {
        var read = await ReadEntriesAsync(keys, withValues: true, cancellationToken);
        read.Result.ThrowIfFailed();
        return [.. keys.Zip(read.Entries, OwnRecord.Take)];
    }

    /// <summary>Reads any entries without a copy. The caller disposes of their values.</summary>
    public Task<Snapshot> ReadEntriesAsync(
        IReadOnlyList<SessionKey> keys,
        bool withValues,
        CancellationToken cancellationToken
    ) => LeaveThreadAsync(store.ReadManyAsync(keys, (_, _) => withValues, cancellationToken));

    public async Task<WriteResult> CommitAsync(Change[] changes, CancellationToken cancellationToken)
    {
        var result = await LeaveThreadAsync(store.CommitAsync(changes, cancellationToken));
        while (DoubtTimer is not null && result.Resolve is { } resolve)
        {
            await Task.Delay(s_pause, DoubtTimer, cancellationToken);
            result = await LeaveThreadAsync(resolve(cancellationToken));
        }

        return result with
        {
            Resolve = null,
        };
    }

    /// <summary>Returns false if a condition has failed.</summary>
    public async Task<bool> TryCommitAsync(Change[] changes, CancellationToken cancellationToken) =>
        (await CommitAsync(changes, cancellationToken)).IsOkOrThrow();

    /// <summary>Compare-and-swap: reads a record, commits a change of it, and starts again if another writer was faster.</summary>
    /// <param name="decide">Returns the result, and a change from the record's methods or null for none.</param>
    public async Task<T> UpdateAsync<T>(
        SessionKey key,
        Func<OwnRecord, (T Result, Change? Change)> decide,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            var (result, change) = decide(await ReadAsync(key, cancellationToken));
            if (change is null || await TryCommitAsync([change.Value], cancellationToken))
            {
                return result;
            }
        }
    }

    private static async Task<T> LeaveThreadAsync<T>(ValueTask<T> call)
    {
        var answer = await call;
        await Task.Yield();
        return answer;
    }
}
