namespace Holdfast.Admin;

/// <summary>A reading of the storage that its callers share, and need not wait for. Thread-safe.</summary>
/// <param name="read">Must not throw.</param>
/// <param name="unknown">The value until the first reading has ended.</param>
internal sealed class SharedReading<T>(Func<Task<T>> read, T unknown, TimeProvider time)
    where T : class
{
    /// <summary>The status and the metrics are needed most while the storage hangs.</summary>
    private static readonly TimeSpan s_timeout = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan s_freshFor = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private Task<T>? _running;
    private long _startedAt;
    private volatile T _latest = unknown;

    /// <summary>Callers that come during a reading share it.</summary>
    public Task<T> ReadAsync()
    {
        lock (_lock)
        {
            if (_running is not { IsCompleted: false })
            {
                _startedAt = time.GetTimestamp();
                _running = ReadAndKeepAsync();
            }

            return _running;
        }
    }

    /// <summary>If the reading takes long, it goes on, and the caller gets the previous one.</summary>
    public async Task<T> ReadSoonAsync()
    {
        Task reading = ReadAsync();
        var left = s_timeout - SinceStart();
        if (left > TimeSpan.Zero)
        {
            await reading.WaitAsync(left, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return _latest;
    }

    /// <summary>As <see cref="ReadSoonAsync"/>, but it reuses a reading of the last seconds.</summary>
    public async Task<T> ReadRecentAsync() => SinceStart() > s_freshFor ? await ReadSoonAsync() : _latest;

    /// <summary>For a caller that cannot wait: returns the previous reading, and begins one for the next call.</summary>
    public T ReadNow()
    {
        if (SinceStart() > s_freshFor)
        {
            _ = ReadAsync();
        }

        return _latest;
    }

    private async Task<T> ReadAndKeepAsync() => _latest = await read();

    private TimeSpan SinceStart()
    {
        lock (_lock)
        {
            return _running is null ? TimeSpan.MaxValue : time.GetElapsedTime(_startedAt);
        }
    }
}
