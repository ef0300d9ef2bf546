namespace Holdfast.Limiting;

/// <summary>Limits the memory that received requests and unsent answers take together.</summary>
/// <param name="refused">Called each time that there is no room.</param>
public sealed class BufferBudget(long maxBytes, Action? refused = null)
{
    /// <summary>
    /// Values up to this size reserve nothing: <c>limits.max_connections</c> bounds them. So ordinary sessions are served while the budget
    /// is used up.
    /// </summary>
    public const int ExemptBytes = 16 * 1024;

    /// <summary>A client that sends or reads more slowly after <see cref="SlowClientGrace"/> is disconnected, so that it holds no memory.</summary>
    public const int SlowestBytesPerSecond = 100 * 1024;

    public static readonly TimeSpan SlowClientGrace = TimeSpan.FromSeconds(10);

    private long _reserved;

    public long MaxBytes => maxBytes;

    /// <summary>Whether less than a quarter is free. By default, no value is larger than that.</summary>
    public bool IsNearlyFull => Volatile.Read(ref _reserved) > maxBytes - (maxBytes / 4);

    /// <summary>Whether half of the budget would stay free. Commands that are only read ahead must not starve those that run.</summary>
    public bool CanSpare(long bytes) => Volatile.Read(ref _reserved) + bytes <= maxBytes / 2;

    /// <summary>Whether one request of this size would leave less than an eighth of the budget to all others. A retry cannot help it.</summary>
    public bool IsTooLarge(long bytes) => bytes + (maxBytes / 8) > maxBytes;

    public void CountRefusal() => refused?.Invoke();

    /// <summary>Makes a reservation cover a buffer that has grown or shrunk. False when there is no room; the reservation then stays.</summary>
    /// <param name="reserved">What the buffer has reserved so far. <see cref="Release"/> it in the end.</param>
    /// <param name="exemptBytes">A buffer up to this size reserves nothing.</param>
    public bool TryCover(ref long reserved, long bytes, int exemptBytes = ExemptBytes)
    {
        var more = (bytes > exemptBytes ? bytes : 0) - reserved;
        if (more != 0 && Interlocked.Add(ref _reserved, more) > maxBytes && more > 0)
        {
            Release(more);
            CountRefusal();
            return false;
        }

        reserved += more;
        return true;
    }

    public void Release(long bytes)
    {
        if (bytes != 0)
        {
            Interlocked.Add(ref _reserved, -bytes);
        }
    }
}
