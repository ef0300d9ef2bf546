using System.Net;
using Holdfast.Engines.Cassandra.Cql.Routing;
using Holdfast.Engines.Cassandra.Cql.Topology;
using Xunit;

namespace Holdfast.Engines.Cassandra.Cql.Tests.Topology;

public sealed class DataCenterChoiceTests
{
    private static readonly HostInfo[] s_hosts = [Host(1, "analytics"), Host(2, "codfw"), Host(3, "eqiad")];

    [Theory]
    [InlineData("eqiad", 3)]
    [InlineData("codfw", 3, 2)]
    [InlineData("eqiad", 1, 3)] // the first has no replicas
    [InlineData("codfw", 99)] // a load balancer
    public void The_choice_is_the_same_whichever_node_answers(string expected, params int[] contactPoints)
    {
        Replication replication = new(new Dictionary<string, int> { ["codfw"] = 3, ["eqiad"] = 3 }, 0);

        Assert.All(s_hosts, self =>
        {
            TopologyView view = new(self, [.. s_hosts.Except([self])], replication);
            Assert.Equal(expected, DataCenterChoice.For(view, [.. contactPoints.Select(At)]));
        });
    }

    private static IPEndPoint At(int number) => IPEndPoint.Parse($"10.0.0.{number}:9042");

    private static HostInfo Host(int number, string dataCenter) =>
        new(new(new Guid(number, 0, 0, new byte[8])), At(number), dataCenter, "rack", [number], "4.1.3");
}
