using Holdfast.Engines.Cassandra.Cql.Connections;
using Holdfast.Engines.Cassandra.Cql.Core;
using Holdfast.Engines.Cassandra.Cql.Health;
using Holdfast.Engines.Cassandra.Cql.Protocol;
using Holdfast.Engines.Cassandra.Cql.Routing;
using Holdfast.Engines.Cassandra.Cql.Topology;
using Holdfast.Engines.Cassandra.Cql.Transport;

namespace Holdfast.Engines.Cassandra.Cql.Coordinators;

/// <summary>Gets events about coordinators. Called under the lock.</summary>
internal interface ICoordinatorListener
{
    /// <summary>The state of a coordinator changed, or the change was withheld.</summary>
    void StateChanged(Coordinator? coordinator, in StateChange change);

    /// <summary>
    /// A connection attempt failed, or the connection ended. <paramref name="again"/> is true if the reason is the same as before.
    /// </summary>
    void Troubled(Coordinator coordinator, string reason, bool again);

    /// <summary>A probe, or anything else outside a request, succeeded for a range through this coordinator.</summary>
    void RangeServed(ReplicaSetId set, ConsistencyLevel level, Coordinator by);

    /// <summary>A round of probes ended.</summary>
    void Probed(Coordinator coordinator, bool passed, TimeSpan latency);

    /// <summary>Another host than expected answers at an address. The listener closes this connection.</summary>
    void Displaced(Coordinator coordinator, CqlConnection connection);

    /// <summary>The ring of a data centre changed: replica sets have new numbers.</summary>
    void RingChanged(CoordinatorPool pool);
}

