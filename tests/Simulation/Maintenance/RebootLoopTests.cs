using Holdfast.Engines.Cassandra;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Engines.Features;
using Holdfast.Lab.Cluster;
using Holdfast.Lab.Cluster.Judging;
using Holdfast.Simulation.Tests.Client;
using Holdfast.Simulation.Tests.Sites;
using Holdfast.Testing.Incidents.Judging;
using Holdfast.Testing.Incidents.Plans;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Simulation.Tests.Maintenance;

/// <summary>
/// An operator reboots all six hosts of two data centres in a loop, while users come. Each host accepts requests after its restart, but
/// reaches no quorum for some minutes.
/// </summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class RebootLoopTests(ITestOutputHelper output)
{
    private static readonly TimeSpan s_second = TimeSpan.FromSeconds(1);

    /// <summary>The pause of the loop that does not ask. By its end, the host accepts requests again.</summary>
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(90);

    [Fact]
    public async Task A_loop_that_asks_first_fails_no_request_and_never_has_two_hosts_away()
    {
        var (requests, failed, away, violations) = await RebootAsync(asksFirst: true);

        Assert.Empty(violations);
        Assert.Equal((0, 1), (failed, away));
        Assert.True(requests > 0);
    }

    [Fact]
    public async Task The_same_loop_with_a_pause_instead_loses_the_quorum()
    {
        var (_, failed, away, _) = await RebootAsync(asksFirst: false);

        Assert.True(failed > 0, "no request failed");
        Assert.True(away > 1, "no two hosts were away");
    }

    private async Task<(int Requests, int Failed, int AwayMost, IReadOnlyList<string> Violations)> RebootAsync(bool asksFirst)
    {
        using SimulatedSite site = new((ulong)TestRun.Seed, new SiteOptions { Rate = TestRun.Count(20, whenLong: 50, whenSoak: 1000) });
        ILookup<string, HostStops> instances = new[] { "eqiad", "eqiad", "codfw", "codfw" }.ToLookup(name => name, name => StartInstance(site, name));
        int awayMost = 0;
        Visit(TimeSpan.FromSeconds(10));
        foreach (IGrouping<string, Node> dataCenter in site.Lab.Cluster.Nodes.ToList().GroupBy(node => node.Datacenter))
        {
            foreach (Node node in dataCenter)
            {
                await (asksFirst ? YesAsync(dataCenter.Key, node.Address.ToString()) : Task.CompletedTask); // holdfast ok-to-stop HOST --wait 30m

                // 'ssh HOST reboot' returns while the host still looks healthy.
                site.Begin(FaultPlan.Of(new PlannedFault(TimeSpan.FromSeconds(5), "rejoin-blind", node.Name, "down=20s", "for=4m")));
                Visit(asksFirst ? TimeSpan.Zero : s_pause);
            }

            await (asksFirst ? YesAsync(dataCenter.Key, host: null) : Task.CompletedTask); // holdfast status --wait 30m
        }

        Visit(TimeSpan.FromMinutes(5));
        output.WriteLine($"{site.Requests} requests, {site.Judge.Failed} failed; hosts away at the same time: {awayMost}");
        return (site.Requests, site.Judge.Failed, awayMost, site.Judge.Violations);

        async Task YesAsync(string dataCenter, string? host)
        {
            for (int question = 0; question < 200; question++)
            {
                // The next question goes to the other instance: both must know of the host that is away.
                Task<StopAnswer> asking = instances[dataCenter].ElementAt(question % 2).AskAsync(host, claim: true, CancellationToken.None);
                Visit(TimeSpan.FromSeconds(5));
                Visit(TimeSpan.FromSeconds(asking.IsCompleted ? 0 : 5)); // a host without power does not answer at all
                Assert.True(asking.IsCompleted, "no answer in 10 s");
                if ((await asking).Verdict == StopVerdict.Yes)
                {
                    output.WriteLine($"{site.Now} {dataCenter} {host}: yes after {question} questions");
                    return;
                }
            }

            Assert.Fail($"never a yes for {host}");
        }

        void Visit(TimeSpan time)
        {
            for (TimeSpan end = site.Now + time; site.Now < end;)
            {
                site.Visit(s_second);
                awayMost = Math.Max(awayMost, site.Lab.Cluster.Nodes.Count(node => IsAway(site, node)));
            }
        }
    }

    /// <summary>True while a node is down, or refuses requests because it reaches no quorum.</summary>
    private static bool IsAway(SimulatedSite site, Node node) => node.Disk.Tokens.Any(token => site.Lab.Verdicts.At(
        node.Index, new Question(token, SiteJudge.Replication, Lab.Protocol.ConsistencyLevel.LocalQuorum, IsWrite: true), site.Now)
        is Verdict.Refuses or Verdict.Unreachable);

    private static HostStops StartInstance(SimulatedSite site, string dataCenter)
    {
        CqlClusterOptions cluster = new()
        {
            ContactPoints = [.. site.Lab.Cluster.Nodes.Where(node => node.Datacenter == dataCenter).Select(node => node.Address.ToString())],
            LocalDataCenter = dataCenter,
            Keyspace = "sessions",
            CompleteInline = true,
        };
        CassandraSessionStore store = new(
            new CassandraStoreOptions { Keyspace = "sessions", Table = "values" }, cluster, site.Lab.Time, NullLoggerFactory.Instance, null,
            (options, statements) => new CqlCluster(
                options, statements, site.Lab.Time, NullLoggerFactory.Instance, null, new LabTransport(site.Lab.Clients), new Random(TestRun.Seed)));
        return new HostStops(store, site.Lab.Time);
    }
}
