using Holdfast.Engines.Cassandra.Cql.Tests.Scripted;
using Xunit;

namespace Holdfast.Engines.Cassandra.Cql.Tests.Topology;

/// <summary>Who is in the cluster, from system.peers_v2, and from system.peers where that is not there (before 4.0).</summary>
public sealed class PeersTests
{
    private static readonly byte[] s_unconfigured = BodyBytes.Of(0x2200).Text("unconfigured table peers_v2").ToArray();
    private static readonly byte[] s_overloaded = BodyBytes.Of(0x1001).Text("later").ToArray();

    [Fact]
    public async Task Peers_are_found_in_peers_v2()
    {
        await using ScriptedCluster cluster = new("10.0.0.1", "10.0.0.2");
        cluster.Start();

        Assert.Equal(["10.0.0.1:9042", "10.0.0.2:9042"], Addresses(cluster));
        Assert.DoesNotContain(cluster.Servers.Requests, request => Asks(request, "system.peers"));
    }

    [Fact]
    public async Task Without_peers_v2_they_are_found_in_peers_at_the_configured_port()
    {
        await using ScriptedCluster cluster = new("10.0.0.1", "10.0.0.2") { PeersV2Refusal = s_unconfigured };
        cluster.Start();

        Assert.Equal(["10.0.0.1:9042", "10.0.0.2:9042"], Addresses(cluster));
        Assert.Equal(CqlOutcome.Success, (await cluster.ReadAsync()).Outcome);
    }

    /// <summary>A node that does not answer says nothing about which tables it has: another connection is made.</summary>
    [Fact]
    public async Task An_error_that_passes_is_not_taken_for_a_table_that_is_missing()
    {
        await using ScriptedCluster cluster = new("10.0.0.1", "10.0.0.2") { PeersV2Refusal = s_overloaded };
        cluster.Start();
        Assert.Empty(Addresses(cluster));
        Assert.DoesNotContain(cluster.Servers.Requests, request => Asks(request, "system.peers"));

        cluster.PeersV2Refusal = null;
        cluster.Run(5);
        Assert.Equal(["10.0.0.1:9042", "10.0.0.2:9042"], Addresses(cluster));
    }

    [Fact]
    public async Task A_row_without_tokens_is_no_host()
    {
        await using ScriptedCluster cluster = new("10.0.0.1", "10.0.0.2");
        cluster.Remnants.Add(new(new Guid(9, 0, 0, new byte[8]), ScriptedCluster.At("10.0.0.9")) { Tokens = [] });
        cluster.Start();

        Assert.Equal(["10.0.0.1:9042", "10.0.0.2:9042"], Addresses(cluster));
    }

    [Fact]
    public async Task A_row_with_a_former_address_of_the_node_itself_is_no_host()
    {
        await using ScriptedCluster cluster = new("10.0.0.1", "10.0.0.2");
        cluster.Remnants.Add(cluster.Hosts[0] with { EndPoint = ScriptedCluster.At("10.0.0.9") });
        cluster.Start();

        Assert.Equal(["10.0.0.1:9042", "10.0.0.2:9042"], Addresses(cluster));
    }

    [Fact]
    public async Task With_another_partitioner_requests_are_served()
    {
        await using ScriptedCluster cluster = new("10.0.0.1", "10.0.0.2") { Partitioner = "org.apache.cassandra.dht.RandomPartitioner" };
        cluster.Hosts[0] = cluster.Hosts[0] with { Tokens = ["56713727820156410577229101238628035242"] };
        cluster.Hosts[1] = cluster.Hosts[1] with { Tokens = ["113427455640312821154458202477256070484"] };
        cluster.Start();

        Assert.True(cluster.Client.CanServe);
        Assert.Equal(["10.0.0.1:9042", "10.0.0.2:9042"], Addresses(cluster));
        Assert.Equal(CqlOutcome.Success, (await cluster.ReadAsync()).Outcome);
        Assert.Equal("RandomPartitioner", cluster.Client.Topology!.UnknownPartitioner);
    }

    [Fact]
    public async Task With_another_strategy_requests_are_served_and_the_keyspace_is_not_looked_for_again()
    {
        await using ScriptedCluster cluster = new("10.0.0.1", "10.0.0.2", "10.0.0.3") { Strategy = "org.example.EverywhereStrategy" };
        cluster.Start(seconds: 10);

        Assert.Single(cluster.Servers.Requests, request => Asks(request, "system.peers_v2"));
        Assert.Equal(CqlOutcome.Success, (await cluster.ReadAsync()).Outcome);
        Assert.Equal("EverywhereStrategy", cluster.Client.Topology!.UnknownStrategy);
    }

    private static bool Asks(ScriptedRequest request, string table) =>
        request.Opcode == Cql.Protocol.Opcode.Query && request.Cql.EndsWith(table, StringComparison.Ordinal);

    private static string[] Addresses(ScriptedCluster cluster) =>
        [.. cluster.Client.Coordinators().Select(coordinator => coordinator.Address).Order(StringComparer.Ordinal)];
}
