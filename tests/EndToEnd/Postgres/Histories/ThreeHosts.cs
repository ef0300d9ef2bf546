using System.Diagnostics;

namespace Holdfast.Acceptance.Postgres.Histories;

/// <summary>Three real servers with strict synchronous replication, and an operator who never loses an acknowledged write.</summary>
internal sealed class ThreeHosts : IAsyncDisposable
{
    /// <summary>A standby that needs longer to catch up is rebuilt. That changes a test's course, but not its verdict.</summary>
    private static readonly TimeSpan s_catchUpTime = TimeSpan.FromSeconds(10);

    private readonly List<RealPostgres> _servers = [];
    private readonly Role[] _roles = [Role.Primary, Role.Follower, Role.Follower];

    /// <summary>The timeline on which each host was last a primary.</summary>
    private readonly string?[] _timelines = ["00000001", null, null];

    public enum Role
    {
        /// <summary>The only host that can get a commit confirmed.</summary>
        Primary,

        /// <summary>A standby that streams from the primary.</summary>
        Follower,

        /// <summary>A standby that receives nothing, but could follow the primary.</summary>
        Lagging,

        /// <summary>A former primary that still runs, or a standby that was promoted for a drill.</summary>
        StrayPrimary,

        /// <summary>A stray primary that has only got its file standby.signal back.</summary>
        StrayStandby,
    }

    public RealPostgres this[int host] => _servers[host];

    public int Primary => Array.IndexOf(_roles, Role.Primary);

    public static async Task<ThreeHosts> StartAsync(Func<Task<RealPostgres>> startPrimary, string commitLevel = "on")
    {
        ThreeHosts hosts = new();
        var first = await startPrimary();
        hosts._servers.Add(first);
        await first.AskAsync("GRANT pg_monitor TO holdfast");
        await File.AppendAllTextAsync(
            Path.Combine(first.Data, "postgresql.conf"),
            $"\nwal_log_hints = on\nsynchronous_commit = {commitLevel}\nsynchronous_standby_names = 'ANY 1 (db0, db1, db2)'\n"
        );

        // A copy inherits its source's name. Once it is the primary, that is its only name for an instance that starts later.
        await first.RestartWithAsync("cluster_name = 'db0'");
        foreach (var host in new[] { 1, 2 })
        {
            hosts._servers.Add(await first.AddStandbyAsync($"db{host}"));
            await hosts[host].RestartWithAsync($"cluster_name = 'db{host}'");
            await hosts.FollowAsync(host);
        }

        return hosts;
    }

    public int[] With(params Role[] roles) => [.. Enumerable.Range(0, _roles.Length).Where(host => roles.Contains(_roles[host]))];

    public async Task LagAsync(int host)
    {
        await this[host].SetAsync("primary_conninfo", "");
        await Eventually.TrueAsync(() => TryEndReceiverAsync(host), $"the end of the receiver of db{host}");
        _roles[host] = _roles[host] == Role.Follower ? Role.Lagging : _roles[host];
    }

    public async Task FollowAsync(int host)
    {
        await this[host].SetAsync("primary_conninfo", this[Primary].ConnectionFor($"db{host}"));
        if (!await TryCatchUpAsync(host))
        {
            await RebuildAsync(host, source: Primary);
        }

        _roles[host] = Role.Follower;
    }

    /// <summary>Promotes a standby while the primary goes on.</summary>
    public async Task DrillAsync(int host)
    {
        await this[host].PromoteAsync();
        await this[host].AskAsync("CHECKPOINT"); // only then does pg_rewind see the new timeline
        (_roles[host], _timelines[host]) = (Role.StrayPrimary, await TimelineOfAsync(host));
    }

    /// <summary>Promotes a follower that has all writes. The old primary keeps running, and no standby follows either.</summary>
    public async Task FailOverAsync(int successor)
    {
        var old = Primary;
        await FollowAsync(successor);
        foreach (var standby in With(Role.Follower, Role.StrayStandby))
        {
            await LagAsync(standby);
        }

        await DrillAsync(successor);
        (_roles[old], _roles[successor]) = (Role.StrayPrimary, Role.Primary);
    }

    /// <summary>Starts a stray primary as a standby of the primary, without a rewind.</summary>
    public async Task DemoteAsync(int host)
    {
        await this[host].StopAsync();

        // PostgreSQL takes two timelines with one number for the same, and would count this host's confirmations.
        await ConfigureAsync(host, upstream: _timelines[host] == _timelines[Primary] ? null : Primary);
        await this[host].StartAsync();
        _roles[host] = Role.StrayStandby;
    }

