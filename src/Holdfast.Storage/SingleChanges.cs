using System.Buffers;

namespace Holdfast.Storage;

/// <summary>Commits of one change.</summary>
public static class SingleChanges
{
    public static ValueTask<WriteResult> CommitOneAsync(
        this IEntryStore store,
        in Change change,
        CancellationToken cancellationToken
    ) => store.CommitAsync(new[] { change }, cancellationToken);

    /// <summary>Stores a string if the condition holds.</summary>
    public static ValueTask<WriteResult> PutAsync(
        this IEntryStore store,
        SessionKey key,
        in ReadOnlySequence<byte> value,
        SessionTtl ttl,
        Condition condition,
        CancellationToken cancellationToken
    ) =>
        store.CommitOneAsync(
            new Change(ChangeKind.Put, key, condition) { Value = value, EndsAtMs = ttl.EndFrom(store.NowMs) },
            cancellationToken
        );
}
