using Holdfast.Acceptance.GameDay.Stores;
using Holdfast.Acceptance.Move;
using Holdfast.Acceptance.Proxying;
using Holdfast.Engines.Postgres;
using Holdfast.Storage;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Acceptance.Postgres;

/// <summary>Three real servers. One instance writes, and another one reads over routes that the tests cut.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class StandbyReadTests : IAsyncLifetime
{
    private readonly List<RealPostgres> _servers = [];
    private Route[] _routes = [];
    private PostgresSessionStore _writer = null!;
    private PostgresSessionStore _reader = null!;

    public async ValueTask InitializeAsync()
    {
        _servers.Add(await RealPostgres.StartPrimaryAsync());
        await _servers[0].AskAsync("GRANT pg_monitor TO holdfast");
        await _servers[0].SetAsync("primary_conninfo", "application_name=db0");
        await _servers[0].SetAsync("synchronous_standby_names", "ANY 1 (db0, db1, db2)");
        _servers.Add(await _servers[0].AddStandbyAsync("db1"));
        _servers.Add(await _servers[0].AddStandbyAsync("db2"));
        _routes = [.. _servers.Select(server => new Route(server.Port))];
        _writer = await Stores.OpenAsync(RealPostgres.UrlOf(_servers.Select(server => server.Address)));
        _reader = await Stores.OpenAsync(RealPostgres.UrlOf(_routes.Select(route => route.Address)), change: options =>
            options.ReadsStandbys = true
        );
        await UntilProblemAsync(null);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var part in (IAsyncDisposable?[])[.. _routes, _reader, _writer, .. _servers])
        {
            await (part?.DisposeAsync() ?? default);
        }
    }

    [Fact]
    public async Task A_read_goes_to_the_longest_wal_and_waits_where_that_is_not_certain()
    {
        await SaveAsync("in");
        _routes[0].Cut();
        Assert.Equal("in", await ReadAsync());
        await Eventually.TrueAsync(
            async () => await _reader.CheckHealthAsync(default) is { CanRead: true, IsHealthy: false },
            "a verdict"
        );

        await FollowAsync(1, primary: null);
        await SaveAsync("only on the second standby");
        Assert.True((await _reader.Read(Key("user")))?.MayBeLost);
        await _servers[2].AskAsync("SELECT pg_wal_replay_pause()");
        await _servers[2].WaitUntilAsync("SELECT pg_get_wal_replay_pause_state() = 'paused'");
        await SaveAsync(null);
        var waiting = await ReadInVainAsync();
        await _servers[2].AskAsync("SELECT pg_wal_replay_resume()");
        Assert.Null(await waiting.Task);

        _routes[2].Cut();
        waiting = await ReadInVainAsync();
        _routes[2].Heal();
        Assert.Null(await waiting.Task);

        _routes[0].Heal();
        await UntilProblemAsync("receives nothing");
        await _servers[0].AskAsync("REVOKE pg_monitor FROM holdfast");
        await UntilProblemAsync("Grant Holdfast's user the role pg_monitor");
        await _servers[0].SetAsync("synchronous_standby_names", "");
        await UntilProblemAsync("commits wait for no standby");
    }

    [Fact]
    public async Task Behind_a_proxy_a_renewal_goes_on_while_writes_wait_and_end_with_their_clients()
    {
        await using var holdfast = await HoldfastProcess.StartOnPostgresAsync(
            RealPostgres.UrlOf(_routes.Select(route => route.Address)),
            ("HOLDFAST__POSTGRES__STANDBY_READS", "true"),
            ("HOLDFAST__SESSIONS__RENEWAL_SLACK", "30m")
        );
        await using var proxy = await ProxyProcess.StartAsync([holdfast.Redis!]);
        await using var client = await RedisSocket.ConnectAsync(proxy.Redis);
        await client.AskAsync("SETEX", "user", "36000", "in");
        await client.AskAsync("EXPIRE", "user", "36000");
        await UntilStatusAsync("Standby reads are ready");
        _routes[0].Cut();
        await UntilStatusAsync("can be read, but writes fail");

        await using (var leaving = await RedisSocket.ConnectAsync(proxy.Redis))
        {
            await leaving.SendAsync(RedisSocket.Encode("SET", "late", "v"));
            await UntilStatusAsync("wait for the storage");
        }

        await UntilStatusAsync("wait for the storage", isShown: false);
        Assert.Equal(":1\r\n", await client.AskAsync("EXPIRE", "user", "36000"));
        var removal = client.AskAsync("HDEL", "index", "user");
        await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System, TestContext.Current.CancellationToken);
        Assert.False(removal.IsCompleted);
        _routes[0].Heal();
        Assert.Equal(":0\r\n", await removal);
        Assert.Null(await _writer.Text(Key("late")));

        Task UntilStatusAsync(string text, bool isShown = true) =>
            Eventually.TrueAsync(
                async () => (await holdfast.RunAsync("status")).Output.Contains(text, StringComparison.Ordinal) == isShown,
                text
            );
    }

    [Fact]
    public async Task Without_slack_a_renewal_waits_for_the_primary_while_its_session_is_still_read()
    {
        await using var holdfast = await HoldfastProcess.StartOnPostgresAsync(
            RealPostgres.UrlOf(_routes.Select(route => route.Address)),
            ("HOLDFAST__POSTGRES__STANDBY_READS", "true")
        );
        await using var proxy = await ProxyProcess.StartAsync([holdfast.Redis!]);
        await using var client = await RedisSocket.ConnectAsync(proxy.Redis);
        await client.AskAsync("SETEX", "user", "36000", "in");
        await UntilStatusAsync("Standby reads are ready");
        _routes[0].Cut();

        var renewal = client.AskAsync("EXPIRE", "user", "36000");
        await UntilStatusAsync("wait for the storage");

        Assert.Equal(Moves.Bulk("in"), await proxy.Redis.AskAsync("GET user"));
        Assert.False(renewal.IsCompleted);
        _routes[0].Heal();
        Assert.Equal(":1\r\n", await renewal);

        Task UntilStatusAsync(string text) =>
            Eventually.TrueAsync(
                async () => (await holdfast.RunAsync("status")).Output.Contains(text, StringComparison.Ordinal),
                text
            );
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task Each_read_shows_the_last_login_or_logout_through_random_faults_and_promotions()
    {
        Random random = new(TestRun.Seed);
        for (var (round, primary) = (0, 0); round < TestRun.Count(24, 24, 400); round++)
        {
            var (faulty, fault, value) = ((primary + random.Next(1, 3)) % 3, random.Next(4), round % 2 == 0 ? $"{round}" : null);
            var other = 3 - primary - faulty;
            _routes[primary].Cut();
            var cut = primary;
            await FollowAsync(faulty, fault == 0 ? primary : null);
            await SaveAsync(value);
            if (fault == 1)
            {
                await _servers[other].RestartWithAsync();
            }
            else if (fault == 2)
            {
                await _servers[primary].StopAsync();
                await _servers[other].PromoteAsync();
                Assert.True(value == await ReadAsync(), $"round {round}; {TestRun.Replay}");
                await _servers[primary].FollowAsync(_servers[other]);
                await FollowAsync(primary, other);
                primary = other;
            }

            Assert.True(value == await ReadAsync(), $"round {round}; {TestRun.Replay}");
            _routes[cut].Heal();
            await FollowAsync(faulty, primary);
            await _servers[primary]
                .WaitUntilAsync(
                    "SELECT count(*) = 2 FROM pg_stat_replication WHERE sync_state = 'quorum' AND replay_lsn = pg_current_wal_lsn()"
                );
            await Eventually.TrueAsync(
                () =>
                    _reader.Hosts.Read().Count(host => host.Answer?.Replication.Upstream is not null) == 2
                    && _reader.Hosts.HasPrimary,
                "both standbys"
            );
            await UntilProblemAsync(null);
        }
    }

    private Task<string?> ReadAsync() => _reader.Text(Key("user"));

    private async Task<Pending> ReadInVainAsync()
    {
        var reading = ReadAsync();
        await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System);
        Assert.False(reading.IsCompleted);
        return new(reading);
    }

    private async Task SaveAsync(string? value) =>
        Assert.Equal(
            StoreStatus.Ok,
            await _writer.Commit(value is null ? new(ChangeKind.Delete, Key("user")) : Put(Key("user"), value))
        );

    private async Task FollowAsync(int standby, int? primary)
    {
        await _servers[standby]
            .SetAsync("primary_conninfo", primary is { } host ? _servers[host].ConnectionFor($"db{standby}") : "");
        await _servers[standby].WaitUntilAsync($"SELECT EXISTS (SELECT FROM pg_stat_wal_receiver) = {primary is not null}");
    }

    private Task UntilProblemAsync(string? expected) =>
        Eventually.TrueAsync(
            () =>
                _reader.StandbyReads!.FindProblem() is { } problem
                    ? expected is not null && problem.Contains(expected, StringComparison.Ordinal)
                    : expected is null,
            expected ?? "ready standby reads"
        );

    private sealed record Pending(Task<string?> Task);
}
