using System.Text;
using Holdfast.Engines.Cassandra.Cql.Core;
using Holdfast.Engines.Cassandra.Cql.Protocol;
using Holdfast.Engines.Cassandra.Cql.Routing;
using Holdfast.Engines.Cassandra.Cql.Topology;

namespace Holdfast.Engines.Cassandra.Cql.Coordinators;

/// <summary>
/// Chooses the data centre whose coordinators serve: the local one, or the next one while the local one is lost.
/// </summary>
/// <remarks>
/// The local data centre is lost when no coordinator there has served a request for a second. A result that comes too late counts: the
/// data centre is then slow, and another one would be, too, with all its requests. The coordinators of a lost data centre need probation.
/// When half of them are in service, requests still wait a while before they go back. Meanwhile Cassandra delivers the missed writes.
/// For the same reason, another data centre that was lost too is not used at once when it serves again.
/// At the start, the local data centre is not lost while its hosts are still connecting or logging in.
/// </remarks>
internal sealed class DataCenters
{
    /// <summary>Connections to each other data centre. One of the hosts may be down.</summary>
    private const int RemoteCoordinators = 3;

    private static readonly TimeSpan s_lostAfter = TimeSpan.FromSeconds(1);

    /// <summary>The same at the start of the process, when connecting takes its time.</summary>
    private static readonly TimeSpan s_lostAtStartAfter = TimeSpan.FromSeconds(5);

    /// <summary>The longest wait for local hosts that are slow to log in, because their data centre may be unable to check passwords.</summary>
    private static readonly TimeSpan s_startMax = TimeSpan.FromSeconds(30);

    /// <summary>When nothing has been served for this long, missing connections are opened without their usual pause.</summary>
    private static readonly TimeSpan s_reconnectAfter = TimeSpan.FromMilliseconds(250);

    /// <summary>When nothing has been served for this long, one local probe tests whether only writes stall. It ends before the next step.</summary>
    private static readonly TimeSpan s_probeLocalAfter = TimeSpan.FromMilliseconds(500);

    /// <summary>Then the other data centres are probed once. Their responses arrive before the local one counts as lost.</summary>
    private static readonly TimeSpan s_probeRemoteAfter = TimeSpan.FromMilliseconds(700);

    /// <summary>While the remote data centre in use serves nothing, the local one is probed this often, to serve within a second of its return.</summary>
    private static readonly TimeSpan s_probeLostEvery = TimeSpan.FromMilliseconds(400);

    /// <summary>If two calls of <see cref="Maintain"/> are further apart than this, the process was paused and could receive nothing.</summary>
    private static readonly TimeSpan s_gapMax = TimeSpan.FromMilliseconds(200);

    private static readonly TimeSpan s_hintsTake = TimeSpan.FromSeconds(15);

    private readonly ClusterLock _core;
    private readonly CqlClusterOptions _options;
    private readonly Func<CoordinatorPool> _makePool;
    private readonly Func<CoordinatorPool, ProbeRunner>? _makeProbes;
    private readonly List<ProbeRunner> _probes = [];
    private TimeSpan? _localServesSince;
    private TimeSpan _maintainedAt;
    private TimeSpan? _startedAt;
    private bool _hasServed;

    /// <summary>For how long nothing had been served locally at the last call of <see cref="Maintain"/>.</summary>
    private TimeSpan _wasUnservedFor;
    private TimeSpan _probeLostAt;

    /// <param name="core">The lock, and its clock.</param>
    /// <param name="options">Set by the operator.</param>
    /// <param name="makePool">Makes the coordinators of one data centre.</param>
    /// <param name="makeProbes">Makes their probes; null without protection, and then there is only the local data centre.</param>
    public DataCenters(
        ClusterLock core, CqlClusterOptions options, Func<CoordinatorPool> makePool, Func<CoordinatorPool, ProbeRunner>? makeProbes)
    {
        _core = core;
        _options = options;
        _makePool = makePool;
        _makeProbes = makeProbes;
        InUse = Local = Make();
    }

    public CoordinatorPool Local { get; }

