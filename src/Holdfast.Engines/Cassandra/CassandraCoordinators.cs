using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Engines.Cassandra.Cql.Health;
using Holdfast.Engines.Features;

namespace Holdfast.Engines.Cassandra;

/// <summary>Shows and steers the coordinators of the CQL client.</summary>
internal sealed class CassandraCoordinators(
    CassandraSessionStore store,
    DrainedHost drained,
    SeparationWatch separations,
    TimeProvider time
) : ICoordinators
{
    private readonly CqlCluster _cluster = store.Cluster;

    public ClusterView Read()
    {
        var now = time.GetUtcNow();
        var all = _cluster.Coordinators();
        var names = all.ToDictionary(coordinator => coordinator.Host, coordinator => coordinator.Address);
        return new(
            _cluster.LocalDataCenter,
            _cluster.DataCenterInUse,
            _cluster.Topology?.DataCenters ?? [],
            _cluster.Observe ? HealthMode.Observe : HealthMode.Act,
            _cluster.CanServe,
            _cluster.ClockOffset?.TotalSeconds,
            [.. all.OrderBy(one => one.Address, StringComparer.Ordinal).Select(one => View(one, now, NameOf))]
        );

        string NameOf(HostId id) => names.GetValueOrDefault(id) ?? id.ToString();
    }

    public async Task<StopAnswer> DrainAsync(string address, CancellationToken cancellationToken)
    {
        var answer = await new HostStops(store, time).AskAsync(address, claim: false, cancellationToken);
        if (answer.Verdict != StopVerdict.Yes)
        {
            return answer;
        }

        return await drained.ChangeAsync(() => _cluster.Drain(address), cancellationToken)
            ? answer
            : new(StopVerdict.No, "no coordinator has this address.");
    }

    public async Task<StopAnswer> UndrainAsync(string address, CancellationToken cancellationToken)
    {
        if (separations.DataCenters?.Contains(address) is true)
        {
            return await separations.TryNoteRepairAsync(cancellationToken)
                ? new(StopVerdict.Yes, "the data centre counts as repaired.")
                : new(StopVerdict.NotNow, "not every data centre answers. Start or reconnect the nodes, and repair them first.");
        }

        return await drained.ChangeAsync(() => _cluster.Undrain(address), cancellationToken)
            ? new(StopVerdict.Yes, "the coordinator is used again.")
            : new(StopVerdict.No, "no coordinator has this address.");
    }

    public void SetMode(HealthMode mode) => _cluster.Observe = mode == HealthMode.Observe;

    private static CoordinatorView View(CoordinatorStatus coordinator, DateTimeOffset now, Func<HostId, string> nameOf) =>
        new(
            coordinator.Host.ToString(),
            coordinator.Address,
            coordinator.DataCenter,
            coordinator.Rack,
            coordinator.ReleaseVersion,
            coordinator.State.ToString(),
            now - coordinator.StateFor,
            coordinator.LastTransition?.Reason.ToString(),
            coordinator.LastTransition?.Evidence is { } evidence
                ? new(
                    evidence.Level.ToString(),
                    evidence.Required,
                    evidence.Alive,
                    evidence.ContradictedBy is { } by ? nameOf(by) : null,
                    evidence.Count,
                    evidence.Within.TotalSeconds
                )
                : null,
            coordinator.Weight,
            coordinator.Latency.TotalSeconds,
            coordinator.InFlight,
            coordinator.Orphans,
            coordinator.Served,
            coordinator.Failed,
            coordinator.ServedAsLastResort,
            coordinator.FailedAsLastResort,
            coordinator is { LastContradiction: { } last, ContradictedFor: { } ago }
                ? new(now - ago, last.Kind.ToString(), last.Level.ToString(), last.Required, last.Alive, nameOf(last.By))
                : null,
            coordinator.State == CoordinatorState.Up ? null : coordinator.Trouble
        );
}
