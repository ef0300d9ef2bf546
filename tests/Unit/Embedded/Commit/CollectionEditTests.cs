using Holdfast.Embedded.RocksDb;
using Holdfast.Sessions;
using Holdfast.Sessions.Contract;
using Xunit;
using static Holdfast.Sessions.Contract.EntryCalls;

namespace Holdfast.Embedded.Tests.Commit;

/// <summary>A small change of a large collection is a small write.</summary>
public sealed class CollectionEditTests : IDisposable
{
    private static readonly SessionKey s_key = Key("members");
    private static readonly string s_large = string.Concat(Enumerable.Range(0, 10_000).Select(number => $"{number:D10}"));

    private readonly DataFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Edits_are_small_and_hold_after_a_kill_a_merge_and_a_restart()
    {
        var value = s_large;
        await using (var store = Open(_folder))
        {
            await PutAsync(store, value);
            var before = JournalFiles.WrittenBytes(_folder.Data);
            for (var number = 0; number < 20; number++)
            {
                await PutAsync(store, value = value.Remove(1_000 * number, 10).Insert(1_000 * number, "new"));
            }

            Assert.Equal(StoreStatus.Ok, await store.Renew(s_key, lifeMs: 1_000_000_000));
            Assert.Equal(21 * JournalFiles.Sector, JournalFiles.WrittenBytes(_folder.Data) - before);
            await AssertHasAsync(store, value);
            using var killed = _folder.Copy();
            await using var started = Open(killed);
            await AssertHasAsync(started, value);

            await store.MergeAsync();
            await PutAsync(store, value += "after the merge");
            await PutAsync(store, value += " and once more");
        }

        await using var reopened = Open(_folder);
        await AssertHasAsync(reopened, value);
    }

    [Fact]
    public async Task The_stored_entry_stays_near_the_size_of_its_value()
    {
        await using var store = Open(_folder);
        var value = s_large;
        for (var number = 0; number < 150; number++)
        {
            await PutAsync(store, value = number < 100 ? value + "x" : value[..^1_500]);

            var count = await store.GetFeature<IKeyListing>()!.CountAsync(0, CancellationToken.None);
            Assert.InRange(count.Bytes, value.Length, value.Length * 1.13);
        }
    }

    [Fact]
    public async Task Writes_that_share_a_commit_with_a_delete_or_a_flush_leave_their_last_value()
    {
        await using var store = Open(_folder);
        Change[] between =
        [
            new(ChangeKind.Delete, s_key),
            Flush(0),
            Put(s_key, "small"),
            Put(s_key, s_large[..50_000], kind: EntryKind.Set),
        ];
        foreach (var (number, change) in between.Index())
        {
            await PutAsync(store, s_large);

            await Task.WhenAll(PutAsync(store, s_large + "a"), store.Commit(change), PutAsync(store, $"{s_large}{number}"));
            await PutAsync(store, $"{s_large}{number}!");

            var page = await store.GetFeature<ISealedExport>()!.ExportAsync(0, 0, CancellationToken.None);
            var opened = new EntryKey(s_key.Utf8.Span, new byte[EntryKey.DigestBytes]).Decrypt(page.Entries.Single().Bytes);
            Assert.Equal($"{s_large}{number}!", System.Text.Encoding.Latin1.GetString(opened));
        }
    }

    private static EmbeddedSessionStore Open(DataFolder folder) =>
        folder.Open(change: options => options.ListingSecret = new byte[32]);

    private static async Task PutAsync(EmbeddedSessionStore store, string value) =>
        Assert.Equal(StoreStatus.Ok, await store.Commit(Put(s_key, value, kind: EntryKind.Set)));

    private static async Task AssertHasAsync(EmbeddedSessionStore store, string value)
    {
        Assert.Equal(value, await store.Text(s_key));
        Assert.Equal(["members"], (await store.List(0)).Names);
    }
}
