using System.Text;
using Holdfast.Engines.Cassandra;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Engines.Features;
using Holdfast.Simulation.Tests.Health;
using Holdfast.Simulation.Tests.Requests;
using Holdfast.Storage;
using Xunit;

namespace Holdfast.Simulation.Tests.Maintenance;

/// <summary>Clearances of hosts, asked on two instances of the store.</summary>
public sealed class HostStopsTests : IDisposable
{
    private readonly WatchedSite _site = new(seed: 7, instances: 2);
    private readonly HostStops[] _instances;
    private readonly string[] _hosts;

    public HostStopsTests()
    {
        _site.Run(TimeSpan.FromSeconds(20));
        _instances = [.. _site.Stores.Select(store => new HostStops(store, _site.Lab.Time))];
        _hosts = [.. _site.Lab.Cluster.Nodes.Select(node => node.Address.Address.ToString())];
    }

    public void Dispose() => _site.Dispose();

    [Fact]
    public void All_instances_know_the_cleared_host_until_an_operator_withdraws_it()
    {
        Assert.Equal(StopVerdict.Yes, Ask(0, _hosts[0]).Verdict);
        Assert.Equal(StopVerdict.Yes, Ask(1, _hosts[0]).Verdict);
        Assert.Contains("has not restarted yet", Ask(1, _hosts[1]).Reason, StringComparison.Ordinal);
        using SessionValue clearance = _site.Await(_site.Stores[1].GetAsync(RecordFamilies.HostStop.KeyOf("eqiad"), CancellationToken.None)).Value!;
        Assert.InRange(clearance.TtlSecondsLeft, 86_000, 86_400); // a day

        Assert.Equal(StopVerdict.No, _site.Await(new ValueTask<StopAnswer>(_instances[1].WithdrawAsync(_hosts[1], CancellationToken.None))).Verdict);
        Assert.Equal(StopVerdict.Yes, _site.Await(new ValueTask<StopAnswer>(_instances[1].WithdrawAsync(_hosts[0], CancellationToken.None))).Verdict);
        Assert.Equal(StopVerdict.Yes, Ask(0, _hosts[1]).Verdict);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(60)]
    public void A_host_may_not_stop_while_the_two_others_cannot_reach_each_other(int seconds)
    {
        _site.Lab.Fault("cut", "eqiad-1", "peers=eqiad-2", "for=90s");
        _site.Run(TimeSpan.FromSeconds(seconds));

        StopAnswer answer = Ask(0, _hosts[2]);
        Assert.Equal(StopVerdict.NotNow, answer.Verdict);
        Assert.Contains("could not read from all replicas", answer.Reason, StringComparison.Ordinal);

        _site.Run(TimeSpan.FromMinutes(2));
        Assert.Equal(StopVerdict.Yes, Ask(0, _hosts[2]).Verdict);
    }

    [Fact]
    public void A_host_that_cannot_reach_another_one_may_stop_for_its_repair()
    {
        _site.Lab.Fault("cut", "eqiad-1", "peers=eqiad-2");
        _site.Run(TimeSpan.FromMinutes(1));

        Assert.Equal(StopVerdict.Yes, Ask(0, _hosts[0]).Verdict);
    }

