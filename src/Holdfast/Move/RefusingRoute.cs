using Holdfast.Move.Old;
using Holdfast.Sessions;

namespace Holdfast.Move;

/// <summary>Fails each request, because this instance cannot know where the sessions are. To answer "missing" would log users out.</summary>
internal sealed class RefusingRoute(string reason) : IRoute
{
    public string Reason => reason;

    public ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken) =>
        throw new StoreFailedException(reason);

    public ValueTask<WriteResult> CommitAsync(Change[] changes, CancellationToken cancellationToken) =>
        throw new StoreFailedException(reason);

    public ValueTask<KeyCount> CountAsync(int database, CancellationToken cancellationToken) =>
        throw new StoreFailedException(reason);

    public ValueTask<KeyPage> ListAsync(int database, long cursor, int count, CancellationToken cancellationToken) =>
        throw new StoreFailedException(reason);
}
