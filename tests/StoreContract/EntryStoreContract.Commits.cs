using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Storage.Contract;

/// <content>Conditions on versions, commits of several keys, and databases.</content>
public abstract partial class EntryStoreContract
{
    private SessionKey A => Key("a");

    private SessionKey B => Key("b");

    [Theory]
    [InlineData(EntryKind.Bytes)]
    [InlineData(EntryKind.Hash)]
    [InlineData(EntryKind.Set)]
    [InlineData(EntryKind.List)]
    [InlineData(EntryKind.SortedSet)]
    public async Task An_entry_keeps_its_kind_and_its_end_through_a_renewal(EntryKind kind)
    {
        if (await RefusesMultiKeyCommitsAsync())
        {
            return;
        }

        var end = Store.NowMs + 3_600_123;
        await Store.Commit(Put(A, "v", end, kind));
        var written = (await Store.Read(A))!.Value;

        await Store.Commit(new Change(ChangeKind.Renew, A, Condition.Present) { EndsAtMs = end + 1 });

        var renewed = (await Store.Read(A))!.Value;
        Assert.Equal((kind, end), (written.Kind, written.EndsAtMs));
        Assert.Equal(
            (kind, end + 1, written.Version, "v"),
            (renewed.Kind, renewed.EndsAtMs, renewed.Version, await Store.Text(A))
        );
    }

    [Fact]
    public async Task A_commit_with_one_broken_condition_changes_nothing()
    {
        if (await RefusesConditionsAsync())
        {
            return;
        }

        await Store.Commit(Put(A, "old"));
        var basis = (await Store.Read(A))!.Value;
        await Store.Commit(Put(A, "old"));

        Assert.Equal(
            StoreStatus.Exists,
            await Store.Commit(Put(B, "new"), new(ChangeKind.Check, A, Condition.Unchanged) { Basis = basis })
        );
        Assert.Equal(StoreStatus.Exists, await Store.Commit(Put(B, "new"), Put(A, "new") with { Condition = Condition.Absent }));
        Assert.Equal(
            StoreStatus.NotFound,
            await Store.Commit(new(ChangeKind.Delete, A), Put(B, "new") with { Condition = Condition.Present })
        );

        Assert.Equal(("old", null), (await Store.Text(A), await Store.Text(B)));
    }

    [Fact]
    public async Task A_commit_of_hundreds_of_keys_judges_each_condition_as_a_small_one_does()
    {
        if (await RefusesMultiKeyCommitsAsync())
        {
            return;
        }

        Change[] deletes = [.. Enumerable.Range(0, 300).Select(key => new Change(ChangeKind.Delete, Key($"bulk{key}")))];
        await Store.Commit(Put(A, "v"));
        var live = (await Store.Read(A))!.Value;
        foreach (
            var check in from key in new[] { A, Key("missing") }
            from condition in Enum.GetValues<Condition>()
            from basis in new[] { live, live with { Version = live.Version + 1 }, live with { EndsAtMs = 1 } }
            select new Change(ChangeKind.Check, key, condition) { Basis = basis }
        )
        {
            await Store.Commit(Put(B, "old"), Put(deletes[0].Key, "old"));
            var expected = check.Judge(check.Key == A ? live : null).Status;

            Assert.Equal(expected, await Store.Commit([.. deletes, Put(B, "new"), check]));
            Assert.Equal(
                expected == StoreStatus.Ok ? ("new", null) : ("old", "old"),
                (await Store.Text(B), await Store.Text(deletes[0].Key))
            );
        }
    }

    [Fact]
    public async Task A_fence_that_has_let_commits_pass_stops_them_once_it_is_raised()
    {
        if (await RefusesMultiKeyCommitsAsync())
        {
            return;
        }

        var fence = Fence.KeyOf(Convert.ToHexString(A.Utf8.Span));
        Change check = new(ChangeKind.Check, fence, Condition.Absent);
        Assert.Equal(StoreStatus.Ok, await Store.Commit(Put(A, "first"), check));
        Assert.Equal(StoreStatus.Ok, await Store.Commit(Put(A, "second"), check));

        await Store.Commit(Put(fence, "1"));

        Assert.Equal(StoreStatus.Exists, await Store.Commit(Put(A, "late"), check));
        Assert.Equal("second", await Store.Text(A));
    }

    [Fact]
    public async Task A_write_that_rests_on_an_end_does_not_undo_a_renewal()
    {
        if (await RefusesMultiKeyCommitsAsync())
        {
            return;
        }

        await Store.Commit(Put(A, "old", Store.NowMs + 3_600_000));
        await Store.Renew(A, 7_200_000);
        var basis = (await Store.Read(A))!.Value;
        await Store.Renew(A, 7_201_000);

        var write = Put(A, "new", basis.EndsAtMs) with { Basis = basis };
        Assert.Equal(StoreStatus.Exists, await Store.Commit(write with { Condition = Condition.Unchanged }));
        Assert.Equal(StoreStatus.Ok, await Store.Commit(write with { Condition = Condition.SameValue }));
    }

