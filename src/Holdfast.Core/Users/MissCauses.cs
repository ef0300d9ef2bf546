using Holdfast.Sessions;
using Holdfast.Users.History;

namespace Holdfast.Users;

/// <summary>Counts misses by how their keys had ended. No request waits for that. Thread-safe.</summary>
/// <remarks>A read sees an expired entry itself. Of the other misses, a random sample is looked up each second, and stands for all.</remarks>
internal sealed class MissCauses(KeyHistory history, FlushHistory flushes)
{
    private readonly int _sampleSize = history.LookupsPerSecond;
    private readonly Lock _lock = new();
    private readonly Random _random = new(1);
    private Round _filling = new();

    /// <summary>A round stays here until the storage has answered.</summary>
    private Round? _waiting;
    private long _expired;
    private long _deleted;
    private long _flushed;
    private long _unknown;

    public bool HasWork => _waiting is not null || _filling.Misses > 0;

    public MissCounts Read()
    {
        lock (_lock)
        {
            return new(_expired, _deleted, _flushed, _unknown);
        }
    }

    public void Note(in SessionKey key, ExpiredEntry? expired, long nowMs)
    {
        lock (_lock)
        {
            if (expired is null)
            {
                AddToSample(key, nowMs);
                return;
            }

            _expired++;
            if (_filling.Expiries++ >= _sampleSize)
            {
                return;
            }
        }

        // PHP and Laravel now save an empty session under the same key, which replaces the expired entry.
        history.Add(key, KeyRecord.Of(expired));
    }

    /// <summary>Call this once a second.</summary>
    /// <exception cref="HistoryException">The storage has failed. The next call counts these misses.</exception>
    public async Task LookUpAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (_waiting is null)
            {
                (_waiting, _filling) = (_filling, new());
            }
        }

        var (sample, misses) = (_waiting.Sample, _waiting.Misses);
        var ends = await history.ReadEndsAsync(sample.ConvertAll(miss => miss.Key), cancellationToken);
        lock (_lock)
        {
            foreach (var (index, (key, atMs)) in sample.Index())
            {
                var end = ends[index]?.AtMs <= atMs ? ends[index] : flushes.LastOf(Databases.DatabaseOf(key.Utf8.Span)!.Value);

                // The shares add up to the exact number of misses.
                CounterOf(end?.AtMs <= atMs ? end.Kind : null) += (misses + index) / sample.Count;
            }

            _waiting = null;
        }
    }

    /// <summary>Reservoir sampling.</summary>
    private void AddToSample(in SessionKey key, long nowMs)
    {
        if (++_filling.Misses <= _sampleSize)
        {
            _filling.Sample.Add((new(key.Utf8.ToArray()), nowMs));
        }
        else if (_random.NextDouble() * _filling.Misses is var place && place < _sampleSize)
        {
            _filling.Sample[(int)place] = (new(key.Utf8.ToArray()), nowMs);
        }
    }

    private ref long CounterOf(RecordKind? end)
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

    private sealed class Round
    {
        public List<(SessionKey Key, long AtMs)> Sample { get; } = [];

        public long Misses { get; set; }

        public long Expiries { get; set; }
    }
}
