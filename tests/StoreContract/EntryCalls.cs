using System.Text;
using Holdfast.Pages;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Storage.Contract;

/// <summary>The calls of an entry store in the words of a test.</summary>
internal static class EntryCalls
{
    public static SessionKey Key(string name, int database = 0) => Databases.KeyOf(database, Encoding.Latin1.GetBytes(name));

    public static Change Put(SessionKey key, string value, long endsAtMs = 0, EntryKind kind = EntryKind.Bytes) =>
        new(ChangeKind.Put, key)
        {
            Value = new(Encoding.Latin1.GetBytes(value)),
            EndsAtMs = endsAtMs,
            EntryKind = kind,
        };

    public static Change Flush(int database) => new(ChangeKind.Flush, Key("", database));

    public static async Task<StoreStatus> Commit(this IEntryStore store, params Change[] changes) =>
        (await store.CommitAsync(changes, CancellationToken.None)).Status;

    /// <summary>The value is left to the garbage collector, so the entry can be a basis.</summary>
    public static async Task<Entry?> Read(this IEntryStore store, SessionKey key)
    {
        var read = await store.ReadAsync(key, CancellationToken.None);
        Assert.Equal(read.Entry is null ? StoreStatus.NotFound : StoreStatus.Ok, read.Status);
        return read.Entry;
    }

    public static async Task<string?> Text(this IEntryStore store, SessionKey key) =>
        await store.Read(key) is { } entry ? Encoding.Latin1.GetString(entry.Value.Copy()) : null;

    public static async Task<StoreStatus> Renew(this IEntryStore store, SessionKey key, long lifeMs) =>
        await store.Commit(
            new Change(ChangeKind.Renew, key, Condition.Unchanged)
            {
                Basis = (await store.Read(key))!.Value,
                EndsAtMs = store.NowMs + lifeMs,
            }
        );

    /// <summary>Returns how many paged collections are left; null after an outage.</summary>
    public static async Task<int?> SweepPagesAsync(this IEntryStore store)
    {
        PageSweeper sweeper = new(store, store.Capabilities.PageOwners!, TimeProvider.System, NullLogger.Instance);
        await sweeper.SweepAsync(CancellationToken.None);
        return sweeper.Collections;
    }

    public static async Task<long> Count(this IEntryStore store, int database) =>
        (await store.Capabilities.Listing!.CountAsync(database, CancellationToken.None)).Keys;

    public static async Task<(List<string> Names, int Unlisted)> List(this IEntryStore store, int database)
    {
        (List<string> Names, int Unlisted) all = ([], 0);
        KeyPage page = default;
        do
        {
            page = await store.Capabilities.Listing!.ListAsync(database, page.Cursor, 7, CancellationToken.None);
            all.Names.AddRange(page.Keys.Select(listed => Encoding.Latin1.GetString(Databases.NameOf(listed.Key).Span)));
            all.Unlisted += page.Unlisted;
        } while (page.Cursor != 0);

        all.Names.Sort(StringComparer.Ordinal);
        return all;
    }
}
