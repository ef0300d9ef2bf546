using System.Net;
using Holdfast.Engines.Cassandra.Cql.Protocol;
using Xunit;

namespace Holdfast.Simulation.Tests.Requests;

/// <summary>A cluster whose coordinators all stall alike gets little more than its load, and one sick node still fails no request.</summary>
public sealed class StallTests(ITestOutputHelper output)
{
    private const double LoadMax = 1.5;

    /// <summary>From then on requests may fail without being sent, which would hide the retries in the total.</summary>
    private static readonly TimeSpan s_firstPart = TimeSpan.FromSeconds(10);

    private static readonly Reply s_writeTimeout = Error(0x11, Reply.Text("SIMPLE"));
    private static readonly Reply s_readTimeout = Error(0x12, [0]);
    private static readonly Reply s_writeFailure = Error(0x15, [0, 0, 0, 2, .. Reply.Text("SIMPLE")]);
    private static readonly Reply s_readFailure = Error(0x13, [0, 0, 0, 2, 0]);

    /// <summary>The replies to writes and to reads. Null lets the cluster serve them.</summary>
    private static readonly SortedDictionary<string, (Reply Write, Reply? Read)> s_stalls = new(StringComparer.Ordinal)
    {
        ["no reply"] = (Reply.Silence, Reply.Silence),
        ["timeouts"] = (s_writeTimeout.Late(2_000), s_readTimeout.Late(5_000)),
        ["quick failures"] = (s_writeFailure, s_readFailure),
        ["no reply to writes"] = (Reply.Silence, null),
        ["writes time out"] = (s_writeTimeout.Late(2_000), null),
        ["writes time out at once"] = (s_writeTimeout, null),
        ["writes fail quickly"] = (s_writeFailure, null),
    };

    /// <summary>The requests of a second, and how many requests there are for each write.</summary>
    private static readonly (double Rate, int WriteEvery)[] s_loads = [(1.2, 1), (6, 4), (10, 1), (28, 1), (30, 20), (150, 4)];

    public static IEnumerable<TheoryDataRow<string, double, int, bool>> Stalls =>
        from stall in s_stalls.Keys
        from load in s_loads
        from hasRemote in (bool[])[true, false]
        select new TheoryDataRow<string, double, int, bool>(stall, load.Rate, load.WriteEvery, hasRemote);

    public static MatrixTheoryData<string, string, double> SickNodes =>
        new(["no reply", "writes time out", "writes fail quickly"], ["blind", "paused", "killed", "failing"], [0.5, 2, 10, 150]);

    [Theory]
    [MemberData(nameof(Stalls))]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_stalled_cluster_gets_at_most_one_and_a_half_times_its_load(
        string stall,
        double rate,
        int writeEvery,
        bool hasRemote
    )
    {
        using RequestSite site = new(hasRemote: hasRemote);
        SteadyLoad load = new(site, rate, writeEvery);
        site.Run(10);
        TimeSpan began = site.Now;
        site.Transport.Script = asked => ReplyOf(stall, asked);
        site.Run(30);

        foreach (TimeSpan until in (TimeSpan[])[began + s_firstPart, site.Now])
        {
            IReadOnlyList<LoadedRequest> requests = load.Arrived(began, until);
            Asked[] sent = Executed(began, until);
            double queries = sent.Count(asked => !asked.IsProbe) / (double)requests.Count;
            double writes = sent.Count(asked => asked.Timestamp is not null) / (double)requests.Count(request => request.IsWrite);

            // The load of a healthy cluster has probes too.
            double usualProbes =
                Executed(began - s_firstPart, began).Count(asked => asked.IsProbe) * ((until - began) / s_firstPart);
            double withProbes = sent.Length / (requests.Count + usualProbes);
            output.WriteLine(
                FormattableString.Invariant(
                    $"{stall}, {rate}/s, one write in {writeEvery}, in {(until - began).TotalSeconds:0} s: queries {queries:0.00}, writes {writes:0.00}, with probes {withProbes:0.00}"
                )
            );
            Assert.InRange(queries, 0, LoadMax);
            Assert.InRange(writes, 0, LoadMax);

            // Probes come at a rate of their own, which a load of a few requests a second does not outweigh.
            Assert.True(rate < 10 || withProbes <= LoadMax);
        }

        Asked[] Executed(TimeSpan from, TimeSpan until) =>
            [.. site.Transport.All.Where(asked => asked.Opcode == Opcode.Execute && asked.At >= from && asked.At < until)];
    }

