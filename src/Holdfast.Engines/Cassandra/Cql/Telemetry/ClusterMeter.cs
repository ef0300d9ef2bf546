using System.Diagnostics.Metrics;
using Holdfast.Engines.Cassandra.Cql.Coordinators;
using Holdfast.Engines.Cassandra.Cql.Core;
using Holdfast.Engines.Cassandra.Cql.Health;

namespace Holdfast.Engines.Cassandra.Cql.Telemetry;

/// <summary>
/// The metrics of the client. Requests only add to fields, and a scrape reads the fields. A coordinator is named by its
/// address: their number bounds the series.
/// </summary>
internal static class ClusterMeter
{
    /// <summary>The meter's name.</summary>
    public const string Name = "Holdfast.Cql";

    public static void Create(IMeterFactory meters, ClusterCore core)
    {
        Meter meter = meters.Create(Name);
        Coordinators(meter, core);
        Requests(meter, core);
    }

    private static void Coordinators(Meter meter, ClusterCore core)
    {
        _ = meter.CreateObservableGauge("holdfast_coordinator_state", () => EachState(core), null,
            "1 for this node's current state: Down, Connecting, Probation (being tested), Up, Ejected (avoided after "
                + "failures) or Draining (avoided on an operator's order)");
        Each(meter, core, "holdfast_coordinator_weight", "1", "Share of requests that this node should get", c => c.Weight);
        Each(meter, core, "holdfast_coordinator_latency_seconds", "s", "Recent latency of this node. Faster nodes are preferred", c => c.PeakEwma.TotalSeconds);
        Each(meter, core, "holdfast_coordinator_in_flight", "{request}", "Requests that this node has not answered yet", c => c.Connection?.InFlight ?? 0);
        Each(meter, core, "holdfast_coordinator_orphans", "{request}", "Unanswered requests for which Holdfast has stopped waiting", c => c.Connection?.Orphans ?? 0);
        Each(meter, core, "holdfast_coordinator_connections", "{connection}", "Usable connections to this node", c => c.HasRoom ? 1 : 0);
        _ = meter.CreateObservableCounter("holdfast_coordinator_attempts", () => EachAttempt(core), "{attempt}",
            "Queries sent to this node, by outcome: Success, ConnectionLost, AttemptTimeout (no reply), or an error of "
                + "Cassandra: Unavailable, IsBootstrapping, Overloaded, ServerError, ReadTimeout, WriteTimeout, ReadFailure, "
                + "WriteFailure, Refused, Unauthorized or OutOfSpace");
        _ = meter.CreateObservableCounter(
            "holdfast_coordinator_last_resort_attempts", () => Read(core, () => core.DataCenters.Coordinators.SelectMany(EachLastResort)),
            "{attempt}",
            "Queries that failed on all healthy nodes, and so went to this avoided node, by result: served or failed");
        _ = meter.CreateObservableCounter(
            "holdfast_coordinator_transitions", () => Read(core, () => core.Telemetry.Transitions.Select(pair => new Measurement<long>(
                pair.Value, Tag("coordinator", pair.Key.Host), Tag("from", pair.Key.From), Tag("to", pair.Key.To),
                Tag("reason", pair.Key.Reason), Tag("withheld", pair.Key.Withheld ? "yes" : "no")))),
            "{transition}",
            "Changes of this node's state, as from Up to Down for the reason ConnectionsLost. withheld=yes: Holdfast "
                + "kept using the failing node, as too few others were left");
        _ = meter.CreateObservableCounter(
            "holdfast_coordinator_contradictions", () => EachContradiction(core), "{attempt}",
            "Queries that failed on this node but succeeded on another, by kind of error "
                + "(such as Unavailable) and consistency level");
        _ = meter.CreateObservableCounter(
            "holdfast_coordinator_probes", () => EachProbe(core), "{round}",
            "Checks whether this node reaches a quorum of replicas, by result: passed or failed");
        _ = meter.CreateObservableGauge(
            "holdfast_coordinator_clock_offset_seconds", () => Read(core, () =>
                from coordinator in core.DataCenters.Coordinators
                let offset = coordinator.ClockOffset
                where offset is not null
                select new Measurement<double>(offset.Value.TotalSeconds, Tag("coordinator", ClientMetrics.Name(coordinator)))),
            "s", "How far this node's clock is ahead of the instance's");
        _ = meter.CreateObservableGauge(
            "holdfast_coordinator_clock_uncertainty_seconds", () => Read(core, () =>
                from coordinator in core.DataCenters.Coordinators
                let clock = coordinator.Clock
                where clock is not null
                select new Measurement<double>(
                    clock.Uncertainty.TotalSeconds, Tag("coordinator", ClientMetrics.Name(coordinator)))),
            "s", "The largest possible error of the measured clock offset");
        core.Telemetry.ProbeLatency = new ProbeLatency(meter);
    }

