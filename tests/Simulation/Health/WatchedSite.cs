using System.Globalization;
using Holdfast.Engines.Cassandra;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Health;
using Holdfast.Lab;
using Holdfast.Lab.Cluster;
using Holdfast.Simulation.Tests.Client;
using Holdfast.Simulation.Tests.Sites;
using Holdfast.Tests.Health;
using Microsoft.Extensions.Logging;

namespace Holdfast.Simulation.Tests.Health;

/// <summary>
/// A cluster of two data centres in virtual time, with several instances of the store on it. Canaries and sentinel sessions check them.
/// </summary>
internal sealed class WatchedSite : IDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private readonly SimulationLog _log;
    private readonly List<MeasuredMeters> _meters = [];

    public WatchedSite(ulong seed, int instances = 1)
    {
        Lab = new SimulatedLab(seed, new ClusterOptions { Datacenters = [new("eqiad", 3), new("codfw", 3)] });
        _log = new SimulationLog(Lab.Scheduler);
        Schema.Create(Lab);
        Stores = [.. Enumerable.Range(0, instances).Select(number => Start(number))];
        Lab.Scheduler.RunUntil(() => Stores.All(store => store.Cluster.CanServe), TimeSpan.FromSeconds(30));
    }

    public SimulatedLab Lab { get; }

    public IReadOnlyList<CassandraSessionStore> Stores { get; }

    public IReadOnlyList<string> Log => _log.Lines;

    public TimeSpan Now => Lab.Scheduler.Now;

    /// <summary>Starts the canaries of the first instance.</summary>
    public MeasuredMeters Canaries()
    {
        MeasuredMeters meters = Meters();
        _ = new Canary(new(TimeSpan.FromSeconds(10), Stores[0].EntriesThroughEach, new CheckKeys("0"), meters, Lab.Time, Logger("canary"))).RunAsync(_stopping.Token);
        return meters;
    }

    /// <summary>Starts the sentinel sessions of one instance.</summary>
    public MeasuredMeters Sentinels(int instance)
    {
        MeasuredMeters meters = Meters();
        string name = string.Create(CultureInfo.InvariantCulture, $"instance-{instance}");
        CassandraSessionStore store = Stores[instance];
        _ = new SentinelSessions(store.KasksTable, new(TimeSpan.FromSeconds(10), store.EntriesThroughEach, new CheckKeys(name), meters, Lab.Time, Logger(name)))
            .RunAsync(_stopping.Token);
        return meters;
    }

    public void Run(TimeSpan time) => Lab.Scheduler.RunFor(time);

    public T Await<T>(ValueTask<T> work)
    {
        Task<T> task = work.AsTask();
        Lab.Scheduler.RunUntil(() => task.IsCompleted, TimeSpan.FromSeconds(30));
#pragma warning disable VSTHRD002 // it is complete, or the test has failed: virtual time has no other thread to wait for
        return task.IsCompleted ? task.Result : throw new TimeoutException("no answer within half a minute");
#pragma warning restore VSTHRD002
    }

    public ILogger Logger(string instance) => _log.Of(instance).CreateLogger("Holdfast");

    public void Dispose()
    {
        _stopping.Cancel();
        Lab.Scheduler.RunFor(TimeSpan.FromSeconds(10));
        _stopping.Dispose();
        _log.Dispose();
        _meters.ForEach(meters => meters.Dispose());
    }

    private MeasuredMeters Meters()
    {
        _meters.Add(new MeasuredMeters());
        return _meters[^1];
    }

    /// <summary>Starts another instance of the store.</summary>
    public CassandraSessionStore Start(int number, string dataCenter = "eqiad")
    {
        string name = string.Create(CultureInfo.InvariantCulture, $"instance-{number}");
        TimeProvider time = new SkewedTime(Lab.Time, TimeSpan.FromMilliseconds(number % 2 == 0 ? 1 : -1));
        Random random = new(unchecked((int)Lab.Scheduler.Randomness.Fork(name).NextInt64()));
        return new CassandraSessionStore(
            new CassandraStoreOptions { Keyspace = "sessions", Table = "values" },
            new CqlClusterOptions
            {
                ContactPoints = [Lab.Cluster.Nodes[0].Address.ToString(), Lab.Cluster.Nodes[1].Address.ToString()],
                LocalDataCenter = dataCenter,
                Keyspace = "sessions",
                Instance = name,
                CompleteInline = true,
            },
            time,
            _log.Of(name),
            null,
            (options, statements) => new CqlCluster(
                options, statements, time, _log.Of(name), null, new LabTransport(Lab.Clients), random));
    }
}
