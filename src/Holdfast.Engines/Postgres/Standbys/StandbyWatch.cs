using Holdfast.Engines.Postgres.Hosts;
using Holdfast.Engines.Postgres.Requests;

namespace Holdfast.Engines.Postgres.Standbys;

/// <summary>Knows whether standby reads are ready, because it rehearses one without the primary each second. Thread-safe.</summary>
/// <remarks>The rehearsals also keep the connections open, and let each <see cref="StreamHistory"/> see its standby stream.</remarks>
/// <param name="createRead">Returns a request for a key that no client uses.</param>
internal sealed class StandbyWatch(HostWatch hosts, StandbyLink[] links, Func<Read> createRead, TimeProvider time)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    /// <summary>What is left of a second after a read has waited for the primary.</summary>
    private static readonly TimeSpan s_readTime = TimeSpan.FromSeconds(1) - StandbyReads.HedgeAfter;

    private volatile Rehearsal _last = new([], "the standbys have not answered yet");
    private volatile bool _doStandbysAnswer;

    public IReadOnlyList<StandbyLink> Links => links;

    /// <summary>False if a read cannot succeed, so that a health check need not wait for one.</summary>
    public bool MayAnswer => _doStandbysAnswer && FindObstacle() is null;

    /// <summary>Returns why the rule does not hold, or null.</summary>
    public string? FindObstacle() =>
        hosts.Read().FirstOrDefault(host => host.State is HostState.Rival or HostState.Behind) is { } suspect
            ? $"{suspect.Address} {suspect.Describe()}"
            : StandbyRule.FindObstacle(hosts.LastPrimary.Answer, links.Length);

    /// <inheritdoc cref="StandbyRule.Choose"/>
    public int? Choose(WalPosition?[] positions, HostAnswer primary) =>
        StandbyRule.Choose(positions, primary, hasOutsider: FindOutsider(primary) is not null);

    /// <summary>Reads a batch on a host that has told its position, once it has replayed enough. Returns why it could not, or null.</summary>
    public Task<string?> ReadAsync(
        int host,
        List<Read> batch,
        WalPosition?[] positions,
        HostAnswer primary,
        TimeSpan replayTimeout
    )
    {
        WalPosition server = positions[host]!;
        return links[host]
            .ReadAsync(
                batch,
                server.StartedAt,
                hosts.EntriesFile,
                StandbyRule.FindReplayTarget(server, positions, primary),
                replayTimeout
            );
    }

    /// <summary>Returns why reads would wait if the primary fell silent now, or null.</summary>
    public string? FindProblem() =>
        FindObstacle()
        ?? FindHostOutOfOrder()
        ?? (_doStandbysAnswer ? null : _last.Problem) // a missing grant also hides the names and the streams
        ?? FindOutsider(hosts.LastPrimary.Answer!)
        ?? FindIdleStandby()
        ?? FindRehearsedProblem();

    /// <summary>Runs until the store closes.</summary>
    public async Task RunAsync()
    {
        while (!hosts.Stopping.IsCancellationRequested)
        {
            if (hosts.ReadsStandbys)
            {
                using CancellationTokenSource late = new(s_readTime, time);
                _last = new(hosts.Read(), await RehearseAsync(late.Token).ConfigureAwait(false));
                await late.CancelAsync().ConfigureAwait(false); // a question may still wait for a connection to the primary
            }

            await Task.Delay(s_interval, time, hosts.Stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        Array.ForEach(links, link => link.Dispose());
    }

    /// <summary>Any standby can have the longest WAL when the primary fails, so each one must be able to serve.</summary>
    private static string? FindFlaw(StandbyLink link, WalPosition host, HostAnswer primary) =>
        host switch
        {
            _ when host.Cluster != primary.Cluster => $"{link.Address} belongs to another cluster. Remove it from postgres.url",
            { DelaysReplay: true } =>
                $"{link.Address} delays its replay. Run pg_wal_replay_resume() there, and set recovery_min_apply_delay to 0",
            { FollowedTimeline: null } =>
                $"{link.Address} has not caught up with a primary since its start or this instance's. If that lasts, read its log",
            { IsPrimary: false } when host.NewestTimeline != host.FollowedTimeline =>
                $"{link.Address} has files of timeline {host.NewestTimeline}, which it was not seen to follow. If that lasts, rebuild it",
            _ => null,
        };

    private string? FindOutsider(HostAnswer primary) => StandbyRule.FindOutsider(primary.Replication, hosts.Read());

    /// <summary>A rehearsal says nothing about a server that has restarted since, or has changed its timeline.</summary>
    private string? FindRehearsedProblem()
    {
        Rehearsal last = _last;
        bool isOutdated = hosts.HasPrimary && !last.Hosts.Select(IdentityOf).SequenceEqual(hosts.Read().Select(IdentityOf));
        return last.Problem ?? (isOutdated ? "a host has just changed, and is being checked" : null);

        static (DateTimeOffset?, long?) IdentityOf(HostReport host) =>
            (host.Answer?.StartedAt, host.Answer?.Timeline ?? host.Answer?.StreamedTimeline);
    }

    private string? FindHostOutOfOrder() =>
        FindBesidePrimary(host => !host.IsInOrder) is { } sick ? $"{sick.Address} {sick.Describe()}" : null;

    /// <summary>A rehearsal can succeed with such a standby, but it is no copy of the next writes.</summary>
    private string? FindIdleStandby() =>
        FindBesidePrimary(host => host is { State: HostState.Standby, Answer.Replication.Upstream: null }) is { } idle
            ? $"{idle.Address} receives nothing from the primary. If its log says that WAL is missing or that the timelines differ, "
                + "rewind or rebuild it"
            : null;

    /// <summary>Without a primary, no standby streams and one may be promoted. Only the rehearsal counts then.</summary>
    private HostReport? FindBesidePrimary(Func<HostReport, bool> matches) =>
        hosts.HasPrimary ? hosts.Read().FirstOrDefault(matches) : null;

    /// <summary>Takes the steps of the <see cref="StandbyReader"/>, and returns the first that fails or is late.</summary>
    private async Task<string?> RehearseAsync(CancellationToken late)
    {
        (int primaryHost, HostAnswer? primary) = hosts.LastPrimary;
        int[] standbys = [.. Enumerable.Range(0, links.Length).Where(host => host != primaryHost)];
        Task<(WalPosition? Position, string? Problem)>[] questions = Array.ConvertAll(links, link => link.AskPositionAsync(late));
        WalPosition?[] positions = new WalPosition?[links.Length];
        string? problem = await RunEachAsync(async host =>
            {
                (positions[host], string? failure) = await questions[host].ConfigureAwait(false);
                return failure;
            })
            .ConfigureAwait(false);
        _doStandbysAnswer = problem is null;
        if (problem is not null || primary is null)
        {
            return problem ?? "the primary has only just answered";
        }

        return standbys.Select(host => FindFlaw(links[host], positions[host]!, primary)).FirstOrDefault(flaw => flaw is not null)
            ?? (Choose(positions, primary) is null ? "no standby is certain to have all acknowledged writes" : null)
            ?? await RunEachAsync(host => ReadAsync(host, [createRead()], positions, primary, s_readTime)).ConfigureAwait(false);

        async Task<string?> RunEachAsync(Func<int, Task<string?>> step)
        {
            Task<string?>[] steps = Array.ConvertAll(standbys, host => step(host));
            await ((Task)Task.WhenAll(steps)).WaitAsync(late).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            foreach ((int host, Task<string?> running) in standbys.Zip(steps))
            {
                string? failure = running.IsCompleted
                    ? await running.ConfigureAwait(false)
                    : $"{links[host].Address} would not answer a read within a second. Check its load, its network and its replay lag";
                if (failure is not null)
                {
                    return failure;
                }
            }

            return null;
        }
    }

    /// <param name="Hosts">As they were when the rehearsal began.</param>
    private sealed record Rehearsal(IReadOnlyList<HostReport> Hosts, string? Problem);
}
