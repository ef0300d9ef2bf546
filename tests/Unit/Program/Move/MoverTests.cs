using Holdfast.Engines.Embedded;
using Holdfast.Engines.Embedded.Tests;
using Holdfast.Move;
using Holdfast.Move.Old;
using Holdfast.Storage;
using Holdfast.Tests.Redis;
using Xunit;
using static Holdfast.Tests.Move.MovingInstance;

namespace Holdfast.Tests.Move;

/// <summary>The phases of a move, with another Holdfast as the old store.</summary>
public sealed class MoverTests : IAsyncLifetime
{
    private const string Missing = nameof(StoreStatus.NotFound);
    private const string Error = nameof(StoreStatus.Unavailable);

    private readonly DataFolder _folder = new();
    private EmbeddedSessionStore _store = null!;
    private EmbeddedServer _old = null!;

    public async ValueTask InitializeAsync()
    {
        _store = _folder.Open();
        _old = await EmbeddedServer.StartAsync();
        await using var client = await _old.ConnectAsync();
        await client.AskAsync("MSET", "untouched", "old", "written", "old", "deleted", "old", "ended", "old");
        await client.AskAsync("SELECT", "1");
        await client.AskAsync("SET", "flushed", "old");
    }

    public async ValueTask DisposeAsync()
    {
        await _old.DisposeAsync();
        await _store.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Neither_a_read_nor_the_copy_undoes_a_change_since_the_change_over()
    {
        await using var instance = await StartAsync(_store, _old);
        await instance.Mover.FinishAsync(isForced: false, default);

        await instance.PutAsync("written", "new");
        await instance.PutAsync("ended", "new", endsAtMs: 1);
        await instance.CommitAsync(new(ChangeKind.Delete, KeyOf("deleted")));
        await instance.CommitAsync(new(ChangeKind.Flush, KeyOf("", database: 1)));

        await AssertChangesHoldAsync();
        await instance.CopyUntilAsync(move => move.Phase == MovePhase.Done);
        await AssertChangesHoldAsync();
        Assert.Equal("old", await instance.ReadAsync("untouched"));

        async Task AssertChangesHoldAsync()
        {
            Assert.Equal("new", await instance.ReadAsync("written"));
            Assert.Equal(Missing, await instance.ReadAsync("ended"));
            Assert.Equal(Missing, await instance.ReadAsync("deleted"));
            Assert.Equal(Missing, await instance.ReadAsync("flushed", database: 1));
        }
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_list_during_the_copy_has_the_keys_of_both_stores()
    {
        await using var instance = await StartAsync(_store, _old);
        await instance.Mover.FinishAsync(isForced: false, default);
        await instance.CommitAsync(new(ChangeKind.Delete, KeyOf("deleted")));
        await instance.PutAsync("fresh", "new");

        var page = await instance.Mover.Store.Capabilities.Listing!.ListAsync(0, 0, 100, default);

        Assert.Equal((0, 4), (page.Cursor, page.Keys.Count + page.Unlisted));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_copier_that_wakes_after_the_end_revives_nothing()
    {
        await using var instance = await StartAsync(_store, _old);
        await instance.Mover.FinishAsync(isForced: false, default);
        using MoveRecord record = new(_store, _ => { });
        var move = (await record.ReadAsync(default))!;
        await instance.CopyUntilAsync(state => state.Phase == MovePhase.Done);
        await instance.CommitAsync(new(ChangeKind.Delete, KeyOf("deleted")));

        await using OldStore old = new(
            Holdfast.Options.RedisUrl.Parse(move.Source),
            new() { Timeout = TimeSpan.FromMinutes(5) },
            1000,
            () => _store.NowMs,
            TimeProvider.System
        );
        old.Fence = move.Fence;
        await new Arrivals(move, old, _store, new((_, _) => null, 1000, 1000)).CopyAsync(0, ["deleted"u8.ToArray()]);

        Assert.Equal(Missing, await instance.ReadAsync("deleted"));
    }

    [Fact]
    public async Task An_instance_that_has_not_heard_of_the_change_over_meets_the_fence()
    {
        await using var first = await StartAsync(_store, _old);
        await using var second = await StartAsync(_store, _old);

        await first.Mover.FinishAsync(isForced: false, default);
        await first.PutAsync("written", "new");
        await second.CommitAsync(new(ChangeKind.Delete, KeyOf("deleted")));

        Assert.Equal(("new", Missing), (await second.ReadAsync("written"), await first.ReadAsync("deleted")));
        await using var client = await _old.ConnectAsync();
        Assert.Equal(":1\r\n", await client.AskAsync("EXISTS", "deleted"));
    }

    [Fact]
    public async Task Without_move_from_an_open_move_gives_errors_until_it_is_abandoned()
    {
        await using (var begun = await StartAsync(_store, _old))
        {
            var refusal = await Assert.ThrowsAsync<StoreFailedException>(() => begun.Mover.AbandonAsync(default));
            Assert.Contains("point the servers back", refusal.Message);
        }

        await using var instance = await StartAsync(_store, old: null);
        await Eventually.TrueAsync(() => !instance.Mover.Health.CanRead, "the refusal");

        Assert.Equal(Error, await instance.ReadAsync("untouched"));
        Assert.Contains("start with --from again", instance.Mover.Health.Reason);
        await instance.Mover.AbandonAsync(default);
        Assert.Equal(Missing, await instance.ReadAsync("untouched"));
    }

    [Fact]
    public async Task Another_old_store_than_that_of_the_move_is_refused()
    {
        await (await StartAsync(_store, _old)).DisposeAsync();
        await using var other = await EmbeddedServer.StartAsync();

        await using var instance = await StartAsync(_store, other);

        Assert.Equal(Error, await instance.ReadAsync("untouched"));
        await Assert.ThrowsAsync<StoreFailedException>(() => instance.Mover.FinishAsync(isForced: false, default));
    }

    [Fact]
    public async Task An_old_store_that_loses_its_data_after_the_change_over_gives_errors_and_ends_no_move()
    {
        await using var instance = await StartAsync(_store, _old);
        await instance.Mover.FinishAsync(isForced: false, default);
        await using var client = await _old.ConnectAsync();

        await client.AskAsync("FLUSHALL");

        Assert.Equal(Error, await instance.ReadAsync("untouched"));
        await instance.CopyUntilAsync(move => move is { Done: not null, Problem: not null });
        Assert.Equal(MovePhase.Copying, instance.Mover.Describe().Phase);
        Assert.Contains("has lost data", instance.Mover.Describe().Problem);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task The_warning_of_another_writer_outlasts_a_restart()
    {
        await using (var first = await StartAsync(_store, _old))
        {
            await first.Mover.FinishAsync(isForced: false, default);
            await using var client = await _old.ConnectAsync();
            await client.AskAsync("DEL", "deleted");
            await first.CopyUntilAsync(move => move is { IsWrittenByOthers: true, Phase: MovePhase.Done });
        }

        await using var second = await StartAsync(_store, old: null);

        await Eventually.TrueAsync(() => second.Mover.Describe().Phase == MovePhase.Done, "the state");
        Assert.True(second.Mover.Describe().IsWrittenByOthers);
    }

    [Fact]
    public async Task A_store_with_sessions_begins_no_move_which_would_hide_them()
    {
        await using (var before = await StartAsync(_store, old: null))
        {
            await before.PutAsync("own", "in");
        }

        await using var instance = await StartAsync(_store, _old);

        Assert.Equal(Error, await instance.ReadAsync("own"));
        Assert.Contains("a move needs an empty store", instance.Mover.Health.Reason);
        Assert.True((await instance.Mover.Store.ReadAsync(MovingInstance.KeyOf("own"), default)).IsPermanent);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_state_that_gets_lost_after_the_change_over_is_written_again()
    {
        await using var instance = await StartAsync(_store, _old);
        await instance.Mover.FinishAsync(isForced: false, default);
        await instance.PutAsync("written", "new");
        using MoveRecord record = new(_store, _ => { });

        await _store.DeleteAsync(new("\0holdfast-move"u8.ToArray()), default);

        await Eventually.TrueAsync(async () => await record.ReadAsync(default) is { Phase: MovePhase.Copying }, "the state");
        Assert.Equal("new", await instance.ReadAsync("written"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Without_listing_sessions_come_over_when_used_and_the_move_ends_when_none_is_left()
    {
        await using var old = await EmbeddedServer.StartAsync(options => options.ListingKeyFile = null);
        await using var client = await old.ConnectAsync();
        await client.AskAsync("MSET", "used", "old", "idle", "old");
        await using var instance = await StartAsync(_store, old);

        await instance.Mover.FinishAsync(isForced: false, default);
        await instance.CopyUntilAsync(move => move.WaitsForUse);

        Assert.Contains("has 2 sessions that it cannot list", instance.Mover.Describe().Summary);
        Assert.Equal("old", await instance.ReadAsync("used"));
        await client.AskAsync("DEL", "used", "idle"); // as if they had expired
        await instance.CopyUntilAsync(move => move.Phase == MovePhase.Done);
        Assert.Equal("old", await instance.ReadAsync("used"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task High_databases_move_in_from_a_store_with_fewer_of_them()
    {
        await using var old = await EmbeddedServer.StartAsync(options => options.Redis.DatabaseCount = 20);
        await using var client = await old.ConnectAsync();
        await client.AskAsync("SELECT", "19");
        await client.AskAsync("SET", "high", "old");
        await using var instance = await StartAsync(_store, old, databases: 32);
        Assert.Equal("old", await instance.ReadAsync("high", 19));
        await instance.CommitAsync(new(ChangeKind.Flush, KeyOf("", 31)));

        await instance.Mover.FinishAsync(isForced: false, default);
        await instance.CopyUntilAsync(move => move.Phase == MovePhase.Done);

        Assert.Equal("old", await instance.ReadAsync("high", 19));
    }

    [Theory]
    [InlineData(ChangeKind.Delete)]
    [InlineData(ChangeKind.Flush)]
    public async Task A_removal_on_a_full_disk_does_not_bring_back_an_uncopied_key(ChangeKind logout)
    {
        FillingStore store = new(_store);
        await using var instance = await StartAsync(store, _old);
        await instance.Mover.FinishAsync(isForced: false, default);
        store.IsFull = true;
        var read = await instance.Mover.Store.ReadAsync(KeyOf("deleted"), default);
        using var value = read.Entry!.Value.Value;
        Change removal = new(ChangeKind.Put, KeyOf("deleted"), Condition.SameValue)
        {
            Basis = read.Entry.Value,
            Value = new("o"u8.ToArray()),
            MayUseDiskReserve = true,
        };
        store.BeforeRemoval = () => instance.CommitAsync(new(logout, KeyOf("deleted")));

        var result = await instance.Mover.Store.CommitAsync(new[] { removal }, default);

        Assert.Equal((StoreStatus.Exists, Missing), (result.Status, await instance.ReadAsync("deleted")));
    }

    private sealed class FillingStore(IEntryStore store) : IEntryStore
    {
        public bool IsFull { get; set; }

        public Func<Task> BeforeRemoval { get; set; } = () => Task.CompletedTask;

        public long NowMs => store.NowMs;

        Capabilities IEntryStore.Capabilities => store.Capabilities;

        StoreTraits IEntryStore.Traits => store.Traits;

        StoreState IEntryStore.State => store.State;

        public ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken) =>
            store.ReadAsync(key, cancellationToken);

        public async ValueTask<WriteResult> CommitAsync(ReadOnlyMemory<Change> changes, CancellationToken cancellationToken)
        {
            if (IsFull && changes.ToArray().Any(change => change.AddsData))
            {
                return WriteResult.OutOfSpace("the disk is full");
            }

            if (changes.ToArray().Any(change => change.Kind == ChangeKind.Put && !MovingStore.IsOwn(change)))
            {
                await BeforeRemoval();
            }

            return await store.CommitAsync(changes, cancellationToken);
        }
    }
}
