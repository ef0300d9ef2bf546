using System.Diagnostics.CodeAnalysis;
using System.Diagnostics.Metrics;
using Holdfast.Telemetry;

namespace Holdfast.Transactions.Requests;

/// <summary>What all commands that wait for the storage share. docs/internals/design/transactions.md has the reasons. Thread-safe.</summary>
/// <remarks>New commands do not queue behind the retries, because on Cassandra an outage can concern only some keys.</remarks>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore without a wait handle has nothing to release.")]
public sealed class StorageWaits
{
    /// <summary>So many commands try again at once. The others queue, so that they do not overrun a storage that returns.</summary>
    public const int ConcurrentRetries = 64;

    private readonly Counter<long> _ended;
    private int _waiting;

    /// <param name="limit"><c>redis.storage_wait</c>.</param>
    /// <param name="meters">Its exporter must have started, because earlier values are lost.</param>
    public StorageWaits(TimeSpan limit, IMeterFactory meters, TimeProvider time)
    {
        (Limit, Time) = (limit, time);
        var meter = meters.Create(RequestMetrics.MeterName);
        _ = meter.CreateObservableGauge(
            "holdfast_redis_waiting_commands",
            () => Waiting,
            null,
            "Redis commands that are waiting for the storage after a failed attempt."
        );
        _ended = meter.CreateCounter<long>(
            "holdfast_redis_waits_total",
            null,
            "Redis commands that have waited for the storage, by result: served, or failed."
        );

        // Alerts need series that exist.
        Count(isServed: true, 0);
        Count(isServed: false, 0);
    }

    public TimeSpan Limit { get; }

    public TimeProvider Time { get; }

    /// <summary>A command holds a permit during each retry.</summary>
    public SemaphoreSlim Retries { get; } = new(ConcurrentRetries);

    /// <summary>Reads have permits of their own, because a storage can serve them while all writes hang.</summary>
    public SemaphoreSlim ReadRetries { get; } = new(ConcurrentRetries);

    public int Waiting => Volatile.Read(ref _waiting);

    public void Begin(int commands) => Interlocked.Add(ref _waiting, commands);

    public void End(bool isServed, int commands)
    {
        Interlocked.Add(ref _waiting, -commands);
        Count(isServed, commands);
    }

    private void Count(bool isServed, int count) =>
        _ended.Add(count, new KeyValuePair<string, object?>("result", isServed ? "served" : "failed"));
}
