using System.Net;
using Holdfast.Engines.Cassandra.Cql.Connections;
using Holdfast.Engines.Cassandra.Cql.Coordinators;
using Holdfast.Engines.Cassandra.Cql.Core;
using Holdfast.Engines.Cassandra.Cql.Execution;
using Holdfast.Engines.Cassandra.Cql.Health;
using Holdfast.Engines.Cassandra.Cql.Protocol;
using Holdfast.Engines.Cassandra.Cql.Routing;
using Holdfast.Engines.Cassandra.Cql.Telemetry;
using Holdfast.Engines.Cassandra.Cql.Topology;
using Holdfast.Engines.Cassandra.Cql.Transport;

namespace Holdfast.Engines.Cassandra.Cql;

/// <summary>All parts of the client. Synchronous: a timer calls <see cref="Tick"/>. Simulations run this class in virtual time.</summary>
internal sealed class ClusterCore : ICoordinatorListener, IControlListener
{
    private static readonly TimeSpan s_maintainEvery = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_measureEvery = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_complainEvery = TimeSpan.FromSeconds(30);

    private readonly CqlClusterOptions _options;
    private readonly ClusterMetadata _hosts = new();
    private readonly ClockOffsetReader _clocks;
    private readonly ILogger _logger;
    private readonly OutOfService _outOfService;
    private IReadOnlyList<IPEndPoint> _contactPoints = [];
    private TimeSpan _maintainAt;
    private TimeSpan _measureAt;
    private TimeSpan _complainAt = TimeSpan.FromSeconds(3);
    private ProtocolVersion _version;

    public ClusterCore(
        CqlClusterOptions options, IReadOnlyList<CqlStatement> statements, TimeProvider time, ITransport transport, Random random,
        ILogger logger)
    {
        _options = options;
        _logger = logger;
        LocalDataCenter = options.LocalDataCenter;
        Lock = new ClusterLock(time, logger);
        Telemetry = new ClientMetrics(Lock, statements, logger);
        ConnectionOptions connections = new(options, statements) { DiskWarned = Telemetry.DiskWarned };
        Func<CoordinatorPool, ProbeRunner>? makeProbes = null;
        if (options.Probe is { } probe)
        {
            int number = statements.ToList().IndexOf(probe);
            ArgumentOutOfRangeException.ThrowIfNegative(number, nameof(statements));
            makeProbes = pool => new ProbeRunner(Lock, options, (probe, number), pool, random, this);
        }

        if (options.RoundRobin)
        {
            logger.Unprotected();
        }

        DataCenters = new DataCenters(
            Lock, options, () => new CoordinatorPool(Lock, connections, transport, random, this), makeProbes);
        _outOfService = new OutOfService(Pool);
        Control = new ControlConnection(Lock, connections, transport, this);
        Executor = new RequestExecutor(Lock, options, DataCenters, random, Telemetry);
        Direct = new DirectRequests(Lock);
        Timestamps = new TimestampGenerator(time);
        _clocks = new ClockOffsetReader(Lock, time);
    }

    public ClusterLock Lock { get; }

    public DataCenters DataCenters { get; }

    /// <summary>The coordinators of the local data centre.</summary>
    public CoordinatorPool Pool => DataCenters.Local;

    public RequestExecutor Executor { get; }

    /// <summary>Statements through one given coordinator, beside the traffic.</summary>
    public DirectRequests Direct { get; }

    public ClientMetrics Telemetry { get; }

    public TimestampGenerator Timestamps { get; }

    public ControlConnection Control { get; }

    /// <summary>Null until it is known.</summary>
    public ClusterTopology? Topology => _hosts.Hosts.Count == 0 ? null : new(
        [.. _hosts.Hosts.Select(host => host.DataCenter).Distinct().Order(StringComparer.Ordinal)],
        _hosts.Replication)
    {
        UnknownPartitioner = _hosts.UnknownPartitioner,
        UnknownStrategy = _hosts.UnknownStrategy,
    };

    public string? LocalDataCenter { get; private set; }

    /// <summary>Resolves the names of the contact points again. Set by <see cref="CqlCluster"/>.</summary>
    public Action? LookUp { get; set; }

