using Holdfast.Engines.Cassandra;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Simulation.Tests.Requests;
using Holdfast.Storage;
using Holdfast.Testing.Incidents.Judging;
using Xunit;

namespace Holdfast.Simulation.Tests;

/// <summary>The client uses the other data centre while no local node can serve, and comes back when the local nodes do.</summary>
public sealed class LostDataCenterTests(ITestOutputHelper output)
{
    private const int Rate = 100;

    /// <summary>Sessions that are written just before the nodes come back. The local nodes learn of them from hints.</summary>
    private const int Logins = 10;

    [Theory]
    [InlineData("kill", "eqiad-1 eqiad-2 eqiad-3")]
    [InlineData("pause", "eqiad-1 eqiad-2 eqiad-3")]
    [InlineData("power-loss", "eqiad-1 eqiad-2 eqiad-3")]
    [InlineData("kill", "eqiad-1 eqiad-2")] // the third node reaches no quorum
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void Requests_fail_for_three_seconds_at_most(string fault, string nodes)
    {
        using RequestSite site = new();
        SteadyLoad load = new(site, Rate);
        TimeSpan lost = site.Now;
        int seconds = 30;
        foreach (string node in nodes.Split(' '))
        {
            site.Lab.Fault(fault, node, $"for={seconds}s");
            seconds += 4;
        }

        site.Run(29);
        Task<CqlResult>[] writes = [.. Enumerable.Range(0, Logins).Select(login => site.Write(KeyOf(login), version: 1))];
        int written = writes.Count(write => site.Await(write).Result.Outcome == CqlOutcome.Success);
        int missed = 0;
        TimeSpan? back = null;
        while (back is null || site.Now < back + TimeSpan.FromSeconds(60))
        {
            site.Run(1);
            missed += written == Logins ? Read(site).Absent : 0;
            back ??= site.Lab.Cluster.Nodes.All(node => node.Process is { IsOpen: true, Life.IsPaused: false }) ? site.Now : null;
            Assert.InRange(site.Now - lost, TimeSpan.Zero, TimeSpan.FromMinutes(5));
        }

        TimeSpan settled = site.Now;
        site.Run(10);
        int local = site.Transport.Since(settled).Count(asked => site.Local.Contains(asked.Node));
        int remote = site.Transport.Since(settled).Count - local;
        load.Stop();
        int found = Read(site).Found;

        LoadedRequest[] failed = [.. load.Requests.Where(request => !request.IsServed)];
        int late = failed.Count(request => request.Arrived < lost || request.Arrived >= lost + TimeSpan.FromSeconds(3));
        output.WriteLine($"{load.Requests.Count} requests, {failed.Length} failed, {late} of them did not arrive in the first 3 s");
        output.WriteLine($"{written} of {Logins} logins were written, {missed} reads missed one on the way back, {found} were found in the end");
        output.WriteLine($"one minute after the last node came back: {local} attempts to eqiad, {remote} to codfw");

        Assert.True(late == 0, $"{late} failed requests did not arrive in the first 3 s");
        Assert.True(remote == 0 && local > 0, $"one minute after the last node came back, {remote} attempts went to codfw and {local} to eqiad");
        Assert.Equal(
            site.Log.Count(line => line.Contains("The cluster cannot serve", StringComparison.Ordinal)),
            site.Log.Count(line => line.Contains("again for every replica set", StringComparison.Ordinal)));
        Assert.Equal((Logins, Logins), (written, found));
        Assert.True(missed == 0, $"{missed} reads missed a login: the client came back before the hints did");
    }

    [Theory]
    [InlineData("kill")]
    [InlineData("pause")]
    [InlineData("power-loss")]
    public void A_request_that_was_under_way_is_served(string fault)
    {
        using RequestSite site = new();
        SteadyLoad load = new(site, Rate);
        Task<CqlResult>[] underWay = [.. Enumerable.Range(0, 10).Select(site.Ask)];
        site.Lab.Fault(fault, "eqiad");
        site.Run(5);
        load.Stop();

        Assert.Equal(underWay.Length, underWay.Count(request => site.Await(request).Result.Outcome == CqlOutcome.Success));
    }

