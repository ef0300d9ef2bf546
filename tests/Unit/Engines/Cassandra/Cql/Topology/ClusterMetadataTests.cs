using System.Net;
using Holdfast.Engines.Cassandra.Cql.Routing;
using Holdfast.Engines.Cassandra.Cql.Topology;
using Xunit;

namespace Holdfast.Engines.Cassandra.Cql.Tests.Topology;

/// <summary>Whom to believe about who is in the cluster.</summary>
public sealed class ClusterMetadataTests
{
    private static readonly HostInfo s_a = Host(1, "10.0.0.1");
    private static readonly HostInfo s_b = Host(2, "10.0.0.2");
    private static readonly HostInfo s_c = Host(3, "10.0.0.3");

    private readonly ClusterMetadata _table = new();

    [Fact]
    public void Anybody_may_add_a_host()
    {
        Assert.True(Apply(View(s_a, s_b), isUp: false));
        Assert.Equal([s_a, s_b], _table.Hosts);
        Assert.False(Apply(View(s_b, s_a), isUp: false)); // nothing new
    }

    [Fact]
    public void A_node_in_service_removes_hosts_without_a_connection()
    {
        Apply(View(s_a, s_b, s_c));

        Assert.False(_table.Apply(View(s_a), corrects: true, id => id != s_b.Id && id != s_c.Id, TimeSpan.Zero)); // both are connected
        Assert.True(_table.Apply(View(s_a), corrects: true, id => id != s_b.Id, TimeSpan.Zero));
        Assert.Equal([s_a, s_b], _table.Hosts);
    }

    /// <summary>A reinstalled node knows no other hosts. Its report must not empty the table.</summary>
    [Fact]
    public void Nodes_that_have_not_proved_a_quorum_remove_nobody()
    {
        Apply(View(s_a, s_b, s_c));

        Assert.False(Apply(View(s_b), isUp: false));
        Assert.False(Apply(View(s_c), isUp: false));
        Assert.Equal([s_a, s_b, s_c], _table.Hosts);
    }

    [Fact]
    public void Who_answers_at_an_address_is_there_and_nobody_else()
    {
        Apply(View(s_a, s_b));
        HostInfo reimaged = Host(9, "10.0.0.2");

        Assert.True(Apply(View(reimaged), isUp: false));
        Assert.Equal([s_a, reimaged], _table.Hosts);
    }

    [Fact]
    public void A_host_at_another_address_is_the_same_host()
    {
        Apply(View(s_a, s_b));
        HostInfo moved = Host(2, "10.0.0.9");

        Assert.True(Apply(View(s_a, moved)));
        Assert.Equal([s_a, moved], _table.Hosts);
    }

    /// <summary>The peers table of an isolated node may have old addresses.</summary>
    [Fact]
    public void Who_has_not_proved_a_quorum_changes_nothing_of_others_while_some_have()
    {
        HostInfo moved = Host(2, "10.0.0.9");
        Apply(View(s_a, moved, s_c));

        Assert.False(Apply(View(s_a, s_b, s_c), isUp: false, corrects: false));
        Assert.Equal([s_a, moved, s_c], _table.Hosts);

        HostInfo itself = Host(1, "10.0.0.7");
        HostInfo fresh = Host(4, "10.0.0.4");
        Assert.True(Apply(View(itself, s_b, fresh), isUp: false, corrects: false)); // of itself, and of whom nobody knows
        Assert.Equal([itself, moved, s_c, fresh], _table.Hosts);

        Assert.True(Apply(View(itself, s_b, fresh), isUp: false)); // nobody else is there to say
        Assert.Equal([itself, s_b, s_c, fresh], _table.Hosts);
    }

    [Fact]
    public void Nor_how_the_keyspace_is_replicated()
    {
        Apply(View(s_a, s_b));
        TopologyView old = new(s_a, [s_b], new Replication(new Dictionary<string, int> { ["here"] = 1 }, 0));
        Assert.False(Apply(old, isUp: false, corrects: false));
        Assert.Equal(3, _table.Replication!.FactorByDataCenter["here"]);
        Assert.True(Apply(old));
        Assert.Equal(1, _table.Replication!.FactorByDataCenter["here"]);
    }

    /// <summary>A connection found another host at this address. For a minute, reports with the former host are ignored.</summary>
    [Fact]
    public void Who_was_not_where_he_was_said_to_be_is_believed_in_again_after_a_minute_or_elsewhere()
    {
        Apply(View(s_a, s_b));
        HostInfo reimaged = Host(9, "10.0.0.2");
        Assert.True(Apply(View(reimaged), isUp: false));

        Assert.False(Apply(View(s_a, s_b), isUp: false, seconds: 59));
        HostInfo moved = Host(2, "10.0.0.9");
        Assert.True(Apply(View(s_a, moved), seconds: 59));
        Assert.True(Apply(View(s_a, s_b), seconds: 60));
        Assert.Equal([s_a, s_b], _table.Hosts);
    }

    private bool Apply(TopologyView view, bool isUp = true, bool corrects = true, int seconds = 0) =>
        _table.Apply(view, corrects, _ => isUp, TimeSpan.FromSeconds(seconds));

    private static HostInfo Host(int id, string address) => new(
        new HostId(new Guid(id, 0, 0, new byte[8])), new IPEndPoint(IPAddress.Parse(address), 9042), "here", "rack", [id], "4.0.0");

    private static TopologyView View(HostInfo self, params HostInfo[] peers) =>
        new(self, peers, new Replication(new Dictionary<string, int> { ["here"] = 3 }, 0));
}
