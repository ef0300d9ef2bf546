using System.Buffers;

namespace Holdfast.Sessions;

/// <summary>The calls of <see cref="ISessionStore"/> as reads and commits, so that an engine has one way to write.</summary>
public static class SessionEntries
{
    /// <summary>Commits a single change.</summary>
    public static ValueTask<WriteResult> CommitOneAsync(
        this IEntryStore store,
        in Change change,
        CancellationToken cancellationToken
    ) => store.CommitAsync(new[] { change }, cancellationToken);

    /// <inheritdoc cref="ISessionStore.GetAsync"/>
    public static async ValueTask<ReadResult> GetSessionAsync(
        this IEntryStore store,
        SessionKey key,
        CancellationToken cancellationToken
    )
    {
        EntryResult read = await store.ReadAsync(key, cancellationToken).ConfigureAwait(false);
        return new ReadResult(read.Status, read.Entry?.Value, read.Reason);
    }

    /// <summary>Stores a session if the condition holds.</summary>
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

    /// <inheritdoc cref="ISessionStore.TouchAsync"/>
    public static async ValueTask<WriteResult> TouchSessionAsync(
        this IEntryStore store,
        SessionKey key,
        SessionTtl ttl,
        CancellationToken cancellationToken
    )
    {
        // Such a store reads for the condition anyway, and keeps both steps within one deadline.
        if (!store.Supports(key, Need.Conditions))
        {
            Change renewal = new(ChangeKind.Renew, key, Condition.Present) { EndsAtMs = ttl.EndFrom(store.NowMs) };
            return await store.CommitOneAsync(renewal, cancellationToken).ConfigureAwait(false);
        }

        EntryResult read = await store.ReadAsync(key, cancellationToken).ConfigureAwait(false);
        using SessionValue? value = read.Entry?.Value;
        return read.Entry is { } entry
            ? await store.RenewAsync(key, entry, ttl, Condition.Present, cancellationToken).ConfigureAwait(false)
            : new WriteResult(read.Status, read.Reason);
    }

    /// <summary>Renews an entry that was read, unless its value has been replaced.</summary>
    public static ValueTask<WriteResult> RenewServedAsync(
        this IEntryStore store,
        SessionKey key,
        in Entry served,
        SessionTtl ttl,
        CancellationToken cancellationToken
    ) => store.RenewAsync(key, served, ttl, Condition.SameValue, cancellationToken);

    private static ValueTask<WriteResult> RenewAsync(
        this IEntryStore store,
        SessionKey key,
        in Entry basis,
        SessionTtl ttl,
        Condition condition,
        CancellationToken cancellationToken
    ) =>
        ttl.IsMetBy(basis.Value.TtlSecondsLeft)
            ? new ValueTask<WriteResult>(WriteResult.Ok)
            : store.CommitOneAsync(
                new Change(ChangeKind.Renew, key, condition) { Basis = basis, EndsAtMs = ttl.EndFrom(store.NowMs) },
                cancellationToken
            );
}