    /// <summary>True if a coordinator is in service and serves at least one range.</summary>
    public bool CanServe => DataCenters.InUse.Ring.ReplicaSets > 0
        && Executor.Waiting.OpenCircuitsAt(ConsistencyLevel.LocalQuorum) < DataCenters.InUse.Ring.ReplicaSets
        && DataCenters.InUse.UpCount > 0;

    /// <summary>Sets the resolved addresses of the contact points.</summary>
    public void SetContactPoints(IReadOnlyList<IPEndPoint> endPoints) => _contactPoints = endPoints;

    public void Unresolved(string name, string reason) => _outOfService.Add(name, reason);

    /// <summary>Called every few milliseconds, without the lock.</summary>
    public void Tick()
    {
        using ClusterLock.Scope held = Lock.Enter();
        TimeSpan now = Lock.Now;
        Executor.Tick();
        Direct.Tick();
        DataCenters.TickProbes();
        if (now >= _maintainAt)
        {
            _maintainAt = now + s_maintainEvery;
            Executor.Measure();
            Control.Maintain();
            MaintainDataCenters();
            bool isStarting = DataCenters.InUse.LastServed == TimeSpan.Zero
                && Array.Exists(DataCenters.InUse.All, static one => one.State == CoordinatorState.Connecting);
            Telemetry.LogOutage(Executor.Waiting.UnservedRanges, DataCenters.InUse.Ring.ReplicaSets, isStarting);
        }

        if (now >= _measureAt)
        {
            _measureAt = now + s_measureEvery;
            _clocks.Tick(Pool.All);
            Telemetry.Latency.FlushLater();
            if (!_hosts.HasKeyspace && Pool.All.Any(coordinator => coordinator.HasRoom))
            {
                // Statements could be prepared: the keyspace is there now.
                Control.ReadSoon();
            }

            Complain(now);
        }
    }

    public void Close()
    {
        Control.Close();
        Direct.Close();
        Executor.Close();
        DataCenters.Close();
    }

    /// <summary>Describes the hosts that cannot be used, for log lines.</summary>
    public string DescribeUnreachable() => _outOfService.Describe();

    IReadOnlyList<IPEndPoint> IControlListener.Candidates()
    {
        IEnumerable<IPEndPoint> known = Pool.All
            .OrderBy(coordinator => coordinator.State == CoordinatorState.Up ? 0 : 1)
            .Select(coordinator => coordinator.Host.EndPoint);
        IEnumerable<IPEndPoint> remote = _hosts.Hosts.Select(host => host.EndPoint);
        return [.. known.Concat(_contactPoints).Concat(remote).Distinct()];
    }

    void IControlListener.Learned(TopologyView view, ProtocolVersion version)
    {
        _outOfService.Forget();
        _version = version;
        if (!Take(view))
        {
            Control.Move();
        }
    }

    void IControlListener.Hinted(IPEndPoint endPoint, bool up)
    {
        foreach (CoordinatorPool pool in DataCenters.All)
        {
            pool.Hint(endPoint, up);
        }
    }

    void IControlListener.Unreachable(IPEndPoint endPoint, string reason) => _outOfService.Add(endPoint.ToString(), reason);

    void IControlListener.Exhausted()
    {
        if (LookUp is { } lookUp)
        {
            Lock.Defer(new DeferredAction(lookUp));
        }
    }

    void ICoordinatorListener.StateChanged(Coordinator? coordinator, in StateChange change) =>
        Telemetry.StateChanged(coordinator, change, NameOf);

    void ICoordinatorListener.Troubled(Coordinator coordinator, string reason, bool again)
    {
        string host = coordinator.Id.ToString();
        string address = ClientMetrics.Name(coordinator);
        Telemetry.Log(again ? () => _logger.StillTroubled(host, address, reason) : () => _logger.Troubled(host, address, reason));
    }

    void ICoordinatorListener.RangeServed(ReplicaSetId set, ConsistencyLevel level, Coordinator by) => Executor.RangeServed(set, level, by);

    void ICoordinatorListener.Probed(Coordinator coordinator, bool passed, TimeSpan latency) => Telemetry.Probed(coordinator, passed, latency);