/// <summary>The coordinators of one data centre, their connections, and the ring that maps keys to them.</summary>
internal sealed class CoordinatorPool(
    ClusterLock core, ConnectionOptions connections, ITransport transport, Random random, ICoordinatorListener listener)
{
    private readonly CqlClusterOptions _options = connections.Cluster;
    private readonly SortedDictionary<HostId, Coordinator> _byId = [];
    private Coordinator[][] _bySet = [];
    private ProbeKeys? _probeKeys;
    private TimeSpan _slowUntil;
    private TimeSpan? _unservedSince;
    private TimeSpan _paused;
    private int _probeTurn;
    private bool _closed;

    public ClusterHealth Health { get; } = new(connections.Cluster.Health, random);

    /// <summary>The data centre's name; null until the topology is known.</summary>
    public string? Name { get; private set; }

    /// <summary>The data centre's ring; empty until the topology is known.</summary>
    public TokenMap Ring { get; private set; } = TokenMap.Empty;

    /// <summary>A key for each replica set of <see cref="Ring"/>.</summary>
    public ProbeKeys ProbeKeys => _probeKeys ??= ProbeKeys.For(Ring, _options.Instance);

    /// <summary>In the order of their ids.</summary>
    public Coordinator[] All { get; private set; } = [];

    /// <summary>How many are Up.</summary>
    public int UpCount { get; private set; }

    /// <summary>The time when a remote data centre became available; null during an outage.</summary>
    public TimeSpan? ServesSince { get; set; }

    /// <summary>The time of the first failure since the last success. Without a failure, the current time.</summary>
    public TimeSpan UnservedSince => _unservedSince ?? core.Now;

    /// <summary>The time since <see cref="UnservedSince"/>, without the pauses of this process.</summary>
    public TimeSpan UnservedFor => core.Now - UnservedSince - _paused;

    public TimeSpan LastServed { get; private set; }

    /// <summary>True while the data centre is slow as a whole: several coordinators are in service, and all of them respond late.</summary>
    public bool IsSlow => core.Now < _slowUntil && UpCount >= 2 && !HasPromptCoordinator();

    /// <summary>True while a host accepts connections, but none is ready yet.</summary>
    public bool IsConnecting => Array.Exists(All, static coordinator => coordinator.Connector.IsConnecting);

    /// <summary>
    /// True if the data centre is slow as a whole, and each coordinator in service last needed more than this time and is still busy. An idle
    /// coordinator may have recovered.
    /// </summary>
    public bool IsSlowerThan(TimeSpan time) =>
        IsSlow && Array.TrueForAll(All, one => one.Weight == 0 || (one.LastLatency > time && one.Connection?.Load > 0));

    public ReadOnlySpan<Coordinator> Replicas(ReplicaSetId set) => set.Value < _bySet.Length ? _bySet[set.Value] : [];

    public Coordinator? Find(HostId id) => _byId.GetValueOrDefault(id);

    /// <summary>Replica sets that have too few connected hosts for a quorum. Hosts that are no coordinators count as connected.</summary>
    public int CountSetsWithoutQuorum()
    {
        int count = 0;
        for (int set = 0; set < Ring.ReplicaSets; set++)
        {
            int replicas = Ring.Members(new ReplicaSetId(set)).Length;
            int lost = _bySet[set].Count(host => host.Connection is not { IsReady: true });
            count += replicas - lost < (replicas / 2) + 1 ? 1 : 0;
        }

        return count;
    }

    /// <summary>A coordinator reached a quorum of its data centre.</summary>
    public void Served() => (_unservedSince, _paused, LastServed) = (null, TimeSpan.Zero, core.Now);

    /// <summary>A coordinator served a late request. A data centre that hangs serves none.</summary>
    public void ServedLate() => _slowUntil = HasPromptCoordinator() ? _slowUntil : core.Now + _options.Deadline;

    /// <summary>A coordinator did not reach a quorum, or does not answer.</summary>
    public void NotServed() => _unservedSince ??= core.Now;

    /// <summary>A pause of this process has just ended. It does not add to <see cref="UnservedFor"/>, nor end <see cref="IsSlow"/>.</summary>
    public void SubtractPause(TimeSpan pause)
    {
        _paused += TimeSpan.Min(pause, UnservedFor);
        _slowUntil = TimeSpan.Min(_slowUntil + pause, core.Now + _options.Deadline);
    }

    /// <summary>Probes every coordinator at once.</summary>
    public void HurryProbes()
    {
        foreach (Coordinator coordinator in All)
        {
            Health.DownEvent(coordinator.Id, core.Now);
        }
    }

    /// <summary>Probes one coordinator in service at once, each in its turn.</summary>
    public void HurryOneProbe()
    {
        Coordinator[] idle = Array.FindAll(All, static coordinator => coordinator is { State: CoordinatorState.Up, IsProbing: false });
        if (idle.Length > 0)
        {
            Health.DownEvent(idle[(_probeTurn++ & int.MaxValue) % idle.Length].Id, core.Now);
        }
    }

    /// <summary>The data centre is lost. Each coordinator needs probation.</summary>
    public void EjectAll()
    {
        Health.EjectAll(core.Now);
        ReportStateChanges();
    }

    /// <summary>Takes over the hosts of the data centre.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="hosts">The hosts that become coordinators.</param>
    /// <param name="ring">Their ring.</param>
    /// <param name="version">The protocol version to begin with.</param>
    /// <param name="atStart">True for the first topology of the process.</param>
    public void Apply(string name, IReadOnlyList<HostInfo> hosts, TokenMap ring, ProtocolVersion version, bool atStart)
    {
        Name = name;
        HashSet<HostId> wanted = [.. hosts.Select(host => host.Id)];
        foreach (Coordinator gone in All.Where(coordinator => !wanted.Contains(coordinator.Id)))
        {
            _byId.Remove(gone.Id);
            Health.Remove(gone.Id);
            gone.Connection?.Close("the host is not a coordinator any more");
        }

        foreach (HostInfo host in hosts)
        {
            Coordinator? known = Find(host.Id);
            if (known is null)
            {
                _byId.Add(host.Id, new Coordinator(host, this, version, _options));
                Health.Add(host.Id, atStart, core.Now);
                continue;
            }

            if (!known.Host.EndPoint.Equals(host.EndPoint))
            {
                known.Connection?.Close("the host has another address now");
                known.Connector.ConnectAt = core.Now;
            }

            known.Host = host;
        }

        All = [.. _byId.Values];
        Ring = ring;
        _probeKeys = null;
        _bySet = new Coordinator[ring.ReplicaSets][];
        for (int set = 0; set < _bySet.Length; set++)
        {
            List<Coordinator> members = [];
            foreach (HostId id in ring.Members(new ReplicaSetId(set)))
            {
                if (Find(id) is { } member)
                {
                    members.Add(member);
                }
            }

            _bySet[set] = [.. members];
        }

        Health.RingChanged();
        listener.RingChanged(this);
        Reread();
    }

    /// <summary>Connects, and checks timeouts and heartbeats. Called every tenth of a second.</summary>
    /// <param name="need">True while requests hang, or wait for a range that no coordinator serves. Then reconnects are faster.</param>
    public void Maintain(bool need)
    {
        TimeSpan now = core.Now;
        foreach (Coordinator coordinator in All)
        {
            coordinator.Connection?.Handshake.CheckTimeout(now);
            coordinator.Connection?.CheckHeartbeat();
            if (!_closed && coordinator.Connector.IsDue(need, now))
            {
                Connect(coordinator);
            }
            else if (need && coordinator.Connector.IsSpareDue(now))
            {
                coordinator.Connector.BeginSpare(Open(coordinator));
            }
        }

        Reread();
    }

    /// <summary>Reports state changes to the listener. Must be called after every event for health.</summary>
    public void ReportStateChanges()
    {
        if (!Health.HasStateChanges)
        {
            return;
        }

        while (Health.TryDequeue(out StateChange change))
        {
            Coordinator? coordinator = Find(change.Coordinator);
            if (coordinator is not null && !change.Withheld)
            {
                coordinator.LastStateChange = change;
                coordinator.OutSince = change.To == CoordinatorState.Up ? null
                    : change.From == CoordinatorState.Up ? change.At : coordinator.OutSince ?? change.At;
            }

            listener.StateChanged(coordinator, change);
        }

        Reread();
    }

    /// <summary>Another host reports that this one went up or down. The client only checks it at once.</summary>
    public void Hint(System.Net.IPEndPoint endPoint, bool up)
    {
        foreach (Coordinator coordinator in All)
        {
            if (!coordinator.Host.EndPoint.Equals(endPoint))
            {
                continue;
            }

            if (up && coordinator.Connection is null)
            {
                coordinator.Connector.ConnectAt = core.Now;
            }
            else if (!up)
            {
                coordinator.Connection?.AskHeartbeat();
                Health.DownEvent(coordinator.Id, core.Now);
            }
        }
    }

    public void Connected(Coordinator coordinator, CqlConnection connection)
    {
        bool isDetour = !connection.Purpose.EndPoint.Equals(coordinator.Host.EndPoint);
        if (isDetour && connection.Host != coordinator.Id)
        {
            coordinator.Connector.DropDetour();
            connection.Close($"its address does not answer, and {connection.Purpose.EndPoint} leads to another host");
            return;
        }

        if (connection.Host != coordinator.Id)
        {
            // A reimaged machine at the same address is a new host and inherits nothing.
            listener.Displaced(coordinator, connection);
            return;
        }

        if (!isDetour)
        {
            coordinator.Connector.DropDetour();
        }

        coordinator.LastTrouble = null;
        coordinator.Connector.Ready(core.Now);
        Health.Connected(coordinator.Id, core.Now);
        ReportStateChanges();
    }

    public void Disconnected(Coordinator coordinator, CqlConnection connection, string reason)
    {
        if (!coordinator.Connector.Closed(connection, core.Now))
        {
            return;
        }

        coordinator.IsProbing = false;
        bool again = coordinator.LastTrouble is { } last && IsSameTrouble(last, reason);
        coordinator.LastTrouble = reason;
        if (connection is { Handshake.VersionRefused: true, Version: ProtocolVersion.V5 })
        {
            coordinator.Version = ProtocolVersion.V4;
            Health.ConnectFailed(coordinator.Id, core.Now, blame: false);
            coordinator.Connector.ConnectAt = core.Now;
            ReportStateChanges();
            return;
        }

        coordinator.Version = _options.NewestVersion; // the host may be restarting with a newer Cassandra
        TimeSpan wait = Health.ConnectionEnded(coordinator.Id, core.Now);
        coordinator.Connector.ConnectAt = core.Now + wait;
        if (!_closed)
        {
            listener.Troubled(coordinator, reason, again);
        }

        ReportStateChanges();
    }

    /// <summary>True when two reasons differ in their numbers alone: how long something took changes nothing.</summary>
    private static bool IsSameTrouble(string one, string other)
    {
        return Kind(one).SequenceEqual(Kind(other));

        static IEnumerable<char> Kind(string reason) => reason.Where(letter => !char.IsAsciiDigit(letter) && letter != '.');
    }

    /// <summary>Closes all connections, and makes no new ones.</summary>
    public void Close()
    {
        _closed = true;
        foreach (Coordinator coordinator in All)
        {
            coordinator.Connection?.Close("the client is closing");
        }
    }

    private bool HasPromptCoordinator()
    {
        foreach (Coordinator coordinator in All) // no lambda, because each waiting request of a slow cluster comes here many times
        {
            if (coordinator.Weight > 0 && coordinator.Promptness.IsPrompt(core.Now))
            {
                return true;
            }
        }

        return false;
    }

    private void Connect(Coordinator coordinator)
    {
        Health.ConnectBegan(coordinator.Id, core.Now);
        ReportStateChanges();
        coordinator.Connector.Begin(Open(coordinator));
    }

    private CqlConnection Open(Coordinator coordinator)
    {
        ConnectionPurpose purpose = new(coordinator.Connector.AddressOf(coordinator.Host), coordinator.Version, IsControl: false);
        CqlConnection connection = new(core, connections, purpose, coordinator);
        connection.Open(transport);
        return connection;
    }

    private void Reread()
    {
        int up = 0;
        foreach (Coordinator coordinator in All)
        {
            coordinator.State = Health.State(coordinator.Id);
            coordinator.Weight = Health.Weight(coordinator.Id, core.Now);
            coordinator.PeakEwma = Health.PeakEwma(coordinator.Id, core.Now);
            coordinator.InFlightMax = coordinator.Limit.Read(core.Now, coordinator.Promptness.IsPrompt(core.Now));
            up += coordinator.State == CoordinatorState.Up ? 1 : 0;
        }

        UpCount = up;
        if (up == 0 && All.Length > 0)
        {
            NotServed();
        }
    }
}
