using Holdfast.Engines.Cassandra;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Engines.Cassandra.Cql.Transport;
using Holdfast.Lab;
using Holdfast.Lab.Cluster;
using Holdfast.Simulation.Tests.Client;
using Holdfast.Simulation.Tests.Requests;
using Holdfast.Simulation.Tests.Sites;
using Xunit;

namespace Holdfast.Simulation.Tests.Atomic;

/// <summary>A cluster of two data centres in virtual time, on which instances with atomic keys start and stop.</summary>
internal sealed class AtomicSite : IDisposable
{
    private readonly SimulationLog _log;
    private readonly SynchronizationContext? _context = SynchronizationContext.Current;
    private int _instances;

    public AtomicSite(ulong seed = 1, bool hasTables = true, bool isScripted = false, TimeSpan? hintWindow = null)
    {
        SynchronizationContext.SetSynchronizationContext(null); // continuations must stay on the one thread
        ClusterOptions cluster = new() { Datacenters = [new("eqiad", 3), new("codfw", 3)] };
        cluster = hintWindow is { } window ? cluster with { Timeouts = new() { HintWindow = window } } : cluster;
        Lab = new SimulatedLab(seed, cluster);
        Scripted = isScripted ? new ScriptedTransport(new LabTransport(Lab.Clients), Lab.Scheduler) : null;
        _log = new SimulationLog(Lab.Scheduler);
        Schema.Create(Lab);
        if (hasTables)
        {
            CreateTables();
        }
    }

    public SimulatedLab Lab { get; }

    public ScriptedTransport? Scripted { get; }

    /// <summary>Of the instances that start from now on.</summary>
    public TimeSpan Deadline { get; set; } = TimeSpan.FromSeconds(2.8);

    public string Log => string.Join('\n', _log.Lines);

    public void CreateTables() => Schema.Run(Lab, SchemaText.AtomicTables("sessions", "values"));

    /// <summary>Returns when the instance has served its first read.</summary>
    public CassandraSessionStore Start(params string[] patterns) =>
        Start(new CassandraStoreOptions { Keyspace = "sessions", AtomicKeys = patterns });

    public CassandraSessionStore Start(CassandraStoreOptions store, string dataCenter = "eqiad")
    {
        var started = Open(store, Lab.Time, (ITransport?)Scripted ?? new LabTransport(Lab.Clients), dataCenter);
        Await(started.Entries!.ReadAsync(new("first"u8.ToArray()), default).AsTask());
        return started;
    }

    /// <summary>Returns at once, while the instance connects.</summary>
    public CassandraSessionStore Open(
        CassandraStoreOptions store,
        TimeProvider time,
        ITransport transport,
        string dataCenter = "eqiad"
    )
    {
        var (number, name) = (++_instances, $"instance{_instances}");
        return new(
            store,
            new CqlClusterOptions
            {
                ContactPoints = [Lab.Cluster.Nodes[0].Address.ToString()],
                LocalDataCenter = dataCenter,
                Keyspace = "sessions",
                CompleteInline = true,
                Deadline = Deadline,
                Instance = name,
                ProtocolVersionMax = Scripted is null ? 5 : 4,
            },
            time,
            _log.Of(name),
            null,
            (options, statements) => new CqlCluster(options, statements, time, _log.Of(name), null, transport, new Random(number))
        );
    }

    /// <summary>Ends an instance as a kill does.</summary>
    public void Kill(CassandraSessionStore store)
    {
        _ = store.Cluster.DisposeAsync().AsTask();
        Run(1);
    }

    public void Run(double seconds) => Lab.Scheduler.RunFor(TimeSpan.FromSeconds(seconds));

    public T Await<T>(Task<T> work)
    {
        Assert.True(Lab.Scheduler.RunUntil(() => work.IsCompleted, TimeSpan.FromMinutes(10)), "no answer");
#pragma warning disable VSTHRD002 // it is complete: virtual time has no other thread to wait for
        return work.GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
    }

    public void Dispose()
    {
        SynchronizationContext.SetSynchronizationContext(_context);
        _log.Dispose();
    }
}
