using Holdfast.Frameworks;
using Holdfast.Observing;
using Holdfast.Storage;
using Holdfast.Watching.History;
using Holdfast.Watching.Sampling;

namespace Holdfast.Watching;

/// <summary>Counts misses by how their keys had ended. No request waits for that. Thread-safe.</summary>
/// <remarks>A read sees an expired entry itself. Of the other misses, a random sample is looked up, and stands for all.</remarks>
internal sealed class MissCauses(KeyHistory history, FlushHistory flushes)
{
    /// <summary>
    /// Every site has misses all day. Where each lookup is a read of its own, a sample is gathered for this many seconds, so that
    /// the lookups stay a small share of the load.
    /// </summary>
    private const int SecondsPerCostlySample = 10;

    private readonly int _sampleSize = history.LookupsPerSecond;
    private readonly FlushBudget?[] _budgets = new FlushBudget?[Databases.MaxCount];
    private volatile HashSample<Miss> _sample = new(history.LookupsPerSecond);

    /// <summary>A sample and the number of misses that it stands for. It stays here until the storage has answered.</summary>
    private (List<Miss> Sample, long Misses)? _asked;
    private long _missesOfSample;
    private int _recordedExpiries;
    private int _secondsOfSample;
    private long _expired;
    private long _deleted;
    private long _flushed;
    private long _unknown;

    /// <summary>Whether <see cref="LookUpAsync"/> has a sample to look up.</summary>
    public bool HasWork => _asked is not null;

    public MissCounts Read() => new(_expired, _deleted, _flushed, _unknown);

    public void Note(in SessionKey key, ExpiredEntry? expired, long nowMs)
    {
        if (expired is null)
        {
            AddToSample(key, nowMs);
            return;
        }

        // PHP and Laravel now save an empty session under the same key, which replaces the expired entry.
        Interlocked.Increment(ref _expired);
        if (Interlocked.Increment(ref _recordedExpiries) <= _sampleSize)
        {
            history.Add(key, KeyRecord.Of(expired));
        }
    }

    /// <summary>Closes the sample if its time is over. Call this once a second.</summary>
    public void Tick()
    {
        Volatile.Write(ref _recordedExpiries, 0);
        _secondsOfSample = Math.Min(_secondsOfSample + 1, SecondsPerCostlySample);
        var isDue = history.AreLookupsCheap || _secondsOfSample == SecondsPerCostlySample;
        if (isDue && _asked is null && _sample.Items.ToList() is [_, ..] taken)
        {
            (_sample, _secondsOfSample) = (new(_sampleSize), 0);
            _asked = (taken, Interlocked.Exchange(ref _missesOfSample, 0));
        }
    }

    /// <summary>Counts the misses of the sample that <see cref="Tick"/> has closed.</summary>
    /// <exception cref="StoreFailedException">The storage has failed. The next call counts these misses.</exception>
    public async Task LookUpAsync(CancellationToken cancellationToken)
    {
        if (_asked is not var (sample, misses))
        {
            return;
        }

        var ends = await history.ReadEndsAsync(sample.ConvertAll(miss => miss.Key), cancellationToken);
        foreach (var (index, (key, atMs)) in sample.Index())
        {
            var share = (misses + index) / sample.Count; // the shares add up to the exact number
            if (ends[index] is { } end && end.AtMs <= atMs)
            {
                Interlocked.Add(ref CounterOf(end.Kind), share);
                continue;
            }

            var database = Databases.DatabaseOf(key.Utf8.Span)!.Value;
            var budget = _budgets[database] ??= new(history.RetentionMs);
            var flushed = flushes.LastOf(database) is { } flush && flush.AtMs <= atMs ? budget.Take(flush, share) : 0;
            Interlocked.Add(ref _flushed, flushed);
            Interlocked.Add(ref _unknown, share - flushed);
        }

        _asked = null;
    }

    private void AddToSample(in SessionKey key, long nowMs)
    {
        var hash = KeyNames.Mix(KeyNames.Mix((ulong)Interlocked.Increment(ref _missesOfSample)) + (ulong)nowMs);
        if (_sample.Covers(hash))
        {
            _sample.Add(hash, new(new(key.Utf8.ToArray()), nowMs));
        }
    }

    private ref long CounterOf(RecordKind end)
    {
        switch (end)
        {
            case RecordKind.Expired:
                return ref _expired;
            case RecordKind.Deleted or RecordKind.Renamed:
                return ref _deleted;
            case RecordKind.Flushed:
                return ref _flushed;
            default:
                return ref _unknown;
        }
    }

    private sealed record Miss(SessionKey Key, long AtMs);
}
