using Holdfast.Engines.Cassandra;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Lab;
using Holdfast.Lab.Cluster;
using Holdfast.Simulation.Tests.Client;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Simulation.Tests;

public sealed class SchemaInstallerTests
{
    private readonly SimulatedLab _lab = new(5, new ClusterOptions { Datacenters = [new("eqiad", 3), new("codfw", 3)] });

    [Fact]
    public void In_a_healthy_cluster_every_host_gets_the_schema()
    {
        SchemaResult result = Install(withinSeconds: 15);

        Assert.Null(result.Problem);
        Assert.Empty(result.HostsBehind);
    }

    [Theory]
    [InlineData("kill", "eqiad-2", 1)]
    [InlineData("power-loss", "eqiad-2", 1)]
    [InlineData("kill", "codfw-1", 3)]
    public void A_host_that_is_down_is_named_and_not_waited_for(string fault, string node, int index)
    {
        _lab.Fault(fault, node);

        SchemaResult result = Install(withinSeconds: 20);

        Assert.Null(result.Problem);
        Assert.Equal([Address(index)], result.HostsBehind);
    }

    [Fact]
    public void A_host_that_is_up_and_keeps_another_schema_is_a_problem()
    {
        _lab.Fault("schema-disagreement", "eqiad-2");

        Assert.Contains($"keep another schema: {Address(1)}.", Install(withinSeconds: 60).Problem, StringComparison.Ordinal);
    }

    [Fact]
    public void A_statement_whose_connection_ends_is_sent_again()
    {
        SchemaResult result = Install(withinSeconds: 60, whenConnected: () => _lab.Fault("kill", "eqiad-1"));

        Assert.Null(result.Problem);
    }

    private string Address(int node) => _lab.Cluster.Nodes[node].Address.Address.ToString();

    private SchemaResult Install(int withinSeconds, Action? whenConnected = null)
    {
        CqlClusterOptions options = new()
        {
            ContactPoints = [_lab.Cluster.Nodes[0].Address.ToString()],
            Keyspace = "ks",
            CompleteInline = true,
        };
        CqlCluster cluster = new(
            options,
            [],
            _lab.Time,
            NullLoggerFactory.Instance,
            null,
            new LabTransport(_lab.Clients),
            new Random(1)
        );
        cluster.Start();
        Assert.True(_lab.Scheduler.RunUntil(() => cluster.Topology is not null, TimeSpan.FromSeconds(10)));
        whenConnected?.Invoke();

        string[] statements = [SchemaText.Keyspace("ks", [new("eqiad", 3), new("codfw", 3)]), SchemaText.Table("ks", "t")];
        Task<SchemaResult> work = SchemaInstaller.InstallAsync(cluster, statements, _lab.Time, CancellationToken.None);
        Assert.True(_lab.Scheduler.RunUntil(() => work.IsCompleted, TimeSpan.FromSeconds(withinSeconds)));
#pragma warning disable VSTHRD002 // it is complete: virtual time has no other thread to wait for
        return work.Result;
#pragma warning restore VSTHRD002
    }
}
