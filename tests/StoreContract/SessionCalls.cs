using System.Buffers;
using Holdfast.Engines.Cassandra;
using Holdfast.Storage;

namespace Holdfast.Testing;

/// <summary>The reads and commits of single strings, with TTLs in seconds.</summary>
internal static class SessionCalls
{
    extension(IEntryStore store)
    {
        /// <summary>True if the key lives in Kask's table, whose conditions are only reads before the write.</summary>
        public bool IsPlainKey(SessionKey key) => !store.Supports(key, Need.Conditions);

        public async ValueTask<ReadResult> GetAsync(SessionKey key, CancellationToken cancellationToken)
        {
            EntryResult read = await store.ReadAsync(key, cancellationToken).ConfigureAwait(false);
            return new ReadResult(read.Status, read.Entry?.Value, read.Reason);
        }

        public ValueTask<WriteResult> SetAsync(
            SessionKey key,
            ReadOnlySequence<byte> value,
            SessionTtl ttl,
            CancellationToken cancellationToken
        ) => store.PutAsync(key, value, ttl, Condition.Always, cancellationToken);

        public ValueTask<WriteResult> SetIfAbsentAsync(
            SessionKey key,
            ReadOnlySequence<byte> value,
            SessionTtl ttl,
            CancellationToken cancellationToken
        ) => store.PutAsync(key, value, ttl, Condition.Absent, cancellationToken);

        public ValueTask<WriteResult> SetIfPresentAsync(
            SessionKey key,
            ReadOnlySequence<byte> value,
            SessionTtl ttl,
            CancellationToken cancellationToken
        ) => store.PutAsync(key, value, ttl, Condition.Present, cancellationToken);

        /// <summary>Renews whatever the key has.</summary>
        public async ValueTask<WriteResult> TouchAsync(SessionKey key, SessionTtl ttl, CancellationToken cancellationToken)
        {
            // Kask's table reads for the condition anyway, and keeps both steps within one deadline.
            if (store.IsPlainKey(key))
            {
                Change renewal = new(ChangeKind.Renew, key, Condition.Present) { EndsAtMs = ttl.EndFrom(store.NowMs) };
                return await store.CommitOneAsync(renewal, cancellationToken).ConfigureAwait(false);
            }

            EntryResult read = await store.ReadAsync(key, cancellationToken).ConfigureAwait(false);
            using SessionValue? value = read.Entry?.Value;
            return read.Entry is { } entry
                ? await RenewEntryAsync(store, key, entry, ttl, Condition.Present, cancellationToken).ConfigureAwait(false)
                : new WriteResult(read.Status, read.Reason);
        }

        /// <summary>Renews an entry that was read, unless its value has been replaced.</summary>
        public ValueTask<WriteResult> RenewAsync(
            SessionKey key,
            SessionValue served,
            SessionTtl ttl,
            CancellationToken cancellationToken
        ) => RenewEntryAsync(store, key, served.Entry, ttl, Condition.SameValue, cancellationToken);

        public ValueTask<WriteResult> DeleteAsync(SessionKey key, CancellationToken cancellationToken) =>
            store.CommitOneAsync(new Change(ChangeKind.Delete, key), cancellationToken);

        public ValueTask<WriteResult> DeleteIfPresentAsync(SessionKey key, CancellationToken cancellationToken) =>
            store.CommitOneAsync(new Change(ChangeKind.Delete, key, Condition.Present), cancellationToken);
    }

    extension(CassandraSessionStore store)
    {
        public ValueTask<ReadResult> GetAsync(SessionKey key, CancellationToken cancellationToken) =>
            store.KasksTable.GetAsync(key, cancellationToken);

        public ValueTask<WriteResult> SetAsync(
            SessionKey key,
            ReadOnlySequence<byte> value,
            SessionTtl ttl,
            CancellationToken cancellationToken
        ) => store.KasksTable.SetAsync(key, value, ttl, cancellationToken);

        public ValueTask<WriteResult> SetIfAbsentAsync(
            SessionKey key,
            ReadOnlySequence<byte> value,
            SessionTtl ttl,
            CancellationToken cancellationToken
        ) => store.KasksTable.SetIfAbsentAsync(key, value, ttl, cancellationToken);

        public ValueTask<WriteResult> SetIfPresentAsync(
            SessionKey key,
            ReadOnlySequence<byte> value,
            SessionTtl ttl,
            CancellationToken cancellationToken
        ) => store.KasksTable.SetIfPresentAsync(key, value, ttl, cancellationToken);

        public ValueTask<WriteResult> TouchAsync(SessionKey key, SessionTtl ttl, CancellationToken cancellationToken) =>
            store.KasksTable.TouchAsync(key, ttl, cancellationToken);

        public ValueTask<WriteResult> RenewAsync(
            SessionKey key,
            SessionValue served,
            SessionTtl ttl,
            CancellationToken cancellationToken
        ) => store.KasksTable.RenewAsync(key, served, ttl, cancellationToken);

        public ValueTask<WriteResult> DeleteAsync(SessionKey key, CancellationToken cancellationToken) =>
            store.KasksTable.DeleteAsync(key, cancellationToken);

        public ValueTask<WriteResult> DeleteIfPresentAsync(SessionKey key, CancellationToken cancellationToken) =>
            store.KasksTable.DeleteIfPresentAsync(key, cancellationToken);
    }

    private static ValueTask<WriteResult> RenewEntryAsync(
        IEntryStore store,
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
