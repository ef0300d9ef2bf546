namespace Holdfast.Engines.Cassandra.Cql.Health;

/// <summary>Counts events of several kinds over the last seconds. It forgets a tenth of the window at a time.</summary>
internal sealed class SlidingWindow(TimeSpan window, int kinds = 1)
{
    private const int Slices = 10;

    private readonly long _sliceTicks = Math.Max(1, window.Ticks / Slices);
    private readonly long[] _begins = new long[Slices];
    private readonly int[] _counts = new int[Slices * kinds];
    private int _current;

    public void Add(TimeSpan now, int kind = 0)
    {
        // Every request comes here, so it only divides when a slice is over.
        if ((ulong)(now.Ticks - _begins[_current]) >= (ulong)_sliceTicks)
        {
            long begin = BeginOf(now);
            _current = (int)(begin / _sliceTicks % Slices);
            if (_begins[_current] != begin)
            {
                _begins[_current] = begin;
                Array.Clear(_counts, _current * kinds, kinds);
            }
        }

        _counts[(_current * kinds) + kind]++;
    }

    public int Sum(TimeSpan now, int kind = 0) => Read(now, kind).Sum;

    /// <summary>The events per second in the busiest slice.</summary>
    public double MaxRate(TimeSpan now, int kind = 0) => Read(now, kind).Max * (double)TimeSpan.TicksPerSecond / _sliceTicks;

    /// <summary>The events per second in the whole window.</summary>
    public double MeanRate(TimeSpan now) => Sum(now) * (double)TimeSpan.TicksPerSecond / (((Slices - 1) * _sliceTicks) + now.Ticks - BeginOf(now));

    public void Clear() => Array.Clear(_counts);

    private (int Sum, int Max) Read(TimeSpan now, int kind)
    {
        (int sum, int max) = (0, 0);
        for (int slice = 0; slice < Slices; slice++)
        {
            int count = BeginOf(now) - _begins[slice] < Slices * _sliceTicks ? _counts[(slice * kinds) + kind] : 0;
            sum += count;
            max = Math.Max(max, count);
        }

        return (sum, max);
    }

    private long BeginOf(TimeSpan now) => now.Ticks - (now.Ticks % _sliceTicks);
}
