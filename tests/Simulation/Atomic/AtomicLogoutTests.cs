using System.Buffers.Binary;
using Holdfast.Engines.Cassandra;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Storage;
using Holdfast.Storage.Contract;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Simulation.Tests.Atomic;

/// <summary>The delete of an atomic key reaches as far as one in Kask's table, or says that it did not.</summary>
public sealed class AtomicLogoutTests
{
    private static readonly SessionKey s_key = Key("session", database: 1);
    private static readonly CassandraStoreOptions s_options = new() { Keyspace = "sessions", AtomicKeys = ["*"] };

    [Theory]
    [InlineData(true, StoreStatus.Ok, 1)]
    [InlineData(false, StoreStatus.Unavailable, 0)]
    public void A_delete_that_the_other_data_centre_misses_is_counted_or_fails(bool fallsBack, StoreStatus status, long localOnly)
    {
        using AtomicSite site = new();
        var store = site.Start(s_options with { DeleteFallback = fallsBack });
        site.Await(store.Entries!.Commit(Put(s_key, "in")));
        site.Run(35);

        site.Lab.Fault("cut-dc", "codfw-1");

        Assert.Equal(status, site.Await(store.Entries!.Commit(new Change(ChangeKind.Delete, s_key))));
        Assert.Equal(localOnly, store.DeletesLocalOnly);
    }

    [Fact]
    public void The_row_of_a_logout_stays_for_as_long_as_its_session_could_have_lived()
    {
        const int Year = 365 * 24 * 60 * 60;
        using AtomicSite site = new();
        var store = site.Start(s_options);
        var entries = store.Entries!;
        site.Await(entries.Commit(Put(s_key, "in") with { EndsAtMs = new SessionTtl(Year).EndFrom(entries.NowMs) }));

        Assert.Equal(StoreStatus.Ok, site.Await(entries.Commit(new Change(ChangeKind.Delete, s_key))));
        Assert.Equal(StoreStatus.Ok, site.Await(entries.Commit(new Change(ChangeKind.Delete, s_key))));

        const string Query = "SELECT TTL(version) FROM sessions.values_atomic";
        using var rows = site.Await(store.Cluster.QueryAsync(Query, ConsistencyLevel.LocalQuorum, default)).Rows!;
        Assert.True(rows.Read());
        Assert.InRange(BinaryPrimitives.ReadInt32BigEndian(rows.Column(0)), Year, Year + (4 * 60 * 60));
        Assert.Null(site.Await(entries.Text(s_key)));
    }

    [Fact]
    public void A_delete_wins_over_a_login_that_has_not_arrived_yet()
    {
        using AtomicSite site = new();
        var (here, there) = (site.Start(s_options), site.Start(s_options, "codfw"));
        site.Lab.Fault("cut-dc", "codfw-1", "for=40s");
        site.Run(30);
        Assert.Equal(StoreStatus.Ok, site.Await(there.Entries!.Commit(Put(s_key, "in"))));
        site.Run(1);

        Assert.True(here.Entries!.Traits.MayLag);
        Assert.Equal(StoreStatus.Ok, site.Await(here.Entries.Commit(new Change(ChangeKind.Delete, s_key, Condition.Absent))));

        site.Run(90);
        Assert.Equal((null, null), (site.Await(here.Entries.Text(s_key)), site.Await(there.Entries!.Text(s_key))));
    }

    [Fact]
    public void An_entry_is_taken_over_only_from_a_quorum_because_one_replica_may_have_missed_its_logout()
    {
        using AtomicSite site = new(isScripted: true);
        var store = site.Start(s_options with { GetConsistency = ConsistencyLevel.LocalOne });
        site.Await(store.SetAsync(Key("older"), new("in"u8.ToArray()), default, default).AsTask());

        Assert.Equal("in", site.Await(store.Entries!.Text(Key("older"))));

        var asked = site.Scripted!.Since(TimeSpan.Zero).Where(asked => asked.Body.AsSpan().IndexOf("older"u8) >= 0);
        Assert.Equal([ConsistencyLevel.LocalQuorum], asked.Select(asked => asked.Level).Distinct());
    }
}
