using Xunit;
using static Holdfast.Acceptance.Postgres.Histories.ThreeHosts;

namespace Holdfast.Acceptance.Postgres.Histories;

/// <summary>Takes three real servers through a random history. After each event, every instance reads, and must be right or wait.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class RandomHistoryTests
{
    /// <summary>So often, the operator repairs everything, and all instances must serve again.</summary>
    private const int EventsPerRepair = 10;

    private readonly List<string> _history = [];
    private int _wrongReads;

    [Theory]
    [InlineData("Debian's", "on")]
    [InlineData("the newest", "remote_apply")]
    public async Task No_read_shows_an_acknowledged_logout_or_misses_an_acknowledged_login(string version, string commitLevel)
    {
        var isNewest = version == "the newest";
        Random random = new(TestRun.Seed + (isNewest ? 1_000_000 : 0));
        await using var hosts = await StartAsync(
            isNewest ? RealPostgres.StartNewestAsync : RealPostgres.StartPrimaryAsync,
            commitLevel
        );
        await using UserLedger users = new(hosts);
        await users.TakeTurnAsync();
        await using RoutedInstance steady = new(hosts);
        await using RoutedInstance restarted = new(hosts);
        await using RoutedInstance withoutThirdHost = new(hosts, listed: 2);
        RoutedInstance[] instances = [steady, restarted, withoutThirdHost];

        for (var number = 1; number <= TestRun.Count(30, 30, 600); number++)
        {
            Array.ForEach(instances, instance => instance.CutOnly(DrawCut(random, hosts)));
            var happening = await BreakAsync(random, hosts);
            if (hosts.With(Role.Follower).Length > 0)
            {
                await users.TakeTurnAsync();
            }

            if (random.Next(2) == 0)
            {
                await restarted.RestartAsync(DrawCut(random, hosts));
                happening += ", and the second instance restarts";
            }

            _history.Add($"{number}. {happening}. The hosts are now {hosts}");
            await ReadAsync(instances, users, hosts);
            Array.ForEach(instances, instance => instance.CutOnly(hosts.Primary));
            await ReadAsync(instances, users, hosts);
            if (number % EventsPerRepair == 0)
            {
                await RepairAsync(instances, users, hosts);
            }
        }

        TestContext.Current.TestOutputHelper!.WriteLine(string.Join('\n', _history));
        Assert.True(_wrongReads == 0, $"{_wrongReads} reads were wrong; {TestRun.Replay}");
    }

    private static int[] DrawCut(Random random, ThreeHosts hosts) =>
        random.Next(6) switch
        {
            < 3 => [],
            3 => [hosts.Primary],
            4 => [random.Next(3)],
            _ => [random.Next(3), random.Next(3)],
        };

    /// <summary>Draws one of the events that are possible now, and lets it happen.</summary>
    private static async Task<string> BreakAsync(Random random, ThreeHosts hosts)
    {
        var standbys = hosts.With(Role.Follower, Role.Lagging);
        (string What, int Weight, int[] Hosts, Func<int, Task> Happen)[] events =
        [
            ("lags", 3, hosts.With(Role.Follower), hosts.LagAsync),
            ("follows", 6, hosts.With(Role.Lagging), hosts.FollowAsync),
            ("is promoted for a drill", 2, standbys, hosts.DrillAsync),
            ("takes over", 2, hosts.With(Role.Follower), hosts.FailOverAsync),
            ("gets standby.signal back", 3, hosts.With(Role.StrayPrimary), hosts.DemoteAsync),
            ("is rewound", 5, hosts.With(Role.StrayPrimary, Role.StrayStandby), hosts.RewindAsync),
            ("is rebuilt from the primary", 1, standbys, host => hosts.RebuildAsync(host, hosts.Primary)),
            ("is rebuilt from the other standby", 1, standbys.Length == 2 ? standbys : [], host =>
                hosts.RebuildAsync(host, standbys.Sum() - host)
            ),
            // A stray standby that has fetched the primary's history refuses to start.
            ("restarts", 2, [.. standbys, .. hosts.With(Role.Primary, Role.StrayPrimary)], hosts.RestartAsync),
        ];
        var possible = events.Where(one => one.Hosts.Length > 0).SelectMany(one => Enumerable.Repeat(one, one.Weight)).ToList();
        var (what, _, candidates, happen) = possible[random.Next(possible.Count)];
        var host = candidates[random.Next(candidates.Length)];
        await happen(host);
        return $"db{host} {what}";
    }

    private static async Task RepairAsync(RoutedInstance[] instances, UserLedger users, ThreeHosts hosts)
    {
        Array.ForEach(instances, instance => instance.CutOnly());
        foreach (var stray in hosts.With(Role.StrayPrimary, Role.StrayStandby))
        {
            await hosts.RewindAsync(stray);
        }

        foreach (var lagging in hosts.With(Role.Lagging))
        {
            await hosts.FollowAsync(lagging);
        }

        await users.TakeTurnAsync();
        foreach (var instance in instances[..^1])
        {
            await users.UntilShownByAsync(instance);
            await Eventually.TrueAsync(() => instance.Problem is null, "ready standby reads");
            instance.CutOnly(hosts.Primary);
            await users.UntilShownByAsync(instance);
            instance.CutOnly();
        }

        await instances[^1].RestartAsync();
    }

    private async Task ReadAsync(RoutedInstance[] instances, UserLedger users, ThreeHosts hosts)
    {
        // An instance that lacks a host in its URL cannot tell a stray primary from the true one.
        var readers = hosts.With(Role.StrayPrimary).Length > 0 ? instances[..^1] : instances;
        var verdicts = await Task.WhenAll(readers.Select(users.IsShownByAsync));
        _wrongReads += verdicts.Count(verdict => verdict is false);
        foreach (var (index, verdict) in verdicts.Index())
        {
            var result =
                verdict is null ? "waits"
                : verdict.Value ? "is right"
                : "IS WRONG";
            _history.Add($"    instance {index + 1}, {readers[index]}, {result}");
        }
    }
}
