using Holdfast.Storage;

namespace Holdfast.Move;

/// <summary>An entry that each commit of a copy demands unchanged. Deleting it needs no space, and voids all that was fetched before.</summary>
/// <remarks>Each failure is a <see cref="StoreFailedException"/>.</remarks>
internal sealed class CopyTicket(SessionKey key, IEntryStore store)
{
    private const long TtlMs = TimeSpan.MillisecondsPerDay;

    public Change Revoke => new(ChangeKind.Delete, key);

    /// <summary>Runs work again until the ticket has held throughout.</summary>
    /// <param name="work">Fetches from the old store, and adds the changes that it gets to each of its commits.</param>
    public async Task<T> RunAsync<T>(Func<Change[], Task<T>> work)
    {
        // Such a store cannot check the ticket in the commit of another key. A full disk does not make it erase old entries either.
        if (!store.Supports(Need.MultiKeyCommits))
        {
            return await work([]);
        }

        for (var ticket = await ReadAsync(); ; )
        {
            if (ticket is not { } basis)
            {
                Change put = new(ChangeKind.Put, key, Condition.Absent)
                {
                    Value = new("1"u8.ToArray()),
                    EndsAtMs = store.NowMs + TtlMs,
                };
                (await store.CommitAsync(new[] { put }, CancellationToken.None)).ThrowIfFailed();
                ticket = await ReadAsync();
                continue;
            }

            var result = await work([new(ChangeKind.Check, key, Condition.SameValue) { Basis = basis }]);
            ticket = await ReadAsync();
            if (ticket?.Version == basis.Version)
            {
                return result;
            }
        }
    }

    private async Task<Entry?> ReadAsync()
    {
        var read = await store.ReadAsync(key, CancellationToken.None);
        read.Entry?.Value.Dispose();
        return read.Result.IsOkOrThrow() ? read.Entry!.Value with { Value = null! } : null;
    }
}