    [Fact]
    public void A_dead_host_in_another_data_centre_is_a_warning_that_the_links_are_not_verified()
    {
        _site.Lab.Fault("kill", "codfw-1");
        _site.Run(TimeSpan.FromMinutes(1));

        StopAnswer answer = Ask(0, _hosts[2]);
        Assert.Equal(StopVerdict.Yes, answer.Verdict);
        Assert.Contains("could not be verified", Assert.Single(answer.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void A_clearance_cannot_be_withdrawn_in_another_data_centre() =>
        Assert.Equal(StopVerdict.No, _site.Await(new ValueTask<StopAnswer>(_instances[0].WithdrawAsync(_hosts[3], CancellationToken.None))).Verdict);

    [Fact]
    public void The_clearance_is_read_and_written_at_LOCAL_QUORUM_whatever_the_sessions_use()
    {
        using RequestSite site = new(store: new() { GetConsistency = ConsistencyLevel.All, SetConsistency = ConsistencyLevel.All });
        site.Lab.Fault("kill", "codfw-1");
        site.Run(60);

        HostStops stops = new(site.Store!, site.Lab.Time);

        Assert.Equal(StopVerdict.Yes, site.Await(stops.AskAsync(site.Local[0].ToString(), claim: true, CancellationToken.None)).Result.Verdict);
    }

    [Fact]
    public void A_question_without_a_host_clears_none()
    {
        Assert.Equal(StopVerdict.Yes, _site.Await(new ValueTask<StopAnswer>(_instances[0].AskAsync(null, claim: true, CancellationToken.None))).Verdict);
        Assert.Equal(StopVerdict.Yes, Ask(1, _hosts[1]).Verdict);
    }

    [Fact]
    public void Nobody_can_tell_while_the_storage_does_not_answer()
    {
        _site.Lab.Fault("kill", "all");
        _site.Run(TimeSpan.FromSeconds(10));

        StopAnswer answer = Ask(0, _hosts[0]);
        Assert.Equal(StopVerdict.Unknown, answer.Verdict);
        Assert.StartsWith("the storage does not answer", answer.Reason, StringComparison.Ordinal);
        Assert.Equal(StopVerdict.Unknown, _site.Await(new ValueTask<StopAnswer>(_instances[0].WithdrawAsync(_hosts[0], CancellationToken.None))).Verdict);
    }

    [Fact]
    public void A_host_of_another_data_centre_is_not_judged() =>
        Assert.Equal((StopVerdict.No, $"data centre eqiad has no host {_hosts[3]}. Ask an instance in the data centre of the host."), (Ask(0, _hosts[3]).Verdict, Ask(0, _hosts[3]).Reason));

    [Fact]
    public void Wrong_clocks_and_full_disks_are_warnings()
    {
        Assert.Empty(Ask(0, _hosts[0]).Warnings);
        _site.Lab.Fault("clock-skew", "eqiad-2", "by=2s");
        _site.Lab.Fault("disk-warning", "eqiad-3");
        _site.Run(TimeSpan.FromMinutes(5));

        StopAnswer answer = default!;
        for (int i = 0; i < 20; i++)
        {
            answer = Ask(0, _hosts[0]); // writes, and so gets the warning of the disk
        }

        Assert.Equal(StopVerdict.Yes, answer.Verdict);
        Assert.Equal(["Cassandra warns that the disk of a host is nearly full.", $"the clock of {_hosts[1]} differs from the others by more than 100 ms."], answer.Warnings);
    }

    [Fact]
    public void A_wrong_clock_of_the_instance_is_a_warning()
    {
        _site.Lab.Fault("clock-skew", "all", "by=2s");
        _site.Run(TimeSpan.FromMinutes(5));

        Assert.Equal(["the clock of this instance differs from the hosts by more than 100 ms."], Ask(0, _hosts[0]).Warnings);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_clearance_follows_its_host_to_a_new_address()
    {
        Assert.Equal(StopVerdict.Yes, Ask(0, _hosts[0]).Verdict);
        ChangeClearance(json => json.Replace(_hosts[0], "10.9.9.9", StringComparison.Ordinal)); // as if it had been cleared there

        Assert.Matches($"^{_hosts[0]} was cleared at .* and has not restarted yet", Ask(1, _hosts[1]).Reason);
        _site.Lab.Fault("reboot", "eqiad-1");
        _site.Run(TimeSpan.FromMinutes(5));
        Assert.Equal(StopVerdict.Yes, Ask(1, _hosts[1]).Verdict);
    }

    [Fact]
    public void A_clearance_without_a_host_id_still_holds()
    {
        Assert.Equal(StopVerdict.Yes, Ask(0, _hosts[0]).Verdict);
        ChangeClearance(json => json[..json.IndexOf(",\"HostId\"", StringComparison.Ordinal)] + "}");

        Assert.Contains("has not restarted yet", Ask(1, _hosts[1]).Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(3, true, false)] // every host has every key
    [InlineData(5, false, false)]
    [InlineData(5, true, true)]
    public void With_tablets_a_yes_says_that_the_links_are_not_verified(int nodes, bool hasTablets, bool warns)
    {
        using RequestSite site = new(nodes, store: new());
        site.Transport.Rewrite = hasTablets ? WithTablets : cql => cql;

        StopAnswer answer = site.Await(new HostStops(site.Store!, site.Lab.Time).AskAsync(_hosts[0], claim: true, CancellationToken.None)).Result;

        Assert.Equal(StopVerdict.Yes, answer.Verdict);
        Assert.Equal(warns ? 1 : 0, answer.Warnings.Count);
        Assert.All(answer.Warnings, warning => Assert.Contains("the keyspace uses tablets", warning, StringComparison.Ordinal));
    }

    [Fact]
    public void With_tablets_a_missing_link_is_still_found()
    {
        using RequestSite site = new(nodes: 5, store: new());
        site.Transport.Rewrite = WithTablets;
        site.Lab.Fault("cut", "eqiad-1", "peers=eqiad-2");
        site.Run(1);

        StopAnswer answer = site.Await(new HostStops(site.Store!, site.Lab.Time).AskAsync(_hosts[2], claim: true, CancellationToken.None)).Result;

        Assert.Contains("could not read from all replicas", answer.Reason, StringComparison.Ordinal);
    }

    /// <summary>The lab has no table of ScyllaDB, so another one gives the row.</summary>
    private static string WithTablets(string cql) => cql.Replace(
        "initial_tablets FROM system_schema.scylla_keyspaces", "durable_writes FROM system_schema.keyspaces", StringComparison.Ordinal);

    private void ChangeClearance(Func<string, string> change)
    {
        SessionKey key = RecordFamilies.HostStop.KeyOf("eqiad");
        using SessionValue stored = _site.Await(_site.Stores[0].GetAsync(key, CancellationToken.None)).Value!;
        byte[] changed = Encoding.UTF8.GetBytes(change(Encoding.UTF8.GetString(stored.Copy())));
        Assert.Equal(StoreStatus.Ok, _site.Await(_site.Stores[0].SetAtQuorumAsync(key, changed, new SessionTtl(86_400), CancellationToken.None)).Status);
    }

    private StopAnswer Ask(int instance, string host) =>
        _site.Await(new ValueTask<StopAnswer>(_instances[instance].AskAsync(host, claim: true, CancellationToken.None)));
}
