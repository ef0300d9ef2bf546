using Holdfast.Postgres.Hosts;

namespace Holdfast.Postgres.Standbys;

/// <summary>Keeps the connections for standby reads open, and knows whether those reads are ready. Thread-safe.</summary>
internal sealed class StandbyWatch(HostWatch hosts, StandbyLink[] links, TimeProvider time)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    public IReadOnlyList<StandbyLink> Links => links;

    /// <summary>Returns why the rule does not hold, or null.</summary>
    public string? FindObstacle()
    {
        IReadOnlyList<HostReport> reports = hosts.Read();
        return reports.FirstOrDefault(host => host.State is HostState.Rival or HostState.Behind) is { } suspect
            ? $"{suspect.Address} {suspect.Describe()}"
            : StandbyRule.FindObstacle(hosts.LastPrimary.Answer, [.. reports.Select(host => host.StandbyName)]);
    }

    /// <summary>Returns why reads would wait if the primary fell silent now, or null.</summary>
    public string? FindProblem() =>
        FindObstacle()
        ?? links
            .Where((_, host) => host != hosts.LastPrimary.Host)
            .Select(link => link.Problem)
            .FirstOrDefault(problem => problem is not null)
        ?? FindIdleStandby();

    private string? FindIdleStandby() =>
        hosts.HasPrimary
        && hosts.Read().FirstOrDefault(host => host is { State: HostState.Standby, Answer.Replication.Upstream: null })
            is { } idle
            ? $"{idle.Address} receives nothing from the primary. If its log says that WAL is missing, rebuild it"
            : null;

    /// <summary>Runs until the store closes.</summary>
    public Task RunAsync() => Task.WhenAll(links.Select(KeepAskingAsync));

    private async Task KeepAskingAsync(StandbyLink link)
    {
        using StandbyLink owned = link;
        while (!hosts.Stopping.IsCancellationRequested)
        {
            await link.AskPositionAsync(hosts.Stopping).ConfigureAwait(false);
            await Task.Delay(s_interval, time, hosts.Stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
