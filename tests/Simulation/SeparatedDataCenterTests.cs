using Holdfast.Engines.Cassandra;
using Holdfast.Simulation.Tests.Atomic;
using Holdfast.Simulation.Tests.Client;
using Holdfast.Storage;
using Holdfast.Storage.Contract;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Simulation.Tests;

/// <summary>Without any setting, a data centre that was away undoes no logout and loses no login.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class SeparatedDataCenterTests : IDisposable
{
    private const int HintWindowSeconds = 120;

    private static readonly CassandraStoreOptions s_options = new() { Keyspace = "sessions", AtomicKeys = [] };

    private readonly AtomicSite _site = new(hintWindow: TimeSpan.FromSeconds(HintWindowSeconds));

    [Theory]
    [InlineData("kill", 0)]
    [InlineData("kill", 1)] // an atomic key
    [InlineData("cut-dc", 0)]
    public void A_logout_holds_from_the_first_read_of_an_instance_that_has_not_seen_the_outage(string fault, int database)
    {
        var (ended, created, control) = (Key("ended", database), Key("created", database), Key("control"));
        var witness = Start("eqiad");
        LogIn(witness, ended, control);
        OutlastHints(fault);
        LogOut(witness, ended, control);
        LogIn(witness, created);
        _site.Kill(witness.Store);
        Heal();

        var late = Open("codfw");

        Assert.Null(Read(late, ended));
        _site.Run(120);
        Assert.Equal("in", Read(late, created));
        Assert.StartsWith("codfw may lack logouts", late.Watch.Problem, StringComparison.Ordinal);
        Assert.Contains("'holdfast coordinators undrain codfw'", _site.Log, StringComparison.Ordinal);
        using var stale = _site.Await(late.Store.GetAtQuorumAsync(control, default).AsTask()).Value;
        Assert.NotNull(stale); // the data centre has really missed the logouts
    }

    [Fact]
    public void An_instance_that_returns_to_its_data_centre_renews_no_ended_session()
    {
        var (near, far) = (Start("codfw"), Start("eqiad"));
        LogIn(near, Key("ended"));
        OutlastHints("kill");
        LogOut(near, Key("ended"));
        Heal();

        Assert.Equal("codfw", near.Store.Cluster.DataCenterInUse);
        Assert.Equal(
            StoreStatus.NotFound,
            _site.Await(near.Store.TouchAsync(Key("ended"), new SessionTtl(600), default).AsTask()).Status
        );
        Assert.False(far.Store.EachQuorumReads.AreOn);
    }

    [Fact]
    public void Both_sides_of_a_partition_serve_throughout_and_obey_each_others_logouts_afterwards()
    {
        var (east, west) = (Start("eqiad"), Start("codfw"));
        LogIn(east, Key("east"), Key("west"), Key("stays"));
        OutlastHints("cut-dc");
        LogOut(east, Key("east"));
        LogOut(west, Key("west"));
        Heal();

        Assert.Null(Read(west, Key("east")));
        Assert.Null(Read(east, Key("west")));
        Assert.StartsWith("codfw and eqiad may lack logouts", east.Watch.Problem, StringComparison.Ordinal);

        _site.Lab.Fault("cut-dc", "codfw");
        for (var second = 0; second < 30; second++)
        {
            Assert.Equal(("in", "in"), (Read(east, Key("stays")), Read(west, Key("stays"))));
            _site.Run(1);
        }

        Assert.False(east.Store.EachQuorumReads.AreOn); // no read waits for the other side any more
    }

    [Fact]
    public void A_repair_counts_for_all_instances_but_not_while_a_data_centre_is_away()
    {
        var (near, far) = (Start("codfw"), Start("eqiad"));
        OutlastHints("kill");
        Assert.False(_site.Await(far.Watch.TryNoteRepairAsync(default)));
        Heal();
        Assert.True(near.Store.EachQuorumReads.AreOn);

        Assert.True(_site.Await(far.Watch.TryNoteRepairAsync(default)));
        _site.Run(10);

        Assert.Null(near.Watch.Problem);
        Assert.False(near.Store.EachQuorumReads.AreOn);
    }

    [Fact]
    public void After_a_shorter_partition_the_reads_ask_all_data_centres_only_while_hints_may_be_on_their_way()
    {
        var (east, west) = (Start("eqiad"), Start("codfw"));
        _site.Lab.Fault("cut-dc", "codfw");
        _site.Run(HintWindowSeconds / 2);
        _site.Lab.Faults.HealAll();

        Assert.True(_site.Lab.Scheduler.RunUntil(() => west.Store.EachQuorumReads.AreOn, TimeSpan.FromSeconds(30)));
        _site.Run(HintWindowSeconds);

        Assert.False(west.Store.EachQuorumReads.AreOn);
        Assert.Null(east.Watch.Problem);
    }

    [Fact]
    public void One_node_that_is_away_leaves_the_reads_local()
    {
        var (east, west) = (Start("eqiad"), Start("codfw"));
        _site.Lab.Fault("kill", "codfw-2");
        _site.Run(HintWindowSeconds + 60);
        Heal();

        Assert.Equal((false, false), (east.Store.EachQuorumReads.AreOn, west.Store.EachQuorumReads.AreOn));
    }

    public void Dispose() => _site.Dispose();

    private Instance Open(string dataCenter)
    {
        var store = _site.Open(s_options, _site.Lab.Time, new LabTransport(_site.Lab.Clients), dataCenter);
        return new(store, store.WatchSeparations());
    }

    private Instance Start(string dataCenter)
    {
        var instance = Open(dataCenter);
        _site.Run(10);
        return instance;
    }

    private void OutlastHints(string fault)
    {
        _site.Lab.Fault(fault, "codfw");
        _site.Run(HintWindowSeconds + 60);
    }

    private void Heal()
    {
        _site.Lab.Faults.HealAll();
        _site.Run(120);
    }

    private void LogIn(Instance instance, params SessionKey[] keys)
    {
        Assert.All(keys, key => Assert.Equal(StoreStatus.Ok, _site.Await(instance.Store.Entries!.Commit(Put(key, "in")))));
        _site.Run(1);
    }

    private void LogOut(Instance instance, params SessionKey[] keys) =>
        Assert.All(keys, key =>
            Assert.Equal(StoreStatus.Ok, _site.Await(instance.Store.Entries!.Commit(new Change(ChangeKind.Delete, key))))
        );

    private string? Read(Instance instance, SessionKey key) => _site.Await(instance.Store.Entries!.Text(key));

    private sealed record Instance(CassandraSessionStore Store, SeparationWatch Watch);
}