    [Fact]
    public async Task Writers_and_renewers_of_one_key_lose_nothing()
    {
        if (await RefusesConditionsAsync())
        {
            return;
        }

        const int Rounds = 50;
        var start = Store.NowMs + 36_000_000;
        await Store.Commit(Put(A, "", start));

        await Task.WhenAll(
            Enumerable
                .Range(0, 4)
                .Select(worker =>
                    Task.Run(async () =>
                    {
                        for (var done = 0; done < Rounds; )
                        {
                            var basis = (await Store.Read(A))!.Value;
                            var change =
                                worker % 2 == 0
                                    ? Put(A, new string('x', basis.Value.Length + 1), basis.EndsAtMs)
                                    : new Change(ChangeKind.Renew, A) { EndsAtMs = basis.EndsAtMs + 1 };
                            done +=
                                await Store.Commit(change with { Condition = Condition.Unchanged, Basis = basis })
                                == StoreStatus.Ok
                                    ? 1
                                    : 0;
                        }
                    })
                )
        );

        var last = (await Store.Read(A))!.Value;
        Assert.Equal((2 * Rounds, start + (2 * Rounds)), (last.Value.Length, last.EndsAtMs));
    }

    [Fact]
    public async Task Databases_and_names_of_any_bytes_are_apart()
    {
        if (await RefusesAllDatabasesAsync())
        {
            return;
        }

        string[] names = ["", "\0", "\0holdfast-backup", "a", "\u00ff\u0001a"];
        foreach (var database in new[] { 0, 1, 15, 16, 17, 256, 1023 })
        {
            await Store.Commit([.. names.Select(name => Put(EntryCalls.Key(name, database), $"{database}{name}"))]);
        }

        foreach (var database in new[] { 0, 1, 15, 16, 17, 256, 1023 })
        {
            Assert.Equal(
                names.Select(name => $"{database}{name}"),
                await Task.WhenAll(names.Select(name => Store.Text(EntryCalls.Key(name, database))))
            );
            if (Store.Capabilities.Listing is { CanList: true })
            {
                Assert.Equal(names, (await Store.List(database)).Names);
            }
        }

        Assert.Null(await Store.Text(new SessionKey("\0holdfast-backup"u8.ToArray())));
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 0)]
    [InlineData(15, 14)]
    [InlineData(15, 16)]
    [InlineData(16, 17)]
    [InlineData(127, 128)]
    [InlineData(256, 0)]
    [InlineData(1023, 1022)]
    public async Task A_flush_takes_one_database_and_none_of_the_services_own_entries(int flushed, int other)
    {
        if (await RefusesAllDatabasesAsync())
        {
            return;
        }

        SessionKey own = new("\0holdfast-sentinel/1"u8.ToArray());
        await Store.Commit(Put(Key("a", flushed), "v"), Put(Key("a", other), "v"), Put(own, "v"));
        await Store.Read(Key("a", flushed));
        await Store.Read(Key("a", flushed)); // into a cache, if there is one

        await Store.Commit(Flush(flushed), Put(Key("b", flushed), "after"));

        Assert.Null(await Store.Text(Key("a", flushed)));
        Assert.Equal(
            ("after", "v", "v"),
            (await Store.Text(Key("b", flushed)), await Store.Text(Key("a", other)), await Store.Text(own))
        );
        if (Store.Capabilities.Listing is not null)
        {
            Assert.Equal((1, 1), (await Store.Count(flushed), await Store.Count(other)));
        }
    }

    [Fact]
    public async Task High_databases_keep_their_entries_apart_and_are_found()
    {
        if (await RefusesOtherDatabasesAsync())
        {
            return;
        }

        int[] databases = [16, 127, 128, 272, 1023];
        foreach (var database in databases)
        {
            Assert.Equal(StoreStatus.Ok, await Store.Commit(Put(Key("a", database), $"{database}")));
        }

        foreach (var database in databases)
        {
            Assert.Equal($"{database}", await Store.Text(Key("a", database)));
        }

        Assert.Null(await Store.Text(Key("a")));
        if (Store.Capabilities.HighDatabases is { } high)
        {
            Assert.Equal(databases, (await high.FindHighAsync(default)).Databases);
        }
    }

    [Fact]
    public async Task Counts_and_lists_have_each_live_entry_once()
    {
        if (await RefusesListingAsync())
        {
            return;
        }

        string[] names = [.. Enumerable.Range(100, 100).Select(number => $"k{number}")];
        await Store.Commit([.. names.Select(name => Put(Key(name), "v")), Put(A, "v", Store.NowMs + 500), Put(B, "v")]);
        await Store.Renew(B, 1_000);

        await PassAsync(TimeSpan.FromMilliseconds(1_001));

        Assert.Equal(names.Length, await Store.Count(0));
        Assert.Equal(names, (await Store.List(0)).Names);
    }
}