    public async Task RewindAsync(int host)
    {
        await this[host].StopAsync();
        using var rewind = this[host]
            .Start(
                "pg_rewind",
                "-D",
                this[host].Data,
                "-N",
                "--source-server",
                $"{this[Primary].ConnectionFor("rewind")} dbname=postgres"
            );
        if (await rewind.ExitCodeAsync(CancellationToken.None) != 0 || _timelines[host] == _timelines[Primary])
        {
            await CopyAsync(host, source: Primary);
        }

        await ConfigureAsync(host, upstream: Primary);
        if (!await this[host].TryStartAsync(s_catchUpTime))
        {
            await CopyAsync(host, source: Primary);
            await this[host].StartAsync();
        }

        await FollowAsync(host);
    }

    /// <summary>Replaces a host's data by a copy. The copy of a standby lags, and may lack writes that the host had confirmed.</summary>
    public async Task RebuildAsync(int host, int source)
    {
        await this[host].StopAsync();
        await CopyAsync(host, source);
        await this[host].StartAsync();
        _roles[host] = source == Primary ? Role.Follower : Role.Lagging;
    }

    public async Task RestartAsync(int host)
    {
        await this[host].RestartWithAsync();
        foreach (var follower in With(Role.Follower))
        {
            await FollowAsync(follower);
        }
    }

    public override string ToString() => string.Join(", ", _roles);

    public async ValueTask DisposeAsync()
    {
        foreach (var server in _servers)
        {
            await server.DisposeAsync();
        }
    }

    /// <summary>A receiver that waits at the end of a timeline outlives its <c>primary_conninfo</c>, and keeps its old connection.</summary>
    private async Task<bool> TryEndReceiverAsync(int host)
    {
        var waiting = await this[host].AskAsync("SELECT pid FROM pg_stat_wal_receiver WHERE status = 'waiting'");
        if (waiting is [_, ..])
        {
            await Process.RunAsync("kill", ["-TERM", waiting]).WithinLimitAsync(); // fails if the receiver has just ended
        }

        return await this[host].AskAsync("SELECT NOT EXISTS (SELECT FROM pg_stat_wal_receiver)") == "True";
    }

    private Task<string?> TimelineOfAsync(int primary) =>
        this[primary].AskAsync("SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)");

    /// <summary>The copy of a standby gets an upstream that does not answer, as when a network fails just after a rebuild.</summary>
    private async Task CopyAsync(int host, int source)
    {
        Directory.Delete(this[host].Data, recursive: true);
        await this[host]
            .RunAsync("pg_basebackup", "-D", this[host].Data, "-d", this[source].ConnectionFor("copy"), "-N", "-c", "fast");
        await ConfigureAsync(host, upstream: Primary);
        if (source != Primary)
        {
            await File.AppendAllTextAsync(
                Path.Combine(this[host].Data, "postgresql.auto.conf"),
                $"primary_conninfo = 'host=/nonexistent application_name=db{host}'\n"
            );
        }
    }

    private async Task ConfigureAsync(int host, int? upstream)
    {
        var connection = upstream is { } primary ? this[primary].ConnectionFor($"db{host}") : "";
        await File.WriteAllTextAsync(Path.Combine(this[host].Data, "standby.signal"), "");
        await File.WriteAllTextAsync(
            Path.Combine(this[host].Data, "postgresql.auto.conf"),
            $"cluster_name = 'db{host}'\nprimary_conninfo = '{connection}'\n"
        );
    }

    private async Task<bool> TryCatchUpAsync(int host)
    {
        var end = await this[Primary].AskAsync("SELECT pg_current_wal_flush_lsn()::text");
        var question = $"""
            SELECT EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming' AND sender_port = {this[Primary].Port}
              AND received_tli = x'{_timelines[
                Primary
            ]}'::integer AND pg_last_wal_replay_lsn() BETWEEN '{end}' AND latest_end_lsn)
            """;
        var (enough, hasCaughtUp) = (Task.Delay(s_catchUpTime, TimeProvider.System), false);
        await Eventually.TrueAsync(
            async () => (hasCaughtUp = await this[host].AskAsync(question) == "True") || enough.IsCompleted,
            "the standby"
        );
        return hasCaughtUp;
    }
}
