using System.Text;
using Holdfast.Storage;
using Holdfast.Telemetry;

namespace Holdfast.Health;

/// <summary>What the reads of one key have shown so far.</summary>
public sealed record ReadEvidence
{
    /// <summary>The number of reads that the store has answered.</summary>
    public long Answers { get; init; }

    /// <summary>Of the last read that has ended; null before the first.</summary>
    public StoreStatus? Status { get; init; }

    /// <summary>The timestamp at which the last read began; null before the first.</summary>
    public long? BeganAt { get; init; }

    public bool IsPending { get; init; }

    public TimeSpan Latency { get; init; }

    public TimeSpan UsualLatency { get; init; }

    /// <summary>The last value that a read has found.</summary>
    public string? Value { get; init; }

    public bool IsAnswered => Status is StoreStatus.Ok or StoreStatus.NotFound;
}

/// <summary>Reads one key for the <see cref="StorageProbe"/>. All callers share one read at a time. Thread-safe.</summary>
public sealed class ProbeRead(IEntryStore store, SessionKey key, TimeProvider time, ILogger logger, CancellationToken stopping)
{
    private readonly Lock _lock = new();
    private readonly UsualLatency _latency = new();
    private volatile ReadEvidence _evidence = new();

    public ReadEvidence Evidence => _evidence;

    /// <summary>The last read. It never fails.</summary>
    public Task Reading { get; private set; } = Task.CompletedTask;

    /// <summary>Begins a read, unless one is under way or has begun within <paramref name="maxAge"/>.</summary>
    public Task RefreshAsync(TimeSpan maxAge)
    {
        lock (_lock)
        {
            if (!_evidence.IsPending && (_evidence.BeganAt is not { } last || time.GetElapsedTime(last) >= maxAge))
            {
                _evidence = _evidence with { BeganAt = time.GetTimestamp(), IsPending = true };
                Reading = ReadAsync();
            }

            return Reading;
        }
    }

    private async Task ReadAsync()
    {
        await Task.Yield(); // the caller holds the lock
        var (began, next) = (time.GetTimestamp(), _evidence with { IsPending = false });
        try
        {
            var read = await store.ReadAsync(key, stopping);
            using var value = read.Entry?.Value;
            next = next with
            {
                Status = read.Status,
                Latency = time.GetElapsedTime(began),
                Value = value is null ? next.Value : Encoding.ASCII.GetString(value.Copy()),
            };
        }
        catch (Exception fault)
        {
            if (!stopping.IsCancellationRequested)
            {
                logger.StoreFault(fault, StoreOperation.Read, Log.NoRequestId);
            }

            next = next with { Status = StoreStatus.Unavailable };
        }

        if (next.IsAnswered)
        {
            _latency.Add(next.Latency);
            next = next with { Answers = next.Answers + 1, UsualLatency = _latency.Value };
        }

        _evidence = next;
    }
}
