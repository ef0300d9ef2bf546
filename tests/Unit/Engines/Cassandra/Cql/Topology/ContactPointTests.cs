using System.Net;
using Holdfast.Engines.Cassandra.Cql.Health;
using Holdfast.Engines.Cassandra.Cql.Protocol;
using Holdfast.Engines.Cassandra.Cql.Tests.Scripted;
using Xunit;

namespace Holdfast.Engines.Cassandra.Cql.Tests.Topology;

/// <summary>A contact point is a way to some node, and need not be the address of one.</summary>
public sealed class ContactPointTests
{
    private static readonly IPEndPoint s_service = IPEndPoint.Parse("10.96.0.1:30042");

    [Theory]
    [InlineData(null)]
    [InlineData("0.0.0.0")] // before Cassandra 4.1
    public async Task An_address_for_all_nodes_is_no_host(string? listensOn)
    {
        await using ScriptedCluster cluster = new(s_service, "10.0.0.1", "10.0.0.2", "10.0.0.3") { ListensOn = listensOn };
        cluster.Route = request =>
            request.At.Equals(s_service)
                ? cluster.Hosts[request.Connection % 3]
                : cluster.Hosts.Find(host => host.EndPoint.Equals(request.At));
        cluster.Start(seconds: 130);

        Assert.Equal(["10.0.0.1:9042", "10.0.0.2:9042", "10.0.0.3:9042"], InService(cluster));
        Assert.Equal(4, cluster.Servers.Requests.Count(request => request.Opcode == Opcode.Startup));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_host_that_is_down_is_not_replaced_by_the_one_behind_the_contact_point()
    {
        await using ScriptedCluster cluster = new(s_service, "10.0.0.1", "10.0.0.2", "10.0.0.3");
        cluster.Route = request =>
            request.At.Equals(s_service)
                ? cluster.Hosts[Math.Min(request.Connection, 1)]
                : cluster.Hosts.Skip(1).FirstOrDefault(host => host.EndPoint.Equals(request.At));
        cluster.Start(seconds: 130);

        Assert.Equal(["10.0.0.2:9042", "10.0.0.3:9042"], InService(cluster));
        Assert.Equal(3, cluster.Client.Coordinators().Count);
        Assert.Equal(
            2,
            cluster.Servers.Requests.Count(request => request.Opcode == Opcode.Startup && request.At.Equals(s_service))
        );
    }

    [Theory]
    [InlineData("10.96.0.1:30042", "10.0.0.1")]
    [InlineData("10.0.0.1:9042", "10.0.0.1", "10.0.0.2")]
    public async Task A_node_that_only_a_forwarded_port_reaches_serves(string shown, params string[] hosts)
    {
        await using ScriptedCluster cluster = new(s_service, hosts);
        cluster.Route = request => request.At.Equals(s_service) ? cluster.Hosts[0] : null;
        cluster.Start();

        Assert.Equal([shown], InService(cluster));
        Assert.Equal(CqlOutcome.Success, (await cluster.ReadAsync()).Outcome);
    }

    private static string[] InService(ScriptedCluster cluster) =>
        [.. cluster.Client.Coordinators().Where(host => host.State == CoordinatorState.Up).Select(host => host.Address)];
}
