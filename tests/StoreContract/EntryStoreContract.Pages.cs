using Holdfast.Pages;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Storage.Contract;

/// <content>Paged collections, and the return of their space.</content>
public abstract partial class EntryStoreContract
{
    [Theory]
    [InlineData(EntryKind.Hash, 0)]
    [InlineData(EntryKind.Set, 1)]
    [InlineData(EntryKind.List, 15)]
    [InlineData(EntryKind.SortedSet, 300)]
    public async Task A_renewed_root_keeps_its_value_shows_its_id_and_is_listed_by_its_type(EntryKind kind, int database)
    {
        if (await RefusesLargeCollectionsAsync())
        {
            return;
        }

        var (owners, key, root) = (Store.Capabilities.PageOwners!, Key("a", database), "\a\0\0\0\0\0\0\0secret");
        await Store.Commit(Put(key, root, kind: kind.ToPaged()));

        Assert.Equal(StoreStatus.Ok, await Store.Renew(key, lifeMs: 60_000));

        Assert.Equal((kind.ToPaged(), root), ((await Store.Read(key))!.Value.Kind, await Store.Text(key)));
        Assert.Equal((WriteResult.Ok, 7), await owners.FindCollectionAsync(database, SealedEntry.NameOf(key), None));
        Assert.Equal((WriteResult.Ok, null), await owners.FindCollectionAsync(2, SealedEntry.NameOf(key), None));
        Assert.Equal(kind, Assert.Single((await Store.Capabilities.Listing!.ListAsync(database, 0, 10, None)).Keys).Kind);
    }

    [Fact]
    public async Task Each_owner_is_listed_once()
    {
        if (await RefusesLargeCollectionsAsync())
        {
            return;
        }

        var (owners, random) = (Store.Capabilities.PageOwners!, new Random(TestRun.Seed));
        long[] ids = [0, -1, long.MinValue, .. Enumerable.Range(0, 1100).Select(_ => random.NextInt64())];
        await Store.Commit([.. ids.Select(PageOwner.Of(Key("a"), lastNumber: 1).ToPut)]);

        (List<long> listed, var cursor) = ([], 0L);
        do
        {
            (_, var some, cursor) = await owners.ListAsync(cursor, None);
            listed.AddRange(some);
        } while (cursor != 0);

        Assert.Equal(ids.Order(), listed.Order());
    }

    [Theory]
    [InlineData("delete")]
    [InlineData("string")]
    [InlineData("collection")]
    [InlineData("flush")]
    [InlineData("expiry")]
    public async Task A_sweep_takes_only_the_pages_whose_root_is_gone(string end)
    {
        if (await RefusesLargeCollectionsAsync())
        {
            return;
        }

        var key = Key("a", 1);
        var kept = await StoredList.CreateAsync(Store, Key("a"), Store.NowMs + 1000, count: 20);
        await Store.Renew(Key("a"), lifeMs: 3_600_000);
        var gone = await StoredList.CreateAsync(Store, key, Store.NowMs + 1000);
        Assert.Equal((2, 1), (await Store.SweepPagesAsync(), await Store.Count(1)));

        await (
            end switch
            {
                "delete" => Store.Commit(new Change(ChangeKind.Delete, key)),
                "string" => Store.Commit(Put(key, "v")),
                "collection" => StoredList.CreateAsync(Store, key, count: 20),
                "flush" => Store.Commit(Flush(1)),
                _ => PassAsync(TimeSpan.FromMinutes(2)).AsTask(),
            }
        );
        await RemoveExpiredAsync();
        await Task.WhenAll(Store.SweepPagesAsync(), Other.SweepPagesAsync());

        Assert.Equal(0, await gone.CountEntriesAsync(Store));
        Assert.Equal(end == "collection" ? 2 : 1, await Store.SweepPagesAsync());
        await kept.AssertWholeAsync(Store, Key("a"));
    }

