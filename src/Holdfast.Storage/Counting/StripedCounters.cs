using System.Numerics;

namespace Holdfast.Storage.Counting;

/// <summary>
/// Counters that every request uses. Each processor has its own cells. If all processors wrote the same cell, its cache line would move between
/// them at every request. Thread-safe, without a lock.
/// </summary>
/// <param name="counters">How many.</param>
public sealed class StripedCounters(int counters)
{
    // A power of two, so that a processor finds its stripe fast.
    private static readonly int s_stripes = (int)BitOperations.RoundUpToPowerOf2((uint)Math.Clamp(Environment.ProcessorCount, 1, 16));

    // At least two cache lines each, which processors fetch in pairs.
    private readonly long[][] _stripes = [.. Enumerable.Range(0, s_stripes).Select(_ => new long[Math.Max(counters, 16)])];

    /// <summary>Adds to a counter.</summary>
    public void Add(int counter, long amount) =>
        Interlocked.Add(ref _stripes[Thread.GetCurrentProcessorId() & (s_stripes - 1)][counter], amount);

    /// <summary>How many of a counter so far.</summary>
    public long Read(int counter)
    {
        long sum = 0;
        foreach (long[] cells in _stripes)
        {
            sum += Volatile.Read(ref cells[counter]);
        }

        return sum;
    }
}