    /// <remarks>Asks the new host for its description, because the other hosts may still report the old one.</remarks>
    void ICoordinatorListener.Displaced(Coordinator coordinator, CqlConnection connection)
    {
        string address = ClientMetrics.Name(coordinator);
        string expected = coordinator.Id.ToString();
        string found = connection.Host.ToString();
        bool hasMoved = _hosts.Hosts.Any(host => host.Id == connection.Host && !host.EndPoint.Equals(coordinator.Host.EndPoint));
        Telemetry.Log(hasMoved ? () => _logger.AddressTaken(address, expected, found) : () => _logger.Displaced(address, expected, found));
        TopologyReader.Begin(connection, _options.Keyspace, _options.Port, (view, _) =>
        {
            connection.Close("another host answers at this address");
            if (view is not null)
            {
                Take(view);
            }
        });
    }

    void ICoordinatorListener.RingChanged(CoordinatorPool pool)
    {
        if (pool == DataCenters.InUse)
        {
            Executor.RingChanged();
        }
    }

    /// <summary>Applies the report of a node. Returns false if the node is not in service and another one is.</summary>
    private bool Take(TopologyView view)
    {
        bool isUp = _options.TopologyFrom.Contains(Pool.Health.State(view.Self.Id));
        bool isTrusted = isUp || Pool.UpCount == 0;
        bool first = Pool.All.Length == 0;
        if (LocalDataCenter is null)
        {
            LocalDataCenter = DataCenterChoice.For(view, _contactPoints);
            string guess = LocalDataCenter;
            Telemetry.Log(() => _logger.LocalDataCenterGuessed(guess));
        }

        if (_hosts.Apply(view, isTrusted, id => isUp && DataCenters.Find(id) is not { HasRoom: true }, Lock.Now))
        {
            Rebuild(first);
        }

        if (view.Detour is { } detour)
        {
            DataCenters.Find(view.Self.Id)?.Connector.OfferDetour(detour);
        }

        return isTrusted;
    }

    private void Rebuild(bool first)
    {
        string local = LocalDataCenter!;
        List<HostInfo> members = [.. _hosts.Hosts.Where(host => host.DataCenter == local)];
        if (members.Count == 0)
        {
            string others = string.Join(", ", _hosts.Hosts.Select(host => host.DataCenter).Distinct().Order(StringComparer.Ordinal).Take(OutOfService.ToldMax));
            if (_outOfService.NoHostIn(local, others))
            {
                Telemetry.Log(() => _logger.LocalDataCenterEmpty(local, others));
            }

            return;
        }

        _outOfService.HostsFound();
        TokenMap ring = LocalRing.Of(members, local, _hosts.ReplicationIn(local));
        Pool.Apply(local, members, ring, _version, first);
        DataCenters.ApplyRemote(local, _hosts, _version, first);
        Telemetry.Keep(DataCenters.All.SelectMany(pool => pool.All));
        int hosts = _hosts.Hosts.Count;
        int coordinators = Pool.All.Length;
        Telemetry.Log(() => _logger.Topology(hosts, coordinators, local, ring.ReplicaSets));
        if (first && _hosts.UnknownPartitioner is { } partitioner)
        {
            Telemetry.Log(() => _logger.PartitionerUnknown(partitioner));
        }
    }

    private void MaintainDataCenters()
    {
        string? before = DataCenters.InUse.Name;
        if (DataCenters.Maintain(Executor.NeedsCoordinators))
        {
            string? after = DataCenters.InUse.Name;
            Telemetry.Log(DataCenters.InUse == Pool ? () => _logger.LocalDataCenterServes(after) : () => _logger.DataCenterLost(before, after));
            Executor.DataCenterChanged();
        }
    }

    private void Complain(TimeSpan now)
    {
        if (DataCenters.InUse.UpCount == 0 && now >= _complainAt && _outOfService.IsKnown)
        {
            _complainAt = now + s_complainEvery;
            string tried = DescribeUnreachable();
            Telemetry.Log(() => _logger.Unreachable(tried));
        }
    }

    private string NameOf(HostId id) => DataCenters.Find(id) is { } coordinator ? ClientMetrics.Name(coordinator) : id.ToString();
}
