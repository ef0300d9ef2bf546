using System.Net;
using Holdfast.Access;
using Holdfast.Configuration;
using Holdfast.Engines.Cassandra;
using Holdfast.Health;
using Holdfast.Hosting;
using Holdfast.Protocols.Resp.Connections;
using Holdfast.Simulation.Tests.Client;
using Holdfast.Storage.Contract;
using Holdfast.Telemetry.Writers;
using Holdfast.Tests.Health;
using Holdfast.Threading;

namespace Holdfast.Simulation.Tests.Proxying.World;

/// <summary>One machine, on which the program's Redis door starts, stops and fails.</summary>
internal sealed class SimulatedInstance(ProxySite site, int number)
{
    private readonly List<SimulatedStream> _connections = [];
    private Running? _running;
    private int _starts;

    public IPAddress Address { get; } = new([10, 0, 0, (byte)number]);

    /// <summary>Towards the proxies.</summary>
    public Cable Network { get; } = site.CreateCable();

    public Cable Storage { get; } = site.CreateCable();

    /// <summary>The storage of the next start, unless the site has Cassandra.</summary>
    public MemoryEntries Entries { get; set; } = site.Entries;

    /// <summary>Gives the timestamps of its writes on Cassandra.</summary>
    public JumpingTime Clock { get; } = new(site.Scheduler.Time);

    /// <summary>Instances with the same list see each other as peers; null for a storage that only one can open.</summary>
    public List<string>? Peers { get; set; }

    /// <summary>The version that it reports in place of its own; null for none. It must have the same length.</summary>
    public string? Version { get; set; }

    /// <summary>Whether it takes a proxy for an ordinary client, as Redis and Holdfast 0.3 do.</summary>
    public bool KnowsNoProxies { get; set; }

    /// <summary>Whether it reports no fences, as while a move forwards its writes.</summary>
    public bool HasNoFences { get; set; }

    /// <summary>False keeps its next process out of the list of peers, as when writes hang.</summary>
    public bool WritesItsRow { get; set; } = true;

    /// <summary>Whether it closes each new connection, as a port with TLS does to a client without.</summary>
    public bool RejectsHandshakes { get; set; }

    public HoldfastOptions Options { get; } = new() { Redis = { ListenPort = 6379 } };

    public SimulatedProcess Process => _running!.Process;

    public StorageRoute Route => _running!.Route;

    public ServiceHealth Health => _running!.Health;

    public WriterReport Writers => _running!.Doors.Sessions.Writers.Read();

    public bool IsListening => _running is { Closing.IsCancellationRequested: false, Process.IsDead: false };

    /// <summary>The GET commands that its current process has run.</summary>
    public int Reads =>
        (int)
            _running!
                .Meters.Read()
                .Where(series => series.Key.Contains("commands_total{command=get,", StringComparison.OrdinalIgnoreCase))
                .Sum(series => series.Value);

    public int Connections => _connections.Count(connection => !connection.IsClosed);

    public void Start()
    {
        var (process, id, peers) = (site.CreateProcess(), $"instance{number}-{++_starts}", Peers);
        var (logger, meters) = (site.LoggerOf(id), site.CreateMeters());
        var route = SimulatedProcess.Outside(() => Open(process));
        var health = TestInstance.CreateHealth(route, process.Time, logger);
        var doors = TestInstance.OpenDoors(
            Options,
            route,
            health,
            meters,
            process.Time,
            logger,
            AccessControl.Create(Options.Access, process.Time),
            peers is null ? null : () => new(id, [.. peers.Except([id])], peers.Contains(id), IsRecent: true)
        );
        doors.RedisServer.ScriptThreads = new LockstepScripts(process);
        _running = new(process, route, health, doors, meters);
        site.Scheduler.After(site.Random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(2)), () =>
            peers?.AddRange(WritesItsRow ? [id] : [])
        );
        process.Start(() => doors.RedisConnections.WatchAsync(default));
        process.Start(() => doors.RedisServer.LeftLogouts.RunAsync(default));
    }

    /// <summary>Connects a client without a proxy.</summary>
    public RedisSocket Connect()
    {
        var (client, served) = SimulatedStream.Connect(Network);
        Accept(served);
        return new(client);
    }

    public void Accept(SimulatedStream stream)
    {
        var running = _running!;
        _connections.RemoveAll(connection => connection.IsClosed);
        _connections.Add(stream);
        running.Process.Start(async () =>
        {
            ClientWire wire = new(stream, () => stream.HasPeerClosed, stream.Dispose, running.Closing.Token)
            {
                Pauses = running.Pauses,
            };
            await (
                RejectsHandshakes
                    ? Task.CompletedTask
                    : ClientConnection.RunAsync(wire, running.Process.Time, connection => running.Doors.Redis(connection))
            );
            await stream.DisposeAsync();
        });
    }

    /// <summary>Drains, stops listening, and ends when its connections have.</summary>
    public async Task StopAsync(TimeSpan drain)
    {
        var running = _running!;
        running.Health.BeginDraining();
        await site.PassAsync(drain);
        running.Process.Run(running.Closing.Cancel);
        await site.UntilAsync(() => Connections == 0);
        Kill();
    }

    public void Kill()
    {
        Process.Kill();
        _connections.ForEach(connection => connection.Dispose());
    }

    /// <summary>What it has already sent to its storage is held up too.</summary>
    public void Freeze()
    {
        Process.Freeze();
        Storage.Cut();
    }

    public void Thaw()
    {
        Process.Thaw();
        Storage.Mend();
    }

    private StorageRoute Open(SimulatedProcess process)
    {
        if (site.Cassandra is not { } cassandra)
        {
            return new(Entries, Storage, timeout: TimeSpan.FromSeconds(2), process);
        }

        // The client has deadlines of its own, and a write has its timestamp before it is held up.
        CassandraStoreOptions options = new()
        {
            Keyspace = "sessions",
            AtomicKeys = ["atomic*"],
            RenewalSlack = EngineChoice.CassandraSettingsOf(new()).RenewalSlack,
        };
        var store = cassandra.Open(
            options,
            Clock,
            new CableTransport(new LabTransport(cassandra.Lab.Clients), Storage, site.Scheduler)
        );
        process.OnKill = () => _ = SimulatedProcess.Outside(() => store.Cluster.DisposeAsync().AsTask());
        return new(store.Entries!, site.CreateCable(), Timeout.InfiniteTimeSpan, process);
    }

    private sealed record Running(
        SimulatedProcess Process,
        StorageRoute Route,
        ServiceHealth Health,
        Doors Doors,
        MeasuredMeters Meters
    )
    {
        public PauseWatch Pauses { get; } = Process.WatchPauses();

        public CancellationTokenSource Closing { get; } = new();
    }
}
