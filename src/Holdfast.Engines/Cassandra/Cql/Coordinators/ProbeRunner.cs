using Holdfast.Engines.Cassandra.Cql.Core;
using Holdfast.Engines.Cassandra.Cql.Health;
using Holdfast.Engines.Cassandra.Cql.Protocol;

namespace Holdfast.Engines.Cassandra.Cql.Coordinators;

/// <summary>
/// Quorum probes: the store's own prepared read, through one coordinator, for an absent key of each replica set. A failed
/// probe is repeated through another coordinator. If that fails too, the cluster is the reason.
/// </summary>
/// <remarks>
/// Probes do not write, so only failed requests eject a node that fails only writes. With less than a quorum alive, no node
/// passes: requests at LOCAL_ONE still work, but the instance is not ready. Healthy nodes get few probes, because the full rate
/// would take 8,000 requests a second with 150 nodes in each of two data centres.
/// </remarks>
internal sealed class ProbeRunner(
    ClusterLock core, CqlClusterOptions options, (CqlStatement Statement, int Number) read, CoordinatorPool pool, Random random, ICoordinatorListener listener)
{
    private readonly DirectRequests _requests = new(core);

    /// <summary>Probes always use this level. A response of a single replica does not show that the coordinator reaches the others.</summary>
    private const ConsistencyLevel Level = ConsistencyLevel.LocalQuorum;

    /// <summary>When no coordinator has served anything for this long, a failed probe is not repeated. The others have their own rounds.</summary>
    private static readonly TimeSpan s_allFailAfter = TimeSpan.FromSeconds(2);

    /// <summary>Begins the rounds that are due and gives up the probes that are late.</summary>
    public void Tick()
    {
        _requests.Tick();
        foreach (Coordinator coordinator in pool.All)
        {
            if (!coordinator.IsProbing && coordinator.Connection is { IsReady: true }
                && pool.Health.TryBeginProbeRound(coordinator.Id, pool.Ring.ReplicaSets, core.Now, out IReadOnlyList<ReplicaSetId> sets, Allowance(coordinator)))
            {
                coordinator.AtLastProbe = (coordinator.Served + coordinator.Failed, coordinator.Served);
                Begin(coordinator, sets);
            }
        }
    }

    /// <summary>How many probes were sent since the start.</summary>
    public long Sent { get; private set; }

    /// <summary>A coordinator out of service is probed for all replica sets. One that serves gets one probe for a hundred requests, and one probe while it is idle or its data centre serves nothing.</summary>
    private int Allowance(Coordinator coordinator)
    {
        if (coordinator.State != CoordinatorState.Up)
        {
            return int.MaxValue;
        }

        long attempts = coordinator.Served + coordinator.Failed - coordinator.AtLastProbe.Attempts;
        bool isIdle = coordinator.Served == coordinator.AtLastProbe.Served || core.Now - coordinator.LastResponse >= HealthOptions.ProbeIntervalMax;
        return isIdle || pool.UnservedFor > TimeSpan.Zero ? 1 : (int)Math.Min(int.MaxValue, attempts / HealthOptions.RequestsPerProbe);
    }

    private void Begin(Coordinator coordinator, IReadOnlyList<ReplicaSetId> sets)
    {
        // Open counts this method, too, so that a probe that ends at once does not end the round.
        Round round = new(coordinator, sets, core.Now) { Open = 1 };
        coordinator.IsProbing = true;
        bool any = false;
        foreach (ReplicaSetId set in sets)
        {
            if (pool.ProbeKeys.Of(set) is { } key)
            {
                any = true;
                round.Open++;
                Send(coordinator, set, key, passed => Ended(round, set, key, passed));
            }
        }

        if (any)
        {
            Settle(round);
            return;
        }

        coordinator.IsProbing = false; // a round without a probe proves nothing
    }

    private void Send(Coordinator coordinator, ReplicaSetId set, byte[] key, Action<bool> ended)
    {
        Sent++;
        _requests.Begin(coordinator, read, Level, RequestWriter.Values(new ProbeValues(key)), null, HealthOptions.ProbeTimeout, result =>
        {
            result.Rows?.Dispose();
            bool passed = result.Outcome == CqlOutcome.Success;
            if (passed)
            {
                pool.Served();
                listener.RangeServed(set, Level, coordinator);
                listener.RangeServed(set, ConsistencyLevel.LocalOne, coordinator); // a quorum includes one replica
            }
            else
            {
                pool.NotServed();
            }

            ended(passed);
        });
    }

    private void Ended(Round round, ReplicaSetId set, byte[] key, bool passed)
    {
        if (!passed && round.Failed is null)
        {
            round.Failed = (set, key);
        }

        Settle(round);
    }

    private void Settle(Round round)
    {
        if (--round.Open > 0)
        {
            return;
        }

        TimeSpan took = core.Now - round.Began;
        listener.Probed(round.Coordinator, round.Failed is null, took);
        if (round.Failed is not { } failed)
        {
            pool.Health.ProbeRoundPassed(round.Coordinator.Id, core.Now, round.Sets);
            Finish(round);
            return;
        }

        // Is it the coordinator or the cluster? Another one is asked for the same key.
        if (pool.UnservedFor >= s_allFailAfter || Other(round.Coordinator, failed.Set) is not { } other)
        {
            Judge(round, failed.Set, passedBy: null);
            return;
        }

        // A timeout counts only if the other coordinator responds quickly. Otherwise the whole cluster is slow.
        bool timedOut = took >= HealthOptions.ProbeTimeout;
        TimeSpan asked = core.Now;
        Send(other, failed.Set, failed.Key, served => Judge(
            round, failed.Set, served && (!timedOut || core.Now - asked < options.Health.LateAfter) ? other.Id : null));
    }

    private void Judge(Round round, ReplicaSetId set, HostId? passedBy)
    {
        pool.Health.ProbeRoundFailed(round.Coordinator.Id, set, passedBy, core.Now);
        Finish(round);
    }

    private void Finish(Round round)
    {
        round.Coordinator.IsProbing = false;
        pool.ReportStateChanges();
    }

    private Coordinator? Other(Coordinator but, ReplicaSetId set)
    {
        Coordinator[] all = pool.All;
        Coordinator? found = null;
        int start = random.Next(Math.Max(1, all.Length));
        for (int i = 0; i < all.Length; i++)
        {
            Coordinator candidate = all[(start + i) % all.Length];
            if (candidate == but || !candidate.HasRoom || candidate.State != CoordinatorState.Up)
            {
                continue;
            }

            if (pool.Replicas(set).Contains(candidate))
            {
                return candidate;
            }

            found ??= candidate;
        }

        return found;
    }

    /// <summary>The probes of one coordinator at one moment.</summary>
    private sealed class Round(Coordinator coordinator, IReadOnlyList<ReplicaSetId> sets, TimeSpan began)
    {
        public Coordinator Coordinator => coordinator;

        public IReadOnlyList<ReplicaSetId> Sets => sets;

        public TimeSpan Began => began;

        public int Open { get; set; }

        public (ReplicaSetId Set, byte[] Key)? Failed { get; set; }
    }
}
