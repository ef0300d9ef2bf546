using Holdfast.Engines.Postgres;
using Holdfast.Storage;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Acceptance.Postgres;

/// <summary>A primary whose synchronous standby does not confirm.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class LostStandbyTests : IAsyncLifetime
{
    private const string Waiting = "FROM pg_stat_activity WHERE wait_event = 'SyncRep'";

    private RealPostgres _primary = null!;
    private RealPostgres _standby = null!;

    private string Url => RealPostgres.UrlOf(_primary.Address, _standby.Address);

    public async ValueTask InitializeAsync()
    {
        _primary = await RealPostgres.StartPrimaryAsync();
        _standby = await _primary.AddSynchronousStandbyAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _standby.DisposeAsync();
        await _primary.DisposeAsync();
    }

    /// <summary>A second application would find the key, and answer "exists".</summary>
    [Theory]
    [InlineData("pg_cancel_backend")]
    [InlineData("pg_terminate_backend")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_commit_whose_wait_is_ended_is_answered_once_the_standby_has_it_and_applied_once(string ending)
    {
        await using PostgresSessionStore store = await Stores.OpenAsync($"{Url}?options=-c%20client_min_messages%3Derror");
        _standby.Freeze();
        Task<StoreStatus> commit = store.Commit(Put(Key("a"), "v") with { Condition = Condition.Absent });
        await _primary.WaitUntilAsync($"SELECT EXISTS (SELECT {Waiting})");

        await _primary.AskAsync($"SELECT {ending}(pid) {Waiting}");

        await _primary.WaitUntilAsync($"SELECT EXISTS (SELECT FROM holdfast_entries) AND EXISTS (SELECT {Waiting})");
        Assert.False(commit.IsCompleted);
        _standby.Wake();
        Assert.Equal(StoreStatus.Ok, await commit);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_repeated_logout_waits_for_the_standby_although_the_session_looks_gone()
    {
        await using HoldfastProcess holdfast = await HoldfastProcess.StartOnPostgresAsync(
            Url,
            ("HOLDFAST__CANARY__INTERVAL", "0s"),
            ("HOLDFAST__SESSION_LOSS__SENTINEL_INTERVAL", "0s"),
            ("HOLDFAST__SESSIONS__USER_INDEX", "false") // its first write would wait for the standby too, and lock its row
        );
        await using RedisSocket client = await RedisSocket.ConnectAsync(holdfast.Redis!);
        await client.AskAsync("SET", "a", "v");
        _standby.Freeze();
        await _primary.AskAsync("DELETE FROM holdfast_entries"); // visible without the standby, as after a cancelled wait

        Task<string> logout = client.AskAsync("DEL", "a");

        await Eventually.TrueAsync(
            async () => logout.IsCompleted || await _primary.AskAsync($"SELECT count(*) {Waiting}") != "0",
            "a commit"
        );
        Assert.False(logout.IsCompleted);
        _standby.Wake();
        Assert.Equal(":0\r\n", await logout);
    }

    [Fact]
    public async Task Reads_go_on_while_writes_fail_with_the_cause_and_hold_few_connections()
    {
        await using PostgresSessionStore patient = await Stores.OpenAsync(Url);
        await using PostgresSessionStore hasty = await Stores.OpenAsync(Url, timeout: TimeSpan.FromMilliseconds(400));
        await patient.Commit(Put(Key("a"), "v"));
        await _standby.StopAsync();
        await Eventually.TrueAsync(() => hasty.Hosts.Replication is { LacksStandby: true }, "the news");

        for (int round = 0; round < 3; round++)
        {
            WriteResult[] writes = await Task.WhenAll(
                Enumerable
                    .Range(0, 50)
                    .Select(user => hasty.CommitOneAsync(Put(Key($"{round}/{user}"), "v"), CancellationToken.None).AsTask())
            );
            Assert.All(writes, write => Assert.Equal(StoreStatus.Unavailable, write.Status));
        }

        Assert.Equal("v", await patient.Text(Key("a")));
        Assert.Equal("True", await _primary.AskAsync($"SELECT count(*) <= 2 {Waiting}"));
        await Eventually.TrueAsync(
            async () =>
                await patient.CheckHealthAsync(CancellationToken.None) is { CanRead: true, Reason: { } why }
                && why.Contains("synchronous standby", StringComparison.Ordinal),
            "the cause"
        );
        await _standby.StartAsync();
        Assert.Equal(StoreStatus.Ok, await patient.Commit(Put(Key("b"), "v")));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_write_that_has_failed_is_not_applied_when_its_frozen_primary_wakes()
    {
        await using PostgresSessionStore hasty = await Stores.OpenAsync(Url, timeout: TimeSpan.FromMilliseconds(400));
        await Eventually.TrueAsync(async () => await hasty.Commit(Put(Key("connects"), "v")) == StoreStatus.Ok, "a connection");
        _primary.Freeze();
        Assert.Equal(StoreStatus.Unavailable, await hasty.Commit(Put(Key("late"), "v")));
        await Task.Delay(TimeSpan.FromMilliseconds(200), TimeProvider.System, TestContext.Current.CancellationToken);

        _primary.Wake();

        await using PostgresSessionStore patient = await Stores.OpenAsync(Url);
        await patient.Commit(Flush(1), new Change(ChangeKind.Check, Key("late"))); // waits for all earlier writers
        Assert.Null(await patient.Text(Key("late")));
    }
}
