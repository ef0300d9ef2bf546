using Holdfast.Engines.Cassandra;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Engines.Cassandra.Cql.Protocol;
using Holdfast.Storage;
using Holdfast.Testing.Incidents.Judging;
using Xunit;

namespace Holdfast.Simulation.Tests.Requests;

/// <summary>After ten seconds without a quorum in any data centre, requests fail at once, and are served within a second of the recovery.</summary>
public sealed class NoQuorumTests(ITestOutputHelper output)
{
    private static readonly TimeSpan s_second = TimeSpan.FromSeconds(1);

    public static MatrixTheoryData<string, double> Recoveries =>
        new(["unavailable", "no reply", "pause"], [0.4, 1.3, 3, 10, 150]);

    [Theory]
    [InlineData("unavailable", 3)]
    [InlineData("unavailable", 6)]
    [InlineData("no reply", 3)]
    [InlineData("pause", 3)]
    [InlineData("kill", 3)]
    [InlineData("power-loss", 3)]
    [InlineData("kill two of three", 3)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void Requests_wait_for_ten_seconds_and_then_fail_at_once(string outage, int nodes)
    {
        using RequestSite site = new(nodes);
        SteadyLoad load = new(site, 150, writeEvery: 4);
        TimeSpan began = site.Now;
        Begin(site, outage, seconds: 60);
        site.Run(35);

        IReadOnlyList<LoadedRequest> early = load.Arrived(began, began + (9.9 * s_second));
        IReadOnlyList<LoadedRequest> late = load.Arrived(began + (12 * s_second), began + (30 * s_second));
        double mean = late.Average(request => request.Took.TotalMilliseconds);
        double sent = site.Transport.Since(began + (12 * s_second)).Count / 23.0;
        output.WriteLine(
            FormattableString.Invariant(
                $"{outage}, {nodes} nodes: at least {early.Min(request => request.Took.TotalMilliseconds):0} ms at first, then {mean:0.0} ms on average, and {sent:0} attempts a second"
            )
        );
        Assert.DoesNotContain(early, request => !request.IsServed && request.Took < s_second / 2);
        Assert.InRange(mean, 0, 18);
    }

    [Theory]
    [MemberData(nameof(Recoveries))]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void Requests_are_served_within_a_second_of_the_recovery(string outage, double rate)
    {
        foreach (double seconds in new[] { 20, 23.3, 31.7 })
        {
            using RequestSite site = new();
            SteadyLoad load = new(site, rate, writeEvery: 4);
            Begin(site, outage, seconds);
            site.Run(seconds);
            TimeSpan recovered = site.Now;
            site.Run(8);
            load.Stop();

            Assert.DoesNotContain(load.Arrived(recovered + s_second, site.Now), request => !request.IsServed);
        }
    }

    [Theory]
    [InlineData("unavailable", false)]
    [InlineData("no reply", false)]
    [InlineData("pause", false)]
    [InlineData("unavailable", true)]
    [InlineData("no reply", true)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void The_first_request_after_a_quiet_time_is_served(string outage, bool isOneStillSilent)
    {
        for (int node = 0; node < 3; node++)
        {
            using RequestSite site = new();
            SteadyLoad load = new(site, 150);
            Begin(site, outage, seconds: 30 + node);
            site.Run(20);
            load.Stop();
            site.Run(5.001 + node);
            var silent = site.Local[node];
            site.Transport.Script = asked => isOneStillSilent && asked.Node.Equals(silent) ? Reply.Silence : null;
            site.Run(1);

            Assert.Equal(CqlOutcome.Success, site.Await(site.Ask(1)).Result.Outcome);
        }
    }

    [Theory]
    [InlineData("pause")]
    [InlineData("unavailable")]
    public void The_local_data_centre_serves_within_a_second_although_the_other_one_was_in_use(string outage)
    {
        using RequestSite site = new();
        SteadyLoad load = new(site, 10);
        TimeSpan recovered = site.Now + (40 * s_second);
        if (outage == "pause")
        {
            site.Lab.Fault("pause", "eqiad", "for=40s");
        }
        else
        {
            site.Transport.Script = asked =>
                asked.Opcode == Opcode.Execute && site.Local.Contains(asked.Node) && asked.At < recovered
                    ? Reply.Unavailable
                    : null;
        }

        site.Run(10);
        Assert.Equal("codfw", site.Cluster.DataCenterInUse);
        site.Lab.Fault("kill", "codfw");
        site.Run(40);
        load.Stop();

        Assert.InRange(
            load.Arrived(recovered - (10 * s_second), recovered).Max(request => request.Took),
            TimeSpan.Zero,
            s_second / 50
        );
        Assert.DoesNotContain(load.Arrived(recovered + s_second, site.Now), request => !request.IsServed);
    }

    [Fact]
    public void A_range_with_a_quorum_is_served_although_nothing_was_for_a_long_time()
    {
        using RequestSite site = new(nodes: 6, hasRemote: false);
        int other = Enumerable.Range(2, 100).First(key => !site.ReplicasOf(key).ToHashSet().SetEquals(site.ReplicasOf(1)));
        site.Transport.Script = asked =>
            asked.Opcode == Opcode.Execute && asked.Body.AsSpan().IndexOf(SampleValues.Key(other)) < 0 ? Reply.Unavailable : null;
        for (int i = 0; i < 300; i++)
        {
            _ = site.Ask(1);
            site.Run(0.05);
        }

        Assert.InRange(site.Await(site.Ask(1)).Took, TimeSpan.Zero, s_second / 50);
        Assert.Equal(CqlOutcome.Success, site.Await(site.Ask(other)).Result.Outcome);
    }

    [Fact]
    public void Reads_of_one_replica_are_served_without_a_quorum()
    {
        using RequestSite site = new(statements: new Client.Statements(get: ConsistencyLevel.LocalOne), hasRemote: false);
        SteadyLoad load = new(site, 150);
        site.Transport.Script = asked => asked.Level == ConsistencyLevel.LocalQuorum ? Reply.Unavailable : null;
        site.Run(20);
        load.Stop();

        Assert.DoesNotContain(load.Requests, request => request is { IsWrite: false, IsServed: false });
    }

    [Fact]
    public void A_logout_fails_at_once_too()
    {
        using RequestSite site = new(store: new CassandraStoreOptions());
        Begin(site, "unavailable", seconds: 60);
        site.Run(20);

        (WriteResult result, TimeSpan took) = site.Await(
            site.Store!.DeleteAsync(new SessionKey(SampleValues.Key(1)), CancellationToken.None).AsTask()
        );

        Assert.Equal(StoreStatus.Unavailable, result.Status);
        Assert.InRange(took, TimeSpan.Zero, s_second / 50);
    }

    /// <summary>Redis commands that wait for the storage repeat after a tenth of a second, 64 reads and 64 writes at a time.</summary>
    [Theory]
    [InlineData("unavailable")]
    [InlineData("no reply")]
    public void Callers_that_repeat_their_requests_do_not_raise_the_load(string outage)
    {
        using RequestSite site = new();
        Begin(site, outage, seconds: 60);
        for (int key = 0; key < 128; key++)
        {
            _ = RepeatAsync(key);
        }

        site.Run(15);
        TimeSpan from = site.Now;
        site.Run(10);

        output.WriteLine($"repeats, {outage}: {site.Transport.Since(from).Count / 10} attempts a second");
        Assert.InRange(site.Transport.Since(from).Count / 10, 1, 20);

        async Task RepeatAsync(int key)
        {
            await (key % 2 == 0 ? site.Ask(key) : site.Write(key, version: 1));
            site.Lab.Scheduler.After(s_second / 10, () => _ = RepeatAsync(key));
        }
    }

    private static void Begin(RequestSite site, string outage, double seconds)
    {
        string lasts = FormattableString.Invariant($"for={seconds * 1000:0}ms");
        if (outage is "unavailable" or "no reply")
        {
            Reply reply = outage == "unavailable" ? Reply.Unavailable : Reply.Silence;
            TimeSpan ends = site.Now + (seconds * s_second);
            site.Transport.Script = asked => asked.Opcode == Opcode.Execute && asked.At < ends ? reply : null;
        }
        else if (outage == "kill two of three")
        {
            site.Lab.Fault("kill", "eqiad-1 eqiad-2 codfw-1 codfw-2", lasts);
        }
        else
        {
            site.Lab.Fault(outage, "all", lasts);
        }
    }
}
