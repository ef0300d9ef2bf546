using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Storage.Contract;

/// <content>Conditions on one key hold across two instances.</content>
public abstract partial class EntryStoreContract
{
    [Theory]
    [InlineData(EntryKind.Bytes, 0)]
    [InlineData(EntryKind.Hash, 0)]
    [InlineData(EntryKind.Set, 1)]
    [InlineData(EntryKind.List, 1)]
    [InlineData(EntryKind.SortedSet, 1)]
    public async Task An_entry_keeps_its_kind_and_its_exact_end(EntryKind kind, int database)
    {
        if (await RefusesConditionsAsync())
        {
            return;
        }

        var (key, end) = (Key("\0\u00ff", database), Store.NowMs + 3_600_123);
        await Store.Commit(Put(key, "v", end, kind));
        var written = (await Other.Read(key))!.Value;

        await Other.Commit(new Change(ChangeKind.Renew, key, Condition.Present) { EndsAtMs = end + 1 });

        var renewed = (await Store.Read(key))!.Value;
        Assert.Equal((kind, end, kind, end + 1), (written.Kind, written.EndsAtMs, renewed.Kind, renewed.EndsAtMs));
        Assert.Equal("v", await Store.Text(key));
    }

    [Fact]
    public async Task An_ended_and_a_deleted_entry_are_absent()
    {
        if (await RefusesConditionsAsync())
        {
            return;
        }

        var key = Key("lock");
        var create = Put(key, "v") with { Condition = Condition.Absent };
        await Store.Commit(Put(key, "ended", endsAtMs: Store.NowMs - 1));

        Assert.Equal(StoreStatus.NotFound, await Other.Commit(new Change(ChangeKind.Renew, key, Condition.Present)));
        Assert.Equal((StoreStatus.Ok, StoreStatus.Exists), (await Other.Commit(create), await Store.Commit(create)));
        await Store.Commit(new Change(ChangeKind.Delete, key));
        Assert.Null(await Other.Text(key));
        Assert.Equal(StoreStatus.Ok, await Other.Commit(create));
    }

    [Fact]
    public async Task Each_race_for_a_key_has_one_winner()
    {
        if (await RefusesConditionsAsync())
        {
            return;
        }

        for (var race = 0; race < 30; race++)
        {
            var create = Put(Key($"race{race}"), "v") with { Condition = Condition.Absent };

            var results = await Task.WhenAll(Store.Commit(create), Other.Commit(create));

            Assert.Equal([StoreStatus.Ok, StoreStatus.Exists], results.Order());
        }
    }

    [Fact]
    public async Task Two_writers_lose_nothing_and_apply_nothing_twice()
    {
        if (await RefusesConditionsAsync())
        {
            return;
        }

        var key = Key("log");
        await Store.Commit(Put(key, ""));

        await Task.WhenAll(AppendAsync(Store, 'a'), AppendAsync(Other, 'b'));

        Assert.Equal(new string('a', 20) + new string('b', 20), string.Concat((await Store.Text(key))!.Order()));

        async Task AppendAsync(IEntryStore store, char letter)
        {
            for (var done = 0; done < 20; )
            {
                var basis = (await store.Read(key))!.Value;
                var longer = Put(key, System.Text.Encoding.Latin1.GetString(basis.Value.Copy()) + letter);
                var status = await store.Commit(longer with { Condition = Condition.Unchanged, Basis = basis });
                Assert.Contains(status, new[] { StoreStatus.Ok, StoreStatus.Exists });
                done += status == StoreStatus.Ok ? 1 : 0;
            }
        }
    }

    [Fact]
    public async Task A_rename_whose_source_has_changed_writes_nothing()
    {
        if (await RefusesConditionsAsync())
        {
            return;
        }

        var (from, to) = (Key("from"), Key("to"));
        await Store.Commit(Put(from, "first"));
        var basis = (await Store.Read(from))!.Value;
        await Other.Commit(Put(from, "second"));

        var status = await Store.Commit(new(ChangeKind.Delete, from, Condition.Unchanged) { Basis = basis }, Put(to, "first"));

        Assert.Equal((StoreStatus.Exists, "second", null), (status, await Store.Text(from), await Store.Text(to)));
    }
}