    private static void Requests(Meter meter, ClusterCore core)
    {
        core.Telemetry.Latency.Register(meter);
        _ = meter.CreateObservableCounter(
            "holdfast_cql_disk_warnings", () => Read(core, () => core.Telemetry.DiskWarnings), "{warning}",
            "Warnings by Cassandra that the disk of a replica is nearly full");
        _ = meter.CreateObservableCounter("holdfast_cql_retries", () => Read(core, () => core.Telemetry.Retries), "{attempt}", "Retries of requests");
        _ = meter.CreateObservableCounter("holdfast_cql_speculative_attempts", () => Read(core, () => core.Telemetry.SpeculativeAttempts), "{attempt}",
            "Requests sent again because a node was slow to answer");
        _ = meter.CreateObservableCounter(
            "holdfast_cql_retry_budget_refusals", () => Read(core, () => core.Telemetry.BudgetRefusals), "{attempt}", "Retries that Holdfast delayed, so as not to overload Cassandra");
        _ = meter.CreateObservableGauge(
            "holdfast_cql_retry_budget", () => Read(core, () => core.Executor.RetriesLeft), "{attempt}",
            "Retries that Holdfast may still send now. It limits them so as not to overload Cassandra");
        _ = meter.CreateObservableGauge("holdfast_cql_requests", () => Read(core, () => core.Executor.Requests), "{request}", "Requests under way");
        _ = meter.CreateObservableGauge(
            "holdfast_cql_waiting", () => Read(core, () => core.Executor.Waiting.Count), "{request}", "Requests that wait because no node can reach their replicas");
        _ = meter.CreateObservableCounter(
            "holdfast_cql_write_times_ignored", () => core.Timestamps.Ignored, "{session}",
            "Sessions read with a write time over 10 s in the future, which means that a clock is wrong");
        _ = meter.CreateObservableGauge(
            "holdfast_cql_unavailable_ranges", () => Read(core, () => core.Executor.Waiting.UnservedRanges), "{range}", "Token ranges that no node can serve");
        _ = meter.CreateObservableGauge(
            "holdfast_cql_replica_sets", () => Read(core, () => core.DataCenters.InUse.Ring.ReplicaSets), "{range}", "Distinct sets of replicas in the token ring of the data centre in use");
        _ = meter.CreateObservableGauge(
            "holdfast_cql_data_center_in_use", () => Read(core, () => core.DataCenters.All.Where(pool => pool.Name is not null).Select(pool => new Measurement<int>(
                pool == core.DataCenters.InUse ? 1 : 0, Tag("data_center", pool.Name!), Tag("local", pool == core.Pool ? "yes" : "no")))),
            null, "1 for the data centre that requests go to. local=yes marks the instance's own");
        _ = meter.CreateObservableCounter(
            "holdfast_cql_results", () => Results(core),
            "{request}",
            "Finished requests, by outcome: Success, Unavailable, DeadlineExceeded, "
                + "Overloaded, Refused, Cancelled or OutOfSpace");
    }

