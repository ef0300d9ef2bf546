using System.Numerics;
using Holdfast.Engines.Cassandra.Cql.Health;

namespace Holdfast.Engines.Cassandra.Cql.Execution;

/// <summary>The 95th percentile of the latencies of the last ten seconds. Its buckets grow by a quarter of an octave, so it is at most 19 % too high.</summary>
internal sealed class LatencyPercentile
{
    private const int Buckets = 88;
    private const int FirstOctave = 6; // everything below 64 µs is in the first bucket

    private readonly SlidingWindow _counts = new(TimeSpan.FromSeconds(10), Buckets);

    public void Add(TimeSpan latency, TimeSpan now)
    {
        ulong microseconds = (ulong)Math.Max(1, latency.Ticks / TimeSpan.TicksPerMicrosecond);
        int octave = BitOperations.Log2(microseconds);
        int bucket = octave < FirstOctave ? 0 : ((octave - FirstOctave) * 4) + (int)((microseconds >> (octave - 2)) & 3);
        _counts.Add(now, Math.Min(Buckets - 1, bucket));
    }

    /// <summary>The upper bound of the percentile's bucket; null with fewer than 20 latencies.</summary>
    public TimeSpan? Read(TimeSpan now)
    {
        int[] counts = [.. Enumerable.Range(0, Buckets).Select(bucket => _counts.Sum(now, bucket))];
        int total = counts.Sum();
        int bucket = Buckets;
        for (int above = total / 20; above >= 0 && bucket > 0;)
        {
            above -= counts[--bucket];
        }

        return total < 20 ? null : TimeSpan.FromMicroseconds((1L << (FirstOctave + (bucket / 4))) * (1 + (((bucket % 4) + 1) / 4.0)));
    }
}