    [Fact]
    public async Task A_collection_that_is_renamed_during_a_sweep_keeps_its_pages()
    {
        if (await RefusesLargeCollectionsAsync())
        {
            return;
        }

        var owners = Store.Capabilities.PageOwners!;
        var list = await StoredList.CreateAsync(Store, Key("a"));
        DelayedOwners delayed = new(owners, () => list.RenameAsync(Other, Key("a"), Key("b")));

        await new PageSweeper(Store, delayed, TimeProvider.System, NullLogger.Instance).SweepAsync(None);

        Assert.Equal(1, await Store.SweepPagesAsync());
        await list.AssertWholeAsync(Store, Key("b"));
    }

    [Fact]
    public async Task The_next_sweep_finishes_one_that_was_cut_off()
    {
        if (await RefusesLargeCollectionsAsync())
        {
            return;
        }

        var list = await StoredList.CreateAsync(Store, Key("a"));
        var entries = await list.CountEntriesAsync(Store);
        await Store.Commit(new Change(ChangeKind.Delete, Key("a")));

        Assert.Null(await new OneCommitStore(Store).SweepPagesAsync());

        Assert.InRange(await list.CountEntriesAsync(Store), 1, entries - 1);
        Assert.Equal((0, 0), (await Store.SweepPagesAsync(), await list.CountEntriesAsync(Store)));
    }

    [Fact]
    public async Task A_sweep_spares_a_running_upload_and_an_abandoned_one_gets_no_root()
    {
        if (await RefusesLargeCollectionsAsync())
        {
            return;
        }

        var abandoned = await StoredList.UploadAsync(Store, Key("a"), count: 20, itemBytes: 40_000);
        Assert.NotEqual(0, await abandoned.CountEntriesAsync(Store));
        await PassAsync(TimeSpan.FromMinutes(2));
        var running = await StoredList.UploadAsync(Store, Key("b"), count: 20, itemBytes: 40_000);

        Assert.Equal(1, await Store.SweepPagesAsync());

        Assert.Equal(
            (StoreStatus.NotFound, 0),
            (await abandoned.CommitAsync(Store, Key("a")), await abandoned.CountEntriesAsync(Store))
        );
        Assert.Equal(StoreStatus.Ok, await running.CommitAsync(Store, Key("b")));
        await running.AssertWholeAsync(Store, Key("b"));
    }

    /// <summary>Lets something happen after a sweep has read an owner's record, and before it looks for the root.</summary>
    private sealed class DelayedOwners(IPageOwners owners, Func<Task> meanwhile) : IPageOwners
    {
        private Task? _happened;

        public ValueTask<(WriteResult Result, List<long> Collections, long Cursor)> ListAsync(
            long cursor,
            CancellationToken cancellationToken
        ) => owners.ListAsync(cursor, cancellationToken);

        public async ValueTask<(WriteResult Result, long? Collection)> FindCollectionAsync(
            int database,
            byte[] name,
            CancellationToken cancellationToken
        )
        {
            await (_happened ??= meanwhile());
            return await owners.FindCollectionAsync(database, name, cancellationToken);
        }
    }

    /// <summary>Has an outage after its first commit of several changes.</summary>
    private sealed class OneCommitStore(IEntryStore store) : IEntryStore
    {
        private int _commits;

        public long NowMs => store.NowMs;

        Capabilities IEntryStore.Capabilities => store.Capabilities;

        StoreTraits IEntryStore.Traits => store.Traits;

        StoreState IEntryStore.State => store.State;

        public ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken) =>
            store.ReadAsync(key, cancellationToken);

        public ValueTask<WriteResult> CommitAsync(ReadOnlyMemory<Change> changes, CancellationToken cancellationToken) =>
            changes.Length == 1 || _commits++ == 0
                ? store.CommitAsync(changes, cancellationToken)
                : new(WriteResult.Unavailable("cut off"));
    }
}
