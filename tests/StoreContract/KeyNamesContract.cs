using Microsoft.Extensions.Time.Testing;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Storage.Contract;

/// <summary>What a store with sealed names does for entries from before its secret.</summary>
public abstract class KeyNamesContract : IAsyncDisposable
{
    private IEntryStore _store = null!;

    protected FakeTimeProvider Clock { get; } = new();

    private IKeyNames Names => _store.Capabilities.KeyNames!;

    public virtual async ValueTask DisposeAsync()
    {
        await CloseAsync();
        GC.SuppressFinalize(this);
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(2, 20)]
    public async Task A_read_reports_an_unlisted_key_whose_name_changes_neither_version_nor_expiry(byte earlier, int database)
    {
        var (key, large, text) = (Key("a", database), Key("large", database), new string('x', 1_200_000));
        await RestartAsync(earlier);
        await _store.Commit(
            Put(key, "v", _store.NowMs + 60_000),
            Put(large, text, kind: EntryKind.Hash),
            Put(Key("idle", database), "v")
        );
        await RestartAsync(1);
        List<SessionKey> reported = [];
        Names.Rules!.NoteUnlisted = reported.Add;
        var before = (await _store.Read(key))!.Value;
        await _store.ReadManyAsync([large], (_, _) => false, default);
        Clock.Advance(TimeSpan.FromSeconds(7));

        Assert.Equal(WriteResult.Ok, await Names.StoreAsync(reported, default));

        Assert.Equal(
            StoreStatus.Ok,
            await _store.Commit(new Change(ChangeKind.Check, key, Condition.Unchanged) { Basis = before })
        );
        Assert.Equal(("v", text), (await _store.Text(key), await _store.Text(large)));
        Assert.Equal([key, large], reported);
        await RestartAsync(1);
        Assert.Equal(["a", "large"], (await _store.List(database)).Names);
        var after = (await _store.Read(key))!.Value;
        Assert.Equal((before.EndsAtMs, EntryKind.Hash), (after.EndsAtMs, (await _store.Read(large))!.Value.Kind));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_concurrent_delete_flush_or_write_wins(bool givesTtl)
    {
        await RestartAsync(0);
        var databases = Enumerable.Range(0, 30).ToList();
        await _store.Commit([.. databases.Select(database => Put(Key("a", database), "old"))]);
        await RestartAsync(1);
        foreach (var database in databases)
        {
            var key = Key("a", database);
            Change[] changes = [Put(key, "new"), new(ChangeKind.Delete, key), Flush(database)];
            var page = await PageAsync(database);

            Task rewrite = givesTtl
                ? Names.ExpireAsync(page.UnlistedWithoutTtl!, _store.NowMs + 1, default)
                : Names.StoreAsync([key], default);
            await Task.WhenAll(rewrite, _store.Commit(changes[database % 3]));

            Assert.Equal(database % 3 == 0 ? "new" : null, await _store.Text(key));
            Assert.Equal(0, (await _store.Read(key))?.EndsAtMs ?? 0);
        }
    }

    [Fact]
    public async Task Only_unlisted_keys_without_a_TTL_get_one_and_they_stay_readable_until_then()
    {
        await RestartAsync(0);
        var endsAtMs = _store.NowMs + 60_000;
        await _store.Commit(
            Put(Key("idle"), "v"),
            Put(Key("used"), "v"),
            Put(Key("timed"), "v", endsAtMs + 1),
            Put(Key("named"), "v")
        );
        await RestartAsync(1);
        var unlisted = (await PageAsync(0)).UnlistedWithoutTtl!;
        await Names.StoreAsync([Key("named")], default);
        await _store.Read(Key("idle"));
        await _store.Read(Key("idle")); // into a cache, if there is one

        Assert.Equal((WriteResult.Ok, 2), await Names.ExpireAsync(unlisted, endsAtMs, default));

        Assert.Equal(endsAtMs, (await _store.Read(Key("idle")))!.Value.EndsAtMs);
        await RestartAsync(1);
        await Names.StoreAsync([Key("used")], default);
        Assert.Equal(("v", "v"), (await _store.Text(Key("idle")), await _store.Text(Key("used"))));
        Assert.Equal(["named", "used"], (await _store.List(0)).Names);
        var exported = await _store.Capabilities.SealedExport!.ExportAsync(0, 0, default);
        Assert.All(exported.Entries, entry => Assert.InRange(entry.Bytes[0], 1, 2));
        Clock.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal((null, null, 2), (await _store.Text(Key("idle")), await _store.Text(Key("used")), await _store.Count(0)));
    }

    [Fact]
    public async Task The_previous_secret_lists_its_keys_until_they_have_the_new_one()
    {
        await RestartAsync(2, previous: 1);
        Names.Rules!.SealsWithPrevious = true;
        await _store.Commit(Put(Key("a"), "v"));
        await _store.Renew(Key("a"), 60_000);
        var before = (await _store.Read(Key("a")))!.Value;
        Names.Rules.SealsWithPrevious = false;
        await _store.Commit(Put(Key("b"), "v"));
        Assert.Equal(["a", "b"], (await _store.List(0)).Names);

        await Names.StoreAsync([Assert.Single((await PageAsync(0)).OfPreviousSecret!)], default);

        Assert.Equal(
            StoreStatus.Ok,
            await _store.Commit(new Change(ChangeKind.Check, Key("a"), Condition.Unchanged) { Basis = before })
        );
        Assert.Null((await PageAsync(0)).OfPreviousSecret);
        await RestartAsync(2);
        Assert.Equal(["a", "b"], (await _store.List(0)).Names);
    }

    [Fact]
    public async Task A_root_keeps_its_pages_when_it_gets_an_expiry_and_a_name()
    {
        await RestartAsync(0);
        var list = await StoredList.CreateAsync(_store, Key("a"), count: 20);
        await RestartAsync(1);

        Assert.Equal(
            (WriteResult.Ok, 1),
            await Names.ExpireAsync((await PageAsync(0)).UnlistedWithoutTtl!, _store.NowMs + 1000, default)
        );
        Assert.Equal(1, await _store.SweepPagesAsync());
        await list.AssertWholeAsync(_store, Key("a"));

        await Names.StoreAsync([Key("a")], default);
        await RestartAsync(1);
        Assert.Equal(["a"], (await _store.List(0)).Names);
        Assert.Equal(1, await _store.SweepPagesAsync());
        await list.AssertWholeAsync(_store, Key("a"));
    }

    /// <summary>Opens the same data each time, with <see cref="Clock"/>.</summary>
    protected abstract Task<IEntryStore> OpenAsync(byte[] secret, byte[] previous);

    private ValueTask<KeyPage> PageAsync(int database) => _store.Capabilities.Listing!.ListAsync(database, 0, 100, default);

    private ValueTask CloseAsync() => (_store as IAsyncDisposable)?.DisposeAsync() ?? default;

    /// <summary>0 stands for no secret.</summary>
    private async Task RestartAsync(byte secret, byte previous = 0)
    {
        await CloseAsync();
        _store = await OpenAsync(BytesOf(secret), BytesOf(previous));

        static byte[] BytesOf(byte number) => [.. Enumerable.Repeat(number, number == 0 ? 0 : 32)];
    }
}
