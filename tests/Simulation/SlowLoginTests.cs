using System.Net;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Engines.Cassandra.Cql.Protocol;
using Holdfast.Lab;
using Holdfast.Lab.Cluster;
using Holdfast.Simulation.Tests.Client;
using Holdfast.Simulation.Tests.Sites;
using Xunit;

namespace Holdfast.Simulation.Tests;

/// <summary>Hosts that need seconds for a login: each one is asked once, and their data centre is not lost.</summary>
public sealed class SlowLoginTests : IDisposable
{
    private readonly SimulatedLab _lab = new(
        3,
        new ClusterOptions { Datacenters = [new("eqiad", 3), new("codfw", 3)], Credentials = new("lab", "lab") }
    );

    private readonly SimulationLog _log;
    private readonly SlowSetupTransport _transport;
    private readonly IPEndPoint[] _local;

    public SlowLoginTests()
    {
        Schema.Create(_lab);
        _log = new SimulationLog(_lab.Scheduler);
        _transport = new SlowSetupTransport(new LabTransport(_lab.Clients), _lab.Scheduler);
        _local = [.. _lab.Cluster.Nodes.Where(node => node.Datacenter == "eqiad").Select(node => node.Address)];
    }

    public void Dispose() => _log.Dispose();

    [Theory]
    [InlineData(0.6, 2, 5)]
    [InlineData(1.5, 4, 5)] // all steps together take longer than the time limit
    [InlineData(0, 9, 10)]
    public void A_start_logs_in_once_at_each_local_host_and_stays_in_its_data_centre(
        double step,
        double login,
        int connectTimeout
    )
    {
        SlowDown(step, login);
        CqlCluster cluster = Start(contact: _lab.Cluster.Nodes[^1].Address, connectTimeout);

        Assert.True(_lab.Scheduler.RunUntil(() => cluster.CanServe, TimeSpan.FromSeconds((6 * step) + login + 2)));
        Run(20);

        Assert.Equal(_local, _transport.Connections.Where(_local.Contains).OrderBy(node => Array.IndexOf(_local, node)));
        Assert.DoesNotContain(_log.Lines, line => line.Contains("requests go to data centre", StringComparison.Ordinal));
    }

    [Fact]
    public void The_control_connection_logs_in_at_one_contact_point()
    {
        SlowDown(step: 0.1, login: 2);
        CqlCluster cluster = Start(contact: null);

        Assert.True(_lab.Scheduler.RunUntil(() => cluster.Topology is not null, TimeSpan.FromSeconds(5)));
        Assert.Single(_transport.Logins);
    }

    [Fact]
    public void While_requests_wait_a_slow_host_that_has_restarted_gets_one_login()
    {
        CqlCluster cluster = Start(contact: _lab.Cluster.Nodes[^1].Address, remoteFallback: false);
        Run(10);
        _lab.Fault("kill", "eqiad", "for=2s");
        Run(1);
        _transport.Logins.Clear();
        SlowDown(step: 1.2, login: 3);

        Assert.True(_lab.Scheduler.RunUntil(() => !cluster.CanServe, TimeSpan.FromSeconds(5)));
        Assert.True(_lab.Scheduler.RunUntil(() => cluster.CanServe, TimeSpan.FromMinutes(2)));
        Assert.All(_local, node => Assert.InRange(_transport.Logins.Count(node.Equals), 0, 1));
    }

    [Fact]
    public void A_host_that_refuses_the_login_is_not_asked_ten_times_a_second()
    {
        _lab.Fault("refuse-auth", "eqiad");
        Start(contact: _lab.Cluster.Nodes[^1].Address, remoteFallback: false);
        Run(20);

        Assert.All(_local, node => Assert.InRange(_transport.Logins.Count(node.Equals), 10, 25));
    }

    [Theory]
    [InlineData("kill")]
    [InlineData("pause")]
    [InlineData("power-loss")]
    [InlineData("refuse-auth")]
    public void A_start_without_the_local_data_centre_uses_the_other_one(string fault)
    {
        _lab.Fault(fault, "eqiad");
        CqlCluster cluster = Start(contact: _lab.Cluster.Nodes[^1].Address);
        Run(7);

        Assert.Equal("codfw", cluster.DataCenterInUse);
    }

    [Fact]
    public void A_start_does_not_wait_for_ever_for_logins_that_hang()
    {
        SlowDown(step: 0, login: 3_600);
        CqlCluster cluster = Start(contact: _lab.Cluster.Nodes[^1].Address);
        Run(32);

        Assert.Equal("codfw", cluster.DataCenterInUse);
        Assert.Contains("cassandra.connect_timeout_ms", cluster.DescribeUnreachable(), StringComparison.Ordinal);
    }

    private void SlowDown(double step, double login) =>
        _transport.Delay = (node, opcode) =>
            opcode switch
            {
                _ when !_local.Contains(node) => 0,
                Opcode.AuthResponse => login,
                Opcode.Execute or Opcode.Options => 0,
                _ => step,
            };

    /// <summary>Without a contact point, all local hosts are contact points.</summary>
    private CqlCluster Start(IPEndPoint? contact, int connectTimeout = 5, bool remoteFallback = true)
    {
        Statements statements = new();
        IPEndPoint[] contacts = contact is null ? _local : [contact];
        CqlClusterOptions options = new()
        {
            ContactPoints = [.. contacts.Select(address => address.ToString())],
            LocalDataCenter = "eqiad",
            Keyspace = "sessions",
            Username = "lab",
            Password = "as it was at the start",
            PasswordProvider = () => "lab",
            ConnectTimeout = TimeSpan.FromSeconds(connectTimeout),
            RemoteFallback = remoteFallback,
            Probe = statements.Get,
            ProtocolVersionMax = 4,
            CompleteInline = true,
        };
        CqlCluster cluster = new(options, statements.All, _lab.Time, _log.Of("client"), null, _transport, new Random(1));
        cluster.Start();
        return cluster;
    }

    private void Run(double seconds) => _lab.Scheduler.RunFor(TimeSpan.FromSeconds(seconds));
}
