using Holdfast.Observing;
using Holdfast.Telemetry;
using Holdfast.Threading;

namespace Holdfast.Health;

/// <summary>The data for the graphs of the status page. Thread-safe.</summary>
public sealed class StatusHistory
{
    public const int StepsMax = 120;
    public const int RecentStepsMax = 150;
    public const string Up = "Up";

    private readonly Lock _lock = new();
    private readonly Func<HistorySample> _read;
    private readonly TimeProvider _time;
    private readonly HistorySeries _hour;
    private readonly HistorySeries _recent;

    public StatusHistory(
        Func<RequestTotals> readTotals,
        Func<IEnumerable<(string Address, string State)>> readHosts,
        Func<UserReport?> readUsers,
        TimeProvider time
    )
    {
        _time = time;
        _read = () => new(time.GetUtcNow(), readTotals(), [.. readHosts()], readUsers());
        var first = _read();
        _hour = new(TimeSpan.FromSeconds(30), StepsMax, first);
        _recent = new(TimeSpan.FromSeconds(2), RecentStepsMax, first);
    }

    /// <summary>The last hour in steps of half a minute, the oldest first. The last step is not over yet.</summary>
    public IReadOnlyList<HistoryStep> Read() => Read(_hour);

    /// <summary>The same for the last five minutes, in steps of two seconds.</summary>
    public IReadOnlyList<HistoryStep> ReadRecent() => Read(_recent);

    public async Task RunAsync(CancellationToken stopping)
    {
        while (true)
        {
            await _time.DelayToTickAsync(HistorySample.Interval, stopping);
            Sample();
        }
    }

    public void Sample()
    {
        lock (_lock)
        {
            var now = _read();
            _hour.Add(now);
            _recent.Add(now);
        }
    }

    private IReadOnlyList<HistoryStep> Read(HistorySeries series)
    {
        lock (_lock)
        {
            return series.Read(_read());
        }
    }
}
