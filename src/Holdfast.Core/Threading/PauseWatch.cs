namespace Holdfast.Threading;

/// <summary>A time in which a process has stood still, or has not read a connection. Both ends are timestamps.</summary>
public sealed record Pause(long Began, long Ended);

/// <summary>Tells a process that has stood still from one that was idle, by a gap in its heartbeat. Thread-safe.</summary>
public sealed class PauseWatch(TimeProvider time)
{
    public static readonly TimeSpan BeatInterval = TimeSpan.FromMilliseconds(25);

    /// <summary>Within this time after a pause, the process has accepted and read all that waited.</summary>
    public static readonly TimeSpan LongestCatchUp = TimeSpan.FromSeconds(1);

    public static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(100);

    /// <summary>The least time between two updates of the last beat. All socket threads share that field.</summary>
    private static readonly TimeSpan s_resolution = TimeSpan.FromMilliseconds(1);

    private readonly Lock _lock = new();
    private long _lastBeat = time.GetTimestamp();
    private long _firstEnded;
    private volatile Pause? _last;

    /// <summary>Null before <see cref="StartForProcess"/>.</summary>
    public static PauseWatch? OfProcess { get; private set; }

    public long StartedAt { get; } = time.GetTimestamp();

    /// <summary>The heartbeat has a thread of its own, because a busy thread pool does not hold up the sockets.</summary>
    public static void StartForProcess()
    {
        var watch = OfProcess = new(TimeProvider.System);
        new Thread(watch.BeatForever) { IsBackground = true, Name = "holdfast beat" }.UnsafeStart();
    }

    /// <summary>Notes that the process runs, and returns its last pause; null for none.</summary>
    public Pause? Beat(long now)
    {
        if (time.GetElapsedTime(Volatile.Read(ref _lastBeat), now) >= s_resolution)
        {
            lock (_lock)
            {
                _last = time.GetElapsedTime(_lastBeat, now) >= ShortestPause ? PauseUntil(now) : _last;
                Volatile.Write(ref _lastBeat, Math.Max(_lastBeat, now));
            }
        }

        return _last;
    }

    /// <summary>A pause right after another one prolongs it, because bytes of the first may still wait.</summary>
    private Pause PauseUntil(long now)
    {
        var prolongs =
            _last is not null
            && time.GetElapsedTime(_last.Ended, _lastBeat) < ShortestPause
            && time.GetElapsedTime(_firstEnded, _lastBeat) < LongestCatchUp;
        _firstEnded = prolongs ? _firstEnded : now;
        return new(prolongs ? _last!.Began : _lastBeat, now);
    }

    private void BeatForever()
    {
        while (true)
        {
#pragma warning disable RS0030 // This thread is the source of the beats. A simulation calls Beat itself.
            Thread.Sleep(BeatInterval);
#pragma warning restore RS0030
            Beat(time.GetTimestamp());
        }
    }
}