    /// <summary>The other data centres that keep sessions, the next one first. A few coordinators of each are connected.</summary>
    public IReadOnlyList<CoordinatorPool> Remote { get; private set; } = [];

    /// <summary>The data centre that requests go to.</summary>
    public CoordinatorPool InUse { get; private set; }

    public IEnumerable<CoordinatorPool> All => [Local, .. Remote];

    /// <summary>The list for operators: the local coordinators, and the remote ones while their data centre is in use.</summary>
    public IEnumerable<Coordinator> Coordinators => InUse == Local ? Local.All : [.. Local.All, .. InUse.All];

    /// <summary>True decides about coordinators and acts on nothing.</summary>
    public bool Observe
    {
        get => Local.Health.Observe;
        set
        {
            foreach (CoordinatorPool pool in All)
            {
                pool.Health.Observe = value;
            }
        }
    }

    /// <summary>Quorum probes since the start.</summary>
    public long ProbesSent => _probes.Sum(probes => probes.Sent);

    /// <summary>True if no coordinator of any data centre has reached a quorum for this long.</summary>
    public bool AreUnservedFor(TimeSpan time)
    {
        bool isUnserved = Local.UnservedFor >= time;
        for (int i = 0; isUnserved && i < Remote.Count; i++) // no lambda, because every request comes here
        {
            isUnserved = Remote[i].UnservedFor >= time;
        }

        return isUnserved;
    }

    public Coordinator? Find(HostId id) => All.Select(pool => pool.Find(id)).FirstOrDefault(found => found is not null);

    /// <summary>Takes over a few hosts of every other data centre that has replicas, in case the local one is lost.</summary>
    public void ApplyRemote(string local, ClusterMetadata hosts, ProtocolVersion version, bool atStart)
    {
        if (!_options.RemoteFallback || _makeProbes is null || hosts.Replication is not { SimpleFactor: 0 } replication)
        {
            return;
        }

        // In a circle from the local one, so that not all data centres fall back to the same.
        IEnumerable<string> names = replication.FactorByDataCenter.Where(pair => pair.Value > 0 && pair.Key != local).Select(pair => pair.Key)
            .OrderBy(name => string.CompareOrdinal(name, local) < 0).ThenBy(name => name, StringComparer.Ordinal);
        List<CoordinatorPool> pools = [];
        foreach (string name in names)
        {
            List<HostInfo> members = [.. hosts.Hosts.Where(host => host.DataCenter == name)];
            if (members.Count > 0)
            {
                CoordinatorPool pool = Remote.FirstOrDefault(known => known.Name == name) ?? Make();
                pool.Health.Observe = Observe;
                pool.Apply(name, [.. members.OrderByDescending(Preference).Take(RemoteCoordinators)], LocalRing.Of(members, name, replication), version, atStart);
                pools.Add(pool);
            }
        }

        foreach (CoordinatorPool gone in Remote.Where(pool => pool != InUse && !pools.Contains(pool)))
        {
            gone.Close(); // its data centre has no replicas any more
        }

        Remote = pools;
    }

    /// <summary>Every few milliseconds.</summary>
    public void TickProbes() => _probes.ForEach(probes => probes.Tick());

    /// <summary>Every tenth of a second.</summary>
    /// <param name="need">True while requests hang, or wait for a range that no coordinator serves.</param>
    /// <returns>True when requests go to another data centre from now on.</returns>
    public bool Maintain(bool need)
    {
        TimeSpan gap = _core.Now - _maintainedAt;
        _maintainedAt = _core.Now;
        foreach (CoordinatorPool pool in All)
        {
            if (gap > s_gapMax)
            {
                pool.SubtractPause(gap - s_gapMax);
            }

            bool isStalled = InUse.UnservedFor >= s_reconnectAfter;
            pool.Maintain(pool == InUse ? need || isStalled : pool == Local && isStalled);
        }

        return Choose(_core.Now);
    }

    public void Close()
    {
        foreach (CoordinatorPool pool in All)
        {
            pool.Close();
        }
    }

    /// <summary>Each instance prefers other hosts, so that all hosts share the load.</summary>
    private long Preference(HostInfo host) => Murmur3Partitioner.Of(Encoding.UTF8.GetBytes(string.Join('/', _options.Instance, host.Id)));

