using Holdfast.Engines.Cassandra.Cql.Health;
using Holdfast.Engines.Cassandra.Cql.Tests.Scripted;
using Xunit;

namespace Holdfast.Engines.Cassandra.Cql.Tests.Coordinators;

public sealed class DrainTests
{
    [Theory]
    [InlineData("2001:db8::2")]
    [InlineData("2001:DB8:0::2")]
    [InlineData("[2001:db8::2]")]
    [InlineData("[2001:db8::2]:9042")]
    public async Task A_coordinator_is_drained_however_its_IPv6_address_is_written(string address)
    {
        await using ScriptedCluster cluster = new("2001:db8::1", "2001:db8::2");
        cluster.Start();

        Assert.True(cluster.Client.Drain(address));

        Assert.Equal(CoordinatorState.Draining, cluster.Coordinator(cluster.Hosts[1].Id)!.State);
    }

    [Theory]
    [InlineData("10.0.0.9")]
    [InlineData("not an address")]
    public async Task An_unknown_address_drains_nothing(string address)
    {
        await using ScriptedCluster cluster = new("10.0.0.1", "10.0.0.2");
        cluster.Start();

        Assert.False(cluster.Client.Drain(address));
    }

    [Fact]
    public async Task A_replica_set_without_a_quorum_is_counted()
    {
        await using ScriptedCluster cluster = new("10.0.0.1", "10.0.0.2", "10.0.0.3") { Replicas = "3" };
        cluster.Start();
        Assert.Equal(0, cluster.Client.ReplicaSetsWithoutQuorum);

        Lose(2);
        Assert.Equal(0, cluster.Client.ReplicaSetsWithoutQuorum);
        Lose(1);
        Assert.Equal(1, cluster.Client.ReplicaSetsWithoutQuorum);

        void Lose(int index)
        {
            ScriptedCluster.Host down = cluster.Hosts[index];
            cluster.Remnants.Add(down);
            cluster.Hosts.Remove(down);
            cluster.Servers.Drop(down.EndPoint);
            cluster.Run(1);
        }
    }
}
