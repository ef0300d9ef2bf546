using Holdfast.Move.Old;
using Holdfast.Pages;
using Holdfast.Sessions;

namespace Holdfast.Move;

/// <summary>How a copy reads and writes pages. Each failure is a <see cref="StoreFailedException"/>.</summary>
/// <param name="guards">Conditions for each upload.</param>
internal sealed class PageCalls(IEntryStore store, params Change[] guards) : IPageCalls
{
    public long NowMs => store.NowMs;

    /// <summary>Whether a page has not fitted its root.</summary>
    public bool HasMetStalePage { get; private set; }

    public static StoreFailedException Interrupted() => new("the copy of a large collection was interrupted, and starts again");

    public async ValueTask<Entry?[]> ReadAsync(List<SessionKey> keys)
    {
        var read = await store.ReadManyAsync(keys, static (_, _) => true, CancellationToken.None);
        await Task.Yield(); // an answer comes on a thread that serves clients
        StoreFailedException.IsOk(read.Result);
        return read.Entries;
    }

    public async ValueTask UploadAsync(Change[] changes)
    {
        var result = await store.CommitAsync((Change[])[.. guards, .. changes], CancellationToken.None);
        await Task.Yield();
        if (result.Status == StoreStatus.OutOfSpace)
        {
            // The last change keeps the upload. Without it, the sweeper frees the pages so far.
            await store.CommitOneAsync(new(ChangeKind.Delete, changes[^1].Key), CancellationToken.None);
        }

        if (!StoreFailedException.IsOk(result))
        {
            throw Interrupted();
        }
    }

    public ValueTask<Exception> ExplainStalePageAsync(SessionKey key)
    {
        HasMetStalePage = true;
        return new(Interrupted());
    }
}
