using Holdfast.Acceptance.RealNodes;

namespace Holdfast.Acceptance.GameDay;

/// <summary>Notices when the machine or this process stands still for so long that a shipped timeout can expire without a fault.</summary>
internal sealed class StallWatch : IDisposable
{
    private static readonly TimeSpan s_tick = TimeSpan.FromMilliseconds(50);

    /// <summary>Half of the shortest timeouts, those of Rails and of haproxy's checks.</summary>
    private static readonly TimeSpan s_harmless = TimeSpan.FromMilliseconds(500);

    private readonly Lock _lock = new();
    private readonly ITimer _timer;
    private TimeSpan _lastTick = RunClock.Now;
    private TimeSpan _longest;

    public StallWatch() => _timer = TimeProvider.System.CreateTimer(_ => Tick(), null, s_tick, s_tick);

    /// <summary>The longest stall so far; null if there was none.</summary>
    public TimeSpan? Stall => Tick() is var longest && longest > s_harmless ? longest : null;

    public void Dispose() => _timer.Dispose();

    private TimeSpan Tick()
    {
        lock (_lock)
        {
            TimeSpan now = RunClock.Now;
            _longest = now - _lastTick > _longest ? now - _lastTick : _longest;
            _lastTick = now;
            return _longest;
        }
    }
}
