using Holdfast.Engines.Cassandra.Cql.Health;

namespace Holdfast.Engines.Cassandra.Cql.Tests.Health;

/// <summary>A few coordinators and a clock of their own: what every test of health begins with.</summary>
internal sealed class HealthScene
{
    public static readonly HostId A = Host(1);
    public static readonly HostId B = Host(2);
    public static readonly HostId C = Host(3);

    private readonly HostId[] _hosts;

    public HealthScene(HealthOptions? options = null, int coordinators = 3)
    {
        Health = new ClusterHealth(options ?? new HealthOptions(), new Random(1));
        _hosts = [.. Enumerable.Range(1, coordinators).Select(Host)];
        foreach (HostId host in _hosts)
        {
            Health.Add(host, atStart: true, Now);
            Health.ConnectBegan(host, Now);
            Health.Connected(host, Now);
            Health.ProbeRoundPassed(host, Now);
        }

        Drain();
        Advance(TimeSpan.FromMinutes(1));
    }

    /// <summary>How long an attempt may take.</summary>
    public static TimeSpan AttemptTimeout { get; } = TimeSpan.FromSeconds(0.6);

    public ClusterHealth Health { get; }

    public TimeSpan Now { get; private set; }

    public static HostId Host(int i) => new(new Guid(i, 0, 0, new byte[8]));

    public static ReplicaSetId Set(int i) => new(i);

    public void Advance(TimeSpan by) => Now += by;

    public void Advance(double seconds) => Advance(TimeSpan.FromSeconds(seconds));

    /// <summary>Every other coordinator serves a request now.</summary>
    public void OthersServe(HostId but)
    {
        foreach (HostId other in _hosts.Where(id => id != but))
        {
            Health.Succeeded(other, Set(0), TimeSpan.FromMilliseconds(1), Now);
        }
    }

    /// <summary>A request fails at <paramref name="at"/> and then succeeds at <paramref name="by"/>.</summary>
    public void Contradict(
        HostId at, HostId by, AttemptOutcome kind, ConsistencyLevel level = ConsistencyLevel.LocalQuorum, int set = 0)
    {
        Health.Failed(at, level, Set(set), kind, Now);
        Health.Succeeded(by, Set(set), TimeSpan.FromMilliseconds(1), Now);
        Health.Contradicted(new Contradiction(at, by, level, Set(set), kind, 2, 1, Now - (kind == AttemptOutcome.AttemptTimeout ? AttemptTimeout : default)), Now);
    }

    public void EjectA()
    {
        Contradict(A, B, AttemptOutcome.Unavailable);
        Contradict(A, C, AttemptOutcome.Unavailable);
    }

    public List<StateChange> Drain()
    {
        List<StateChange> all = [];
        while (Health.TryDequeue(out StateChange change))
        {
            all.Add(change);
        }

        return all;
    }
}
