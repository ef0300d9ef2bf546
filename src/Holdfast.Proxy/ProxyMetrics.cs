using System.Diagnostics.Metrics;
using Holdfast.Proxy.Instances;
using Holdfast.Storage.Counting;
using Holdfast.Telemetry;

namespace Holdfast.Proxy;

/// <summary>The metrics of a proxy. No label has an address, so a name whose addresses change adds no series. Thread-safe.</summary>
public sealed class ProxyMetrics
{
    private readonly StripedCounters _counts = new(Enum.GetValues<Counted>().Length);

    public ProxyMetrics(IMeterFactory meters, ProxyServices proxy)
    {
        var meter = meters.Create(RequestMetrics.MeterName);
        _ = meter.CreateObservableGauge(
            "holdfast_proxy_instances",
            () => CountStates(proxy.Pool),
            null,
            "The instances behind the proxy, by state: serving, leaving, ejected, no_storage, silent, stopped, down, unconfirmed or refused."
        );
        _ = meter.CreateObservableGauge(
            "holdfast_proxy_unresolved_names",
            () => proxy.Pool.Names.Problems.Count(),
            null,
            "Host names in proxy.to whose last DNS lookup failed."
        );
        _ = meter.CreateObservableGauge(
            "holdfast_proxy_clients",
            () => proxy.Clients,
            null,
            "Open connections of the proxy's clients."
        );
        _ = meter.CreateObservableGauge(
            "holdfast_proxy_waiting_clients",
            () => proxy.WaitingClients,
            null,
            "Clients whose commands have waited for more than a quarter of a second."
        );
        _ = meter.CreateObservableCounter(
            "holdfast_proxy_commands_total",
            () => Commands,
            null,
            "Commands that the proxy has received."
        );
        _ = meter.CreateObservableCounter(
            "holdfast_proxy_repeats_total",
            () => Observe("kind", ("read", Counted.RepeatedReads), ("write", Counted.RepeatedWrites)),
            null,
            "Commands that the proxy has sent again, by kind: read or write."
        );
        _ = meter.CreateObservableCounter(
            "holdfast_proxy_failures_total",
            () => Observe("reason", ("unavailable", Counted.Unavailable), ("in_doubt", Counted.InDoubt)),
            null,
            "Commands that have got an error from the proxy, by reason: unavailable, or in_doubt (a write may have taken effect)."
        );
        _ = meter.CreateObservableCounter(
            "holdfast_proxy_lost_transactions_total",
            () => Read(Counted.LostTransactions),
            null,
            "Transactions that the proxy has aborted, as when an instance failed after a WATCH."
        );
        _ = meter.CreateObservableCounter(
            "holdfast_proxy_resubscriptions_total",
            () => Read(Counted.Resubscriptions),
            null,
            "Pub/sub clients that the proxy has reconnected. They miss the messages sent in between."
        );
        _ = meter.CreateObservableCounter(
            "holdfast_proxy_ejections_total",
            () => proxy.Pool.Ejections,
            null,
            "Times the proxy stopped using an instance, because it failed commands that another could serve."
        );
    }

    private enum Counted
    {
        Commands,
        RepeatedReads,
        RepeatedWrites,
        Unavailable,
        InDoubt,
        LostTransactions,
        Resubscriptions,
    }

    public long Commands => Read(Counted.Commands);

    public long Repeats => Read(Counted.RepeatedReads) + Read(Counted.RepeatedWrites);

    public long Unavailable => Read(Counted.Unavailable);

    public long InDoubt => Read(Counted.InDoubt);

    public void CountCommands(int count) => _counts.Add((int)Counted.Commands, count);

    public void CountRepeat(bool isWrite) => Count(isWrite ? Counted.RepeatedWrites : Counted.RepeatedReads);

    public void CountFailure(bool isInDoubt) => Count(isInDoubt ? Counted.InDoubt : Counted.Unavailable);

    public void CountLostTransaction() => Count(Counted.LostTransactions);

    public void CountResubscription() => Count(Counted.Resubscriptions);

    private static IEnumerable<Measurement<int>> CountStates(InstancePool pool)
    {
        var instances = pool.Describe();
        return Enum.GetValues<InstanceState>()
            .Select(state => state.ToName())
            .Select(name => new Measurement<int>(instances.Count(one => one.State == name), [new("state", name)]));
    }

    private void Count(Counted what) => _counts.Add((int)what, 1);

    private long Read(Counted what) => _counts.Read((int)what);

    private IEnumerable<Measurement<long>> Observe(string label, params (string Value, Counted What)[] series) =>
        series.Select(one => new Measurement<long>(Read(one.What), [new(label, one.Value)]));
}
