using System.Diagnostics.Metrics;
using System.Net;
using Holdfast.Engines.Cassandra;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Engines.Cassandra.Cql.Health;
using Holdfast.Lab;
using Holdfast.Lab.Cluster;
using Holdfast.Lab.Cql.Planning;
using Holdfast.Simulation.Tests.Client;
using Holdfast.Simulation.Tests.Sites;
using Holdfast.Testing.Incidents.Judging;
using Xunit;

namespace Holdfast.Simulation.Tests.Requests;

/// <summary>
/// This folder: the rows of the retry table, the budgets and what is around a request, one by one. This is a cluster whose nodes say what
/// a test wants to one client, in virtual time.
/// </summary>
internal sealed class RequestSite : IDisposable
{
    private readonly Statements _statements;
    private readonly SimulationLog _log;
    private readonly CqlCluster? _cluster;
    private readonly IMeterFactory? _meters;

    public RequestSite(
        int nodes = 3, Func<CqlClusterOptions, CqlClusterOptions>? set = null,
        CassandraStoreOptions? store = null, Statements? statements = null, IMeterFactory? meters = null, int seed = 20_230_124,
        bool hasRemote = true, int? diskWarnPercentage = 70)
    {
        _meters = meters;
        _statements = statements ?? new Statements();
        Lab = new SimulatedLab((ulong)seed, new ClusterOptions
        {
            Datacenters = hasRemote ? [new("eqiad", nodes), new("codfw", 3)] : [new("eqiad", nodes)],
            DiskWarnPercentage = diskWarnPercentage,
        });
        _log = new SimulationLog(Lab.Scheduler);
        ClientTime = new JumpingTime(Lab.Time);
        Schema.Create(Lab, hasRemote);
        Transport = new ScriptedTransport(new LabTransport(Lab.Clients), Lab.Scheduler);
        CqlClusterOptions options = new()
        {
            ContactPoints = [Lab.Cluster.Nodes[0].Address.ToString()],
            LocalDataCenter = "eqiad",
            Keyspace = "sessions",
            Probe = _statements.Get,
            ProtocolVersionMax = 4,
            CompleteInline = true,
        };
        options = set?.Invoke(options) ?? options;
        if (store is null)
        {
            _cluster = Connect(options, _statements.All);
            _cluster.Start();
        }
        else
        {
            Store = new CassandraSessionStore(store with { Keyspace = "sessions", Table = "values" }, options, ClientTime, _log.Of("client"), null, Connect);
        }

        Assert.True(Lab.Scheduler.RunUntil(
            () => Cluster.CanServe && Cluster.Coordinators().Count(c => c is { DataCenter: "eqiad", Weight: > 0 }) == nodes,
            TimeSpan.FromSeconds(30)));
        Run(35); // the slow start is over
    }

    public SimulatedLab Lab { get; }

    public JumpingTime ClientTime { get; }

    public ScriptedTransport Transport { get; }

    public CassandraSessionStore? Store { get; }

    public CqlCluster Cluster => _cluster ?? Store!.Cluster;

    public TimeSpan Now => Lab.Scheduler.Now;

    public IReadOnlyList<string> Log => _log.Lines;

    /// <summary>The addresses of the local data centre.</summary>
    public IReadOnlyList<IPEndPoint> Local => [.. Lab.Cluster.Nodes.Where(node => node.Datacenter == "eqiad").Select(node => node.Address)];

    public void Run(double seconds) => Lab.Scheduler.RunFor(TimeSpan.FromSeconds(seconds));

    public CoordinatorStatus Of(IPEndPoint node) => Cluster.Coordinators().Single(c => c.Address == node.ToString());

    /// <summary>Attempts through a node that ended so.</summary>
    public long Attempts(IPEndPoint node, AttemptOutcome result) =>
        Cluster.Core.Pool.All.Single(c => c.Host.EndPoint.Equals(node)).Attempts[(int)result];

    public IReadOnlyList<IPEndPoint> ReplicasOf(int key) =>
    [
        .. Lab.Cluster.JoinedRing().ReplicasOf(Murmur3Partitioner.Token(SampleValues.Key(key)), SiteJudge.Replication)
            .Select(index => Lab.Cluster.Nodes[index].Address).Where(Local.Contains),
    ];

    /// <summary>Begins a read.</summary>
    public Task<CqlResult> Ask(int key) =>
        Cluster.ExecuteAsync(_statements.Get, new BoundValues(SampleValues.Key(key), null), null, CancellationToken.None).AsTask();

    /// <summary>Begins a write.</summary>
    public Task<CqlResult> Write(int key, int version) => Cluster.ExecuteAsync(
        _statements.Set, new BoundValues(SampleValues.Key(key), SampleValues.Value(key, version)), Cluster.NextTimestamp(), CancellationToken.None).AsTask();

    /// <summary>Begins a delete at the statement's level.</summary>
    public Task<CqlResult> Delete(int key) => Delete(new BoundValues(SampleValues.Key(key), null));

    /// <summary>Begins a delete of the key in these values.</summary>
    public Task<CqlResult> Delete(ICqlValues key) =>
        Cluster.ExecuteAsync(_statements.Delete, key, Cluster.NextTimestamp(), CancellationToken.None).AsTask();

    /// <summary>Waits for it, and says how long that took.</summary>
    public (T Result, TimeSpan Took) Await<T>(Task<T> work)
    {
        TimeSpan began = Now;
        Assert.True(Lab.Scheduler.RunUntil(() => work.IsCompleted, TimeSpan.FromSeconds(30)), "no answer within half a minute");
#pragma warning disable VSTHRD002 // it is complete: virtual time has no other thread to wait for
        return (work.Result, Now - began);
#pragma warning restore VSTHRD002
    }

    /// <summary>So many reads, a millisecond apart, and how each ended.</summary>
    public IReadOnlyList<CqlResult> AskMany(int count)
    {
        List<Task<CqlResult>> all = [];
        for (int i = 0; i < count; i++)
        {
            all.Add(Ask(i % 100));
            Run(0.001);
        }

        return [.. all.Select(one => Await(one).Result)];
    }

    public void Dispose() => _log.Dispose();

    private CqlCluster Connect(CqlClusterOptions options, IReadOnlyList<CqlStatement> statements) =>
        new(options, statements, ClientTime, _log.Of("client"), _meters, Transport, new Random(1));
}