    private static List<Measurement<long>> Results(ClusterCore core)
    {
        core.Telemetry.Latency.Flush(); // so that a scrape has the durations of all that it counts
        return Read(core, () => Enum.GetValues<CqlOutcome>().Select(outcome =>
            new Measurement<long>(core.Telemetry.Outcomes[(int)outcome], Tag("outcome", outcome.ToString()))));
    }

    private static void Each(Meter meter, ClusterCore core, string name, string unit, string description, Func<Coordinator, double> value) =>
        _ = meter.CreateObservableGauge(
            name, () => Read(core, () => core.DataCenters.Coordinators.Select(coordinator =>
                new Measurement<double>(value(coordinator), Tag("coordinator", ClientMetrics.Name(coordinator))))),
            unit, description);

    private static List<Measurement<int>> EachState(ClusterCore core) => Read(core, () =>
        from coordinator in core.DataCenters.Coordinators
        from state in Enum.GetValues<CoordinatorState>()
        select new Measurement<int>(
            coordinator.State == state ? 1 : 0, Tag("coordinator", ClientMetrics.Name(coordinator)), Tag("state", state.ToString())));

    private static List<Measurement<long>> EachAttempt(ClusterCore core) => Read(core, () =>
        from coordinator in core.DataCenters.Coordinators
        from result in Enum.GetValues<AttemptOutcome>()
        select new Measurement<long>(
            coordinator.Attempts[(int)result], Tag("coordinator", ClientMetrics.Name(coordinator)), Tag("outcome", result.ToString())));

    private static Measurement<long>[] EachLastResort(Coordinator coordinator) =>
    [
        new(coordinator.AsLastResort.Served, Tag("coordinator", ClientMetrics.Name(coordinator)), Tag("result", "served")),
        new(coordinator.AsLastResort.Failed, Tag("coordinator", ClientMetrics.Name(coordinator)), Tag("result", "failed")),
    ];

    // These counters start at 0, since Prometheus cannot see the increase of a series that starts at 1.
    private static List<Measurement<long>> EachContradiction(ClusterCore core) => Read(core, () =>
        Counted(core, core.Telemetry.Contradictions, [.. Enum.GetValues<AttemptOutcome>().Select(kind => (ConsistencyLevel.LocalQuorum, kind))])
            .Select(pair => new Measurement<long>(
                pair.Count, Tag("coordinator", pair.Host), Tag("level", pair.Of.Item1.ToString()), Tag("kind", pair.Of.Item2.ToString()))));

    private static List<Measurement<long>> EachProbe(ClusterCore core) => Read(core, () =>
        Counted(core, core.Telemetry.Probes, true, false).Select(pair =>
            new Measurement<long>(pair.Count, Tag("coordinator", pair.Host), Tag("result", pair.Of ? "passed" : "failed"))));

    private static IEnumerable<(string Host, T Of, long Count)> Counted<T>(
        ClusterCore core, SortedDictionary<(string Host, T Of), long> counts, params T[] always)
    {
        IEnumerable<(string Host, T Of)> shown =
            from coordinator in core.DataCenters.Coordinators
            from kind in always
            select (ClientMetrics.Name(coordinator), kind);
        return counts.Keys.Union(shown).Select(key => (key.Host, key.Of, counts.GetValueOrDefault(key)));
    }

    private static KeyValuePair<string, object?> Tag(string name, string value) => new(name, value);

    /// <summary>Under the lock, and complete before it is released.</summary>
    private static List<T> Read<T>(ClusterCore core, Func<IEnumerable<T>> read)
    {
        using ClusterLock.Scope held = core.Lock.Enter();
        return [.. read()];
    }

    private static T Read<T>(ClusterCore core, Func<T> read)
        where T : struct
    {
        using ClusterLock.Scope held = core.Lock.Enter();
        return read();
    }
}