    /// <summary>Each retry that is served is worth its cost, so the limit is higher than in a complete stall.</summary>
    [Theory]
    [InlineData(28, 0.5)]
    [InlineData(28, 0.9)]
    [InlineData(150, 0.5)]
    [InlineData(150, 0.9)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_cluster_that_serves_some_writes_by_chance_gets_up_to_about_twice_its_load(int rate, double stalls)
    {
        using RequestSite site = new(hasRemote: false);
        SteadyLoad load = new(site, rate, writeEvery: 1);
        Random random = new(1);
        TimeSpan began = site.Now;
        site.Transport.Script = asked => random.NextDouble() < stalls ? ReplyOf("writes time out", asked) : null;
        site.Run(30);

        double times = site.Transport.Since(began).Count / (double)load.Arrived(began, site.Now).Count;
        output.WriteLine(FormattableString.Invariant($"{stalls:P0} of the writes time out, {rate}/s: {times:0.00}"));
        Assert.InRange(times, 0, 2.1); // if half of the attempts succeed, a write needs two on average
    }

    [Theory]
    [MemberData(nameof(SickNodes))]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void One_sick_node_fails_no_request_right_after_a_stall(string stall, string sickness, double rate)
    {
        foreach (int seed in Enumerable.Range(TestRun.Seed, TestRun.Count(1, whenLong: 5, whenSoak: 40)))
        {
            using RequestSite site = new(seed: seed, hasRemote: false);
            SteadyLoad load = new(site, rate, writeEvery: rate == 150 ? 4 : 1);
            site.Transport.Script = asked => ReplyOf(stall, asked);
            site.Run(8.003); // no request arrives at this very moment
            TimeSpan ended = site.Now;
            Sicken(site, sickness, node: seed % 3);
            site.Run(10);
            load.Stop();

            int failed = load.Arrived(ended, site.Now).Count(request => !request.IsServed);
            Assert.True(failed == 0, $"{failed} requests failed with the seed {seed}. {TestRun.Replay}.");
        }
    }

    [Theory]
    [InlineData("blind")]
    [InlineData("paused")]
    [InlineData("killed")]
    [InlineData("failing")]
    public void One_sick_node_fails_no_request_of_a_burst_on_a_quiet_instance(string sickness)
    {
        using RequestSite site = new(hasRemote: false);
        Sicken(site, sickness, node: 0);

        var burst = Enumerable.Range(0, 1_500).Select(key => key % 2 == 0 ? site.Ask(key) : site.Write(key, version: 1)).ToList();

        Assert.Equal(
            0,
            burst.Count(request => site.Await(request).Result.Outcome != Holdfast.Engines.Cassandra.Cql.CqlOutcome.Success)
        );
    }

    [Fact]
    public void Writes_that_stall_leave_the_reads_their_retries()
    {
        using RequestSite site = new(hasRemote: false);
        SteadyLoad load = new(site, 150, writeEvery: 4);
        site.Transport.Script = asked => ReplyOf("writes time out", asked);
        site.Run(8);
        site.Lab.Fault("pause", "eqiad-1");
        site.Run(8);
        load.Stop();

        Assert.Equal(0, load.Requests.Count(request => request is { IsWrite: false, IsServed: false }));
    }

    /// <summary>Writes that wait in vain would hold the client's workers, and take the room of reads.</summary>
    [Fact]
    public void Writes_that_keep_failing_do_not_wait_for_the_budget()
    {
        using RequestSite site = new();
        SteadyLoad load = new(site, 150, writeEvery: 4);
        site.Transport.Script = asked => ReplyOf("writes fail quickly", asked);
        site.Run(12);
        TimeSpan from = site.Now;
        site.Run(10);

        IEnumerable<LoadedRequest> writes = load.Arrived(from, from + TimeSpan.FromSeconds(5)).Where(request => request.IsWrite);
        Assert.InRange(writes.Average(request => request.Took.TotalMilliseconds), 0, 200);
    }

    private static Reply? ReplyOf(string stall, Asked asked) =>
        asked.Opcode != Opcode.Execute ? null
        : asked.Timestamp is null ? s_stalls[stall].Read
        : s_stalls[stall].Write;

    /// <summary>Ends the stall, and makes one node sick.</summary>
    private static void Sicken(RequestSite site, string sickness, int node)
    {
        IPEndPoint sick = site.Local[node];
        site.Transport.Script = asked =>
            asked.Opcode != Opcode.Execute || !asked.Node.Equals(sick) ? null
            : sickness == "blind" ? Reply.Unavailable
            : sickness == "failing" ? ReplyOf("quick failures", asked)
            : null;
        if (sickness is "paused" or "killed")
        {
            site.Lab.Fault(sickness == "paused" ? "pause" : "kill", $"eqiad-{node + 1}");
        }
    }

    /// <summary>The code, the message, LOCAL_QUORUM, 0 of 2 responses, and what the code has besides.</summary>
    private static Reply Error(byte code, byte[] rest) =>
        new(Opcode.Error, [0, 0, code, 0, .. Reply.Text("stalled"), 0, 6, 0, 0, 0, 0, 0, 0, 0, 2, .. rest]);
}
