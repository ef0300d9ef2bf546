using System.Diagnostics.Metrics;
using Holdfast.Engines.Postgres.Hosts;
using Holdfast.Engines.Postgres.Requests;

namespace Holdfast.Engines.Postgres;

/// <summary>The metrics <c>holdfast_postgres_*</c>.</summary>
internal sealed class StoreMetrics : IDisposable
{
    public const string MeterName = "Holdfast.Postgres";

    private readonly Meter? _ownMeter;
    private readonly Counter<long> _statements;
    private readonly Counter<long> _requests;
    private readonly Counter<long> _retries;
    private readonly Counter<long> _removed;
    private readonly Counter<long> _standbyReads;
    private Func<bool>? _areStandbyReadsReady;
    private long _expiredKeys;

    /// <param name="meters">If null, the store creates a meter.</param>
    public StoreMetrics(IMeterFactory? meters, HostWatch hosts, StandbyWait standbyWait)
    {
        Meter meter = meters?.Create(MeterName) ?? (_ownMeter = new Meter(MeterName));
        _statements = Counter("statements", "SQL statements for reads or writes. One statement can serve many requests");
        _requests = Counter("requests", "Reads or writes that were sent to PostgreSQL");
        _retries = Counter("retries", "Failed attempts to use PostgreSQL. Each is repeated if time is left");
        _removed = Counter("removed_entries", "Expired rows that this instance has deleted");
        _standbyReads = Counter("standby_reads", "Reads that a standby answered, because the primary did not answer in time");
        meter.CreateObservableGauge(
            "holdfast_postgres_standby_reads_unready",
            () => _areStandbyReadsReady?.Invoke() is false ? 1 : 0,
            description: "1 if standby reads are on, but no standby could answer reads if the primary failed now"
        );
        meter.CreateObservableCounter(
            "holdfast_postgres_promotions",
            () => hosts.Promotions,
            description: "Times that this instance saw a new primary take over"
        );
        meter.CreateObservableGauge(
            "holdfast_postgres_host_state",
            () => ReadStates(hosts),
            description: "1 for the host's current state: connecting, primary, standby, starting, silent, down, replaced, "
                + "rival, behind or unfollowed"
        );
        meter.CreateObservableGauge(
            "holdfast_postgres_clock_ahead_seconds",
            () => hosts.Clock.Deviations.Select(clock => new Measurement<double>(clock.AheadMs / 1000.0, ClockLabel(clock.Name))),
            description: "How far a host's or this instance's clock is ahead of the time used for expiry; 0 if within a second"
        );
        Gauge("required_standbys", "Standbys that must have a commit before it is acknowledged", copies =>
            standbyWait.IsInForce ? 1 : copies.Guaranteed
        );
        Gauge("connected_standbys", "Standbys that are connected to the primary, synchronous or not", copies => copies.Connected);
        Gauge("commits_waiting", "1 while writes fail for lack of a synchronous standby", copies => copies.LacksStandby ? 1 : 0);

        // Alerts need series that exist.
        foreach (string operation in (string[])["read", "write"])
        {
            _statements.Add(0, LabelOf(operation));
            _requests.Add(0, LabelOf(operation));
        }

        _retries.Add(0);
        _removed.Add(0);
        _standbyReads.Add(0);

        Counter<long> Counter(string name, string help) =>
            meter.CreateCounter<long>($"holdfast_postgres_{name}", description: help);

        // Without a primary, the value is not known.
        void Gauge(string name, string help, Func<Replication, int?> read) =>
            meter.CreateObservableGauge<int>(
                $"holdfast_postgres_{name}",
                () =>
                    hosts.Replication is { } copies && read(copies) is { } value
                        ? [new Measurement<int>(value)]
                        : Array.Empty<Measurement<int>>(),
                description: help
            );
    }

    /// <summary>The expired keys of clients that this instance has removed.</summary>
    public long ExpiredKeys => Volatile.Read(ref _expiredKeys);

    /// <summary>Otherwise the gauges would keep a closed store in memory. A factory disposes of its own meters.</summary>
    public void Dispose() => _ownMeter?.Dispose();

    public void CountBatch(string operation, int requests)
    {
        _statements.Add(1, LabelOf(operation));
        _requests.Add(requests, LabelOf(operation));
    }

    public void WatchStandbyReads(Func<bool> areReady) => _areStandbyReadsReady = areReady;

    public void CountStandbyRead() => _standbyReads.Add(1);

    public void CountRetry() => _retries.Add(1);

    public void CountRemoved(long entries) => _removed.Add(entries);

    public void CountExpiredKeys(long keys) => Interlocked.Add(ref _expiredKeys, keys);

    private static KeyValuePair<string, object?> LabelOf(string operation) => new("operation", operation);

    private static KeyValuePair<string, object?> ClockLabel(string name) => new("clock", name);

    private static IEnumerable<Measurement<int>> ReadStates(HostWatch hosts) =>
        from host in hosts.Read()
        from state in Enum.GetValues<HostState>()
        select new Measurement<int>(
            host.State == state ? 1 : 0,
            new("host", host.Address.ToString()),
            new("state", state.ToString().ToLowerInvariant())
        );
}
