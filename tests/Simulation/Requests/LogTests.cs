using System.Net;
using System.Text.RegularExpressions;
using Holdfast.Engines.Cassandra;
using Holdfast.Storage;
using Xunit;

namespace Holdfast.Simulation.Tests.Requests;

/// <summary>The log of the client, which operators read while the cluster has a problem.</summary>
public sealed class LogTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData("eqiad", true)]
    [InlineData("eqiad", false)]
    [InlineData("codfw", true)]
    public void A_paused_data_centre_writes_each_kind_of_problem_once(string dataCenter, bool remoteFallback)
    {
        using RequestSite site = new(set: options => options with { RemoteFallback = remoteFallback });
        SteadyLoad load = new(site, 1);
        site.Lab.Fault("pause", dataCenter);
        site.Run(30);
        load.Stop();

        string[] problems = [.. Warnings(site, "has no connection").Select(line => Regex.Replace(line, @"[\d.]+ s\b", "N s"))];
        output.WriteLine(string.Join(Environment.NewLine, problems));
        Assert.NotEmpty(problems);
        Assert.Equal(problems.Distinct(), problems);
        Assert.Equal(remoteFallback, Warnings(site, "No coordinator is in service").Length == 0);
    }

    [Fact]
    public void An_outage_is_logged_after_a_second_and_its_end_after_five()
    {
        using RequestSite site = new(set: options => options with { RemoteFallback = false });
        SteadyLoad load = new(site, 10);
        Alternate(times: 10, refuses: 0.5, serves: 1);
        Assert.Empty(Outages());

        Alternate(times: 5, refuses: 2, serves: 3);
        Assert.Contains(" Error The cluster cannot serve the sessions of 1 of 1 replica sets", Assert.Single(Outages()), StringComparison.Ordinal);

        site.Run(10);
        load.Stop();
        Assert.Equal(2, Outages().Length);
        Assert.EndsWith(" Information The cluster serves all sessions again: enough nodes answer for LocalQuorum", Outages()[1], StringComparison.Ordinal);

        void Alternate(int times, double refuses, double serves)
        {
            for (int i = 0; i < times; i++)
            {
                site.Transport.Script = _ => Reply.Unavailable;
                site.Run(refuses);
                site.Transport.Script = _ => null;
                site.Run(serves);
            }
        }

        string[] Outages() => [.. site.Log.Where(line => line.Contains(" The cluster ", StringComparison.Ordinal) && line.Contains(" serve", StringComparison.Ordinal))];
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_ejection_has_replica_counts_only_if_the_coordinator_reported_them(bool reports)
    {
        using RequestSite site = new();
        IPEndPoint sick = site.Local[0];
        site.Transport.Script = asked => asked.IsUsers && asked.Node.Equals(sick) ? (reports ? Reply.Unavailable : Reply.Silence) : null;
        SteadyLoad load = new(site, 100);
        site.Run(5);
        load.Stop();

        string ejected = site.Log.First(line => line.Contains($"Warning {sick} gets no requests: ", StringComparison.Ordinal));
        output.WriteLine(ejected);
        Assert.Equal(reports, ejected.Contains("it reached 1 of the 2 replicas that it needs", StringComparison.Ordinal));
        Assert.Equal(reports, ejected.Contains("replicas", StringComparison.Ordinal));
        Assert.Matches(@" \d+ (requests|test reads) that [\d.:]+ could serve", ejected);
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(4, true)]
    public void A_hint_window_that_is_shorter_than_the_life_of_sessions_is_logged_at_the_start(int hours, bool isLogged)
    {
        using RequestSite site = new(store: new CassandraStoreOptions
        {
            DefaultTtl = new SessionTtl(hours * 60 * 60),
            GetConsistency = Holdfast.Engines.Cassandra.Cql.ConsistencyLevel.LocalOne,
        });

        Assert.Equal(isLogged, site.Log.Any(line => line.Contains(" Warning Hints: Cassandra keeps deletes for 3 h ", StringComparison.Ordinal)));
    }

    private static string[] Warnings(RequestSite site, string text) =>
        [.. site.Log.Where(line => line.Contains(text, StringComparison.Ordinal)).Select(line => line.Split(" Warning ")).Where(parts => parts.Length == 2).Select(parts => parts[1])];
}