    /// <summary>A delete is sent to all data centres first, and to one if another does not answer.</summary>
    [Theory]
    [InlineData("kill")]
    [InlineData("pause")]
    public void Users_can_log_out_meanwhile(string fault)
    {
        using RequestSite site = new(store: new CassandraStoreOptions());
        TimeSpan lost = site.Now;
        site.Lab.Fault(fault, "eqiad", "for=30s");
        List<(TimeSpan Began, Task<WriteResult> Delete)> deletes = [];
        while (site.Now - lost < TimeSpan.FromSeconds(60))
        {
            SessionKey key = new(SampleValues.Key(deletes.Count));
            deletes.Add((site.Now - lost, site.Store!.DeleteAsync(key, CancellationToken.None).AsTask()));
            site.Run(0.1);
        }

        site.Run(5);
        TimeSpan[] failed = [.. deletes.Where(one => site.Await(one.Delete).Result != WriteResult.Ok).Select(one => one.Began)];
        output.WriteLine($"{failed.Length} of {deletes.Count} deletes failed, the last one began after {failed.LastOrDefault().TotalSeconds} s");
        Assert.All(failed, began => Assert.InRange(began, TimeSpan.Zero, TimeSpan.FromSeconds(3)));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void Data_centres_that_are_lost_together_exchange_no_requests()
    {
        using RequestSite site = new();
        SteadyLoad load = new(site, Rate);
        site.Lab.Fault("kill", "eqiad-1 codfw-1", "for=8s");
        site.Run(3);
        TimeSpan lost = site.Now;
        site.Lab.Fault("kill", "eqiad-2 codfw-2", "for=3s");
        site.Run(40);
        load.Stop();

        // Each of the two lacks writes that the other one has taken, until their hints arrive.
        Assert.Equal(0, site.Transport.Since(lost).Count(asked => !site.Local.Contains(asked.Node)));
    }

    [Theory]
    [InlineData("eqiad")]
    [InlineData("eqiad-1 eqiad-2")] // the third node is connected, and reaches no quorum
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_short_outage_of_the_other_data_centre_sends_nothing_back_to_the_lost_one(string lost)
    {
        using RequestSite site = new();
        SteadyLoad load = new(site, Rate);
        site.Lab.Fault("kill", lost);
        site.Run(10);
        site.Lab.Fault("pause", "codfw", "for=3s");
        site.Run(3);
        TimeSpan back = site.Now;
        site.Run(20);
        load.Stop();

        Assert.DoesNotContain(load.Arrived(back + TimeSpan.FromSeconds(1), site.Now), request => !request.IsServed);
        Assert.DoesNotContain(site.Log, line => line.Contains("eqiad serves again", StringComparison.Ordinal));
    }

    [Fact]
    public void When_both_data_centres_were_lost_the_local_one_serves_as_soon_as_it_is_back()
    {
        using RequestSite site = new();
        SteadyLoad load = new(site, Rate);
        site.Lab.Fault("kill", "eqiad", "for=30s");
        site.Run(10);
        Assert.Equal("codfw", site.Cluster.DataCenterInUse);
        site.Lab.Fault("kill", "codfw");
        site.Run(5);
        Assert.Equal("codfw", site.Cluster.DataCenterInUse);

        Assert.True(site.Lab.Scheduler.RunUntil(
            () => site.Lab.Cluster.Nodes.Where(node => node.Datacenter == "eqiad").All(node => node.Process is { IsOpen: true }), TimeSpan.FromMinutes(2)));
        TimeSpan back = site.Now;
        site.Run(10);
        load.Stop();

        LoadedRequest[] failed = [.. load.Arrived(back + TimeSpan.FromSeconds(2), site.Now).Where(request => !request.IsServed)];
        output.WriteLine($"{failed.Length} requests failed that arrived more than 2 s after the last local node was back");
        Assert.Empty(failed);
        Assert.Equal("eqiad", site.Cluster.DataCenterInUse);
    }

    [Theory]
    [InlineData("kill", "eqiad-1", "15s", Rate)]
    [InlineData("pause", "eqiad-1", "15s", Rate)]
    [InlineData("power-loss", "eqiad-1", "15s", Rate)]
    [InlineData("overloaded", "eqiad-1", "15s", Rate)]
    [InlineData("half-open", "eqiad-1", "15s", Rate)]
    [InlineData("pause", "eqiad", "900ms", Rate)]
    [InlineData("pause", "eqiad-1", "15s", 0.5)] // one slow answer on a quiet site
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void One_sick_node_or_a_short_pause_sends_nothing_to_the_other_data_centre(string fault, string nodes, string lasts, double rate)
    {
        using RequestSite site = new();
        SteadyLoad load = new(site, rate);
        site.Lab.Fault(fault, nodes, $"for={lasts}");
        site.Run(20);
        load.Stop();

        Assert.Equal(0, site.Transport.Since(TimeSpan.Zero).Count(asked => !site.Local.Contains(asked.Node)));
        Assert.Equal(0, load.Requests.Count(request => !request.IsServed));
    }

    [Theory]
    [InlineData("900ms", "eqiad")]
    [InlineData("1m", "codfw")]
    public void A_pause_of_the_instance_does_not_count_against_the_local_data_centre(string localOutage, string used)
    {
        using RequestSite site = new();
        SteadyLoad load = new(site, Rate);
        site.Lab.Fault("pause", "eqiad", $"for={localOutage}");
        site.Run(0.6);
        site.ClientTime.Jump(seconds: 20);
        site.Run(3);
        load.Stop();

        Assert.Equal(used, site.Cluster.DataCenterInUse);
    }

    [Fact]
    public void A_pause_of_the_instance_does_not_shorten_the_wait_for_hints()
    {
        using RequestSite site = new();
        SteadyLoad load = new(site, Rate);
        site.Lab.Fault("pause", "eqiad");
        site.Lab.Fault("pause", "codfw", "for=4s");
        site.Run(7);
        site.ClientTime.Jump(seconds: 8);
        site.Run(2);
        Assert.Equal("eqiad", site.Cluster.DataCenterInUse);

        site.Run(15);
        load.Stop();
        Assert.Equal("codfw", site.Cluster.DataCenterInUse);
    }

    /// <summary>
    /// After an overload, a real Cassandra waits seconds for a dead replica before it reads from another one. Writes still reach a quorum. A needless
    /// change of the data centre can return old values.
    /// </summary>
    [Theory]
    [InlineData(60)]
    [InlineData(300)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void Reads_that_wait_for_one_dead_replica_send_nothing_to_the_other_data_centre(double rate)
    {
        int[] failed = [.. Enumerable.Range(TestRun.Seed, TestRun.Count(3, whenLong: 4, whenSoak: 40)).Where(seed => CountRemoteAttempts(rate, seed) > 0)];

        Assert.True(failed.Length == 0, $"The data centre changed with the seeds {string.Join(", ", failed)}. {TestRun.Replay}.");
    }

    private static int CountRemoteAttempts(double rate, int seed)
    {
        using RequestSite site = new(seed: seed);
        site.Lab.Fault("kill", "eqiad-1");
        site.Transport.Script = asked => site.Local.Contains(asked.Node) && asked is { Level: ConsistencyLevel.LocalQuorum, Timestamp: null }
            ? Reply.Nothing.Late(5_000) : null;
        Random random = new(seed);
        for (int key = 0; key < rate * 15; key++)
        {
            _ = random.Next(4) == 0 ? site.Write(key, version: 1) : site.Ask(key);
            site.Run(1 / rate);
        }

        return site.Transport.Since(TimeSpan.Zero).Count(asked => !site.Local.Contains(asked.Node));
    }

    /// <summary>Not a key of the load.</summary>
    private static int KeyOf(int login) => 1_000 + login;

    /// <summary>Reads every login once. A read that fails counts for neither.</summary>
    private static (int Found, int Absent) Read(RequestSite site)
    {
        (int found, int absent) = (0, 0);
        Task<CqlResult>[] reads = [.. Enumerable.Range(0, Logins).Select(login => site.Ask(KeyOf(login)))];
        foreach (Task<CqlResult> read in reads)
        {
            using CqlRows? rows = site.Await(read).Result.Rows;
            bool hasValue = rows is not null && rows.Read();
            found += hasValue ? 1 : 0;
            absent += rows is not null && !hasValue ? 1 : 0;
        }

        return (found, absent);
    }
}
