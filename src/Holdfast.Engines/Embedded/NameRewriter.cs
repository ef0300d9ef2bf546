using Holdfast.Engines.Embedded.Commit;
using Holdfast.Engines.Embedded.Journaling;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage;
using Holdfast.Storage.Sealing;

namespace Holdfast.Engines.Embedded;

/// <summary>Prepares each <see cref="EntryRewrite"/> on the thread pool, so that the commit thread only compares and copies.</summary>
/// <param name="ids">Null if no ids are stored.</param>
internal sealed class NameRewriter(
    CurrentDatabase current,
    RecentWrites recent,
    IdSeal? ids,
    ValueSecrets secrets,
    Func<WriteRequest, CancellationToken, ValueTask<WriteResult>> commit
) : IKeyNames
{
    /// <summary>The writes of clients share the commit, so it stays small.</summary>
    private const int CommitBytes = 256 * 1024;

    public NamingRules? Rules => ids?.Rules;

    public ValueSecrets Secrets => secrets;

    public Task<WriteResult> StoreAsync(IReadOnlyList<SessionKey> keys, CancellationToken cancellationToken) =>
        SealAgainAsync(keys, (key, entry) => key.WithSealedId(entry, ids!), cancellationToken);

    public Task<WriteResult> AddSecretAsync(IReadOnlyList<SessionKey> keys, CancellationToken cancellationToken) =>
        SealAgainAsync(keys, (key, entry) => key.WithSecret(entry, ids), cancellationToken);

    public Task<(WriteResult Result, int Changed)> DeleteAsync(
        IReadOnlyList<UnlistedEntry> entries,
        CancellationToken cancellationToken
    ) => ReplaceAsync(entries, static _ => [], cancellationToken);

    public Task<(WriteResult Result, int Changed)> ExpireAsync(
        IReadOnlyList<UnlistedEntry> entries,
        long endsAtMs,
        CancellationToken cancellationToken
    ) => ReplaceAsync(entries, entry => AddedExpiry.AddTo(entry, endsAtMs), cancellationToken);

    private async Task<WriteResult> SealAgainAsync(
        IReadOnlyList<SessionKey> keys,
        Func<EntryKey, ReadOnlySpan<byte>, byte[]?> seal,
        CancellationToken cancellationToken
    )
    {
        return (await RewriteAsync(keys, Prepare, cancellationToken).ConfigureAwait(false)).Result;

        EntryRewrite? Prepare(RocksDatabase database, SessionKey id)
        {
            EntryKey key = new(id.Utf8.Span, stackalloc byte[EntryKey.DigestBytes], secrets);
            using PinnedEntry entry = recent.Get(database, key);
            return seal(key, entry.Bytes) is { } after ? new(key.Stored.ToArray(), entry.Bytes.ToArray(), after) : null;
        }
    }

    private Task<(WriteResult Result, int Changed)> ReplaceAsync(
        IReadOnlyList<UnlistedEntry> entries,
        Func<ReadOnlySpan<byte>, byte[]> replace,
        CancellationToken cancellationToken
    )
    {
        return RewriteAsync(entries, Prepare, cancellationToken);

        EntryRewrite? Prepare(RocksDatabase database, UnlistedEntry unlisted)
        {
            using PinnedEntry entry = recent.GetStored(database, unlisted.StoredKey);
            return entry.Bytes.StartsWith(unlisted.Header)
                ? new(unlisted.StoredKey, entry.Bytes.ToArray(), replace(entry.Bytes))
                : null;
        }
    }

    private async Task<(WriteResult Result, int Changed)> RewriteAsync<T>(
        IReadOnlyList<T> items,
        Func<RocksDatabase, T, EntryRewrite?> prepare,
        CancellationToken cancellationToken
    )
    {
        (int next, int changed) = (0, 0);
        try
        {
            while (await Task.Run(PrepareSome, cancellationToken).ConfigureAwait(false) is [_, ..] rewrites)
            {
                WriteResult result = await commit(new WriteRequest(default) { Rewrites = rewrites }, cancellationToken)
                    .ConfigureAwait(false);
                if (result.Status != StoreStatus.Ok)
                {
                    return (result, changed);
                }

                changed += rewrites.Count(rewrite => rewrite.IsApplied);
            }

            return (WriteResult.Ok, changed);
        }
        catch (RocksDbException error)
        {
            return (error.ToResult(), changed);
        }

        List<EntryRewrite> PrepareSome()
        {
            using RocksDatabase database = current.TryAcquire() ?? throw new RocksDbException(CurrentDatabase.Reopening);
            List<EntryRewrite> some = [];
            for (long bytes = 0; next < items.Count && bytes < CommitBytes; next++)
            {
                if (prepare(database, items[next]) is { } rewrite)
                {
                    some.Add(rewrite);
                    bytes += rewrite.Before.Length;
                }
            }

            return some;
        }
    }
}
