namespace Holdfast.Protocols.Resp.Connections;

/// <summary><c>redis.idle_timeout</c> for one connection. Commands only note the time, and never touch the timer. Thread-safe.</summary>
public sealed class IdleTimer : IDisposable
{
    private const long NotIdle = long.MaxValue;

    /// <summary>A timer of .NET cannot wait for more than 49 days.</summary>
    private static readonly TimeSpan s_longestWait = TimeSpan.FromDays(1);

    private readonly TimeSpan _timeout;
    private readonly Action _close;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private long _idleSince = NotIdle;

    public IdleTimer(TimeSpan timeout, Action close, TimeProvider time)
    {
        (_timeout, _close, _time) = (timeout, close, time);
        _timer = time.CreateTimer(_ => Check(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        Check();
    }

    /// <summary>The client has all its replies.</summary>
    public void Start() => Volatile.Write(ref _idleSince, _time.GetTimestamp());

    /// <summary>The client has sent something. It is not idle while its commands run or wait.</summary>
    public void Stop() => Volatile.Write(ref _idleSince, NotIdle);

    public void Dispose() => _timer.Dispose();

    private void Check()
    {
        var since = Volatile.Read(ref _idleSince);
        var left = since == NotIdle ? _timeout : _timeout - _time.GetElapsedTime(since);
        if (left > TimeSpan.Zero)
        {
            _timer.Change(left < s_longestWait ? left : s_longestWait, Timeout.InfiniteTimeSpan);
        }
        else
        {
            _close();
        }
    }
}