    private CoordinatorPool Make()
    {
        CoordinatorPool pool = _makePool();
        if (_makeProbes is not null)
        {
            _probes.Add(_makeProbes(pool));
        }

        return pool;
    }

    private bool Choose(TimeSpan now)
    {
        _hasServed |= Local.UpCount > 0;
        _startedAt ??= Local.All.Length > 0 ? now : null;
        foreach (CoordinatorPool pool in Remote)
        {
            pool.ServesSince = Serves(pool) ? pool.ServesSince ?? now : null;
        }

        HurryProbes(now);
        bool isUnserved = InUse.UnservedFor >= (_hasServed ? s_lostAfter : s_lostAtStartAfter) && !InUse.IsSlow;
        if (InUse == Local)
        {
            if (!isUnserved || IsLocalStarting(now) || Remote.FirstOrDefault(HasAllWrites) is not { } next)
            {
                return false;
            }

            InUse = next;
            _localServesSince = null;
            Local.EjectAll();
            return true;
        }

        _localServesSince = Local.UpCount > 0 && Local.UpCount * 2 >= Local.All.Length ? _localServesSince ?? now : null;
        CoordinatorPool? other = _localServesSince is { } since && (isUnserved || (now - since >= s_hintsTake && Serves(Local))) ? Local
            : isUnserved || !Remote.Contains(InUse) ? FindSuccessor() : null;
        InUse = other ?? InUse;
        return other is not null;
    }

    /// <summary>Sends the probes that the choice needs. They are few, because all data centres may be stalled by their load.</summary>
    private void HurryProbes(TimeSpan now)
    {
        (TimeSpan before, _wasUnservedFor) = (_wasUnservedFor, Local.UnservedFor);
        if (InUse == Local && Remote.Count > 0 && HasJustPassed(s_probeLocalAfter))
        {
            Local.HurryOneProbe();
        }

        if (HasJustPassed(s_probeRemoteAfter))
        {
            foreach (CoordinatorPool pool in Remote.Where(pool => !HasServedSinceLoss(pool)))
            {
                pool.HurryProbes(); // it may have been lost at the same time
            }
        }

        if (InUse != Local && InUse.UnservedFor >= s_reconnectAfter && now >= _probeLostAt)
        {
            _probeLostAt = now + s_probeLostEvery;
            Local.HurryProbes();
        }

        bool HasJustPassed(TimeSpan limit) => before < limit && _wasUnservedFor >= limit;
    }

    /// <summary>
    /// Replaces the remote data centre in use. Returns null while no other one serves: this one has the latest writes, and may only be slow.
    /// </summary>
    private CoordinatorPool? FindSuccessor() => Remote.FirstOrDefault(pool => pool != InUse && HasAllWrites(pool))
        ?? (Local.LastServed > InUse.UnservedSince || !Remote.Contains(InUse) ? Local : null);

    private bool IsLocalStarting(TimeSpan now) =>
        now - _startedAt < s_startMax && Array.Exists(Local.All, coordinator => IsStarting(coordinator.Connector, now));

    /// <summary>True while a host makes its first connection, and then for the time that it needs to prove a quorum.</summary>
    private bool IsStarting(Connector connector, TimeSpan now)
    {
        if (connector.IsStarting)
        {
            // Beside hosts that have served, one that does not answer at all is no reason to wait.
            return !_hasServed || connector.Connection is { Handshake.IsAnswered: true };
        }

        return now - connector.FirstReady < (_hasServed ? s_lostAfter : s_lostAtStartAfter);
    }

    /// <summary>True if the data centre was not lost together with the local one, or has had time to get the writes that it missed.</summary>
    private bool HasAllWrites(CoordinatorPool pool) => pool.ServesSince is { } since && HasServedSinceLoss(pool)
        && (!_hasServed || since <= Local.UnservedSince || _core.Now - since >= s_hintsTake);

    private bool HasServedSinceLoss(CoordinatorPool pool) => pool.LastServed > Local.UnservedSince;

    private static bool Serves(CoordinatorPool pool) => pool.UpCount > 0 && pool.UnservedFor < s_lostAfter;
}
