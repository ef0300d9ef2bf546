using Holdfast.Storage;

namespace Holdfast.Move;

/// <summary>Fails each request, because this instance cannot know where the sessions are. To answer "missing" would log users out.</summary>
/// <param name="isPermanent">False while the stores only do not answer.</param>
internal sealed class RefusingRoute(string reason, bool isPermanent = true) : IRoute
{
    public string Reason => reason;

    public ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken) => throw Refuse();

    public ValueTask<Snapshot> ReadManyAsync(
        IReadOnlyList<SessionKey> keys,
        WantsValue wantsValue,
        CancellationToken cancellationToken
    ) => throw Refuse();

    public ValueTask<WriteResult> CommitAsync(Change[] changes, CancellationToken cancellationToken) => throw Refuse();

    public ValueTask<KeyCount> CountAsync(int database, CancellationToken cancellationToken) => throw Refuse();

    public ValueTask<KeyPage> ListAsync(int database, long cursor, int count, CancellationToken cancellationToken) =>
        throw Refuse();

    private StoreFailedException Refuse() => new(reason) { IsPermanent = isPermanent };
}
