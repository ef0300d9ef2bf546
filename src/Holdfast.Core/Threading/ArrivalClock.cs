using System.Net.Sockets;
using Holdfast.Storage.Systems;

namespace Holdfast.Threading;

/// <summary>Tells when the bytes of one connection arrived. <see cref="ArrivalTime.Latest"/> never goes backwards.</summary>
/// <remarks>
/// Usually that is the time of the receive. After a pause, the bytes may have waited in the kernel, so the clock asks the kernel. A process
/// that has received nothing from any client for a while was frozen, was starting, or has time for that system call.
/// <para>
/// Linux tells only when a TCP connection last got data. So earlier segments may have arrived at any time of the pause.
/// On Unix sockets, macOS and Windows, that holds for all bytes.
/// </para>
/// </remarks>
/// <param name="pauses">Null if nothing watches this process.</param>
public sealed class ArrivalClock(Socket? socket, TimeProvider time, PauseWatch? pauses)
{
    private static readonly long s_millisecond = TimeProvider.System.TimestampFrequency / 1000;
    private static readonly long s_shortestSilence = 50 * s_millisecond;

    /// <summary>This long after a pause, a receive counts as new input unless the kernel reports a wait.</summary>
    private static readonly TimeSpan s_usualCatchUp = TimeSpan.FromMilliseconds(100);

    /// <summary>A client that always sends faster than its commands run must not make its saves look ever older.</summary>
    private static readonly TimeSpan s_longestRowOfPauses = TimeSpan.FromSeconds(30);

    private static long s_lastReceive;
    private static long s_silenceEnded;

    private readonly long _accepted = time.GetTimestamp();

    private long _resumed;
    private long _arrived;
    private long _drained;

    /// <summary>Unread bytes may have arrived in this pause. Null if no such bytes are left.</summary>
    private Pause? _unread;
    private long _firstUnreadEnded;
    private Pause? _lastOfProcess;

    /// <summary>Whether the last receive has left bytes of a pause behind.</summary>
    private bool _hasLeftBytes;

    /// <summary>The receives so far have taken at least this many segments.</summary>
    private uint _segments;

    /// <summary>True if each call of <see cref="Read"/> follows one receive of the socket itself, without TLS between.</summary>
    public bool SeesEachReceive { get; init; }

    /// <summary>True if the first bytes were there before this process began to accept connections.</summary>
    public bool HasWaitedForStart { get; init; }

    /// <summary>Notes that this connection was not read between two timestamps, for example because it had no room.</summary>
    public void NoteUnread(long began, long ended)
    {
        _resumed = ended;
        if (time.GetElapsedTime(began, ended) >= PauseWatch.ShortestPause)
        {
            AddPauseOfProcess(ended);
            Add(new(began, ended));
        }
    }

    /// <summary>Call this right after a receive. Returns two arrivals: for all received bytes, and for the last byte.</summary>
    /// <param name="hasFilledBuffer">Whether the receive may have left bytes behind.</param>
    public (ArrivalTime Any, ArrivalTime Last) Read(bool hasFilledBuffer = false)
    {
        var now = time.GetTimestamp();
        var pause = FindUnreadPause(now);

        // The kernel's answer fits only the system's clock.
        var asksKernel = socket is not null && time == TimeProvider.System && (MayHaveWaited(now) || pause is not null);
        var (input, hasMore) = asksKernel ? AskKernel(socket!, hasFilledBuffer) : default;
        if (SeesEachReceive && _arrived == 0)
        {
            NoteWaitForAccept(input, now);
            pause = FindUnreadPause(now);
        }

        var (age, isOneSegment) = (input?.Age, IsOneNewSegment(input));
        _segments =
            hasFilledBuffer ? _segments
            : input is { } known && !hasMore ? known.Segments
            : _segments + 1;
        _arrived = Math.Max(
            _arrived,
            age is null ? now : time.GetTimestamp() - ((long)age.Value.TotalMilliseconds * s_millisecond)
        );
        if (pause is null)
        {
            return (new(_arrived), new(_arrived));
        }

        var hasWaited = _hasLeftBytes || age > TimeSpan.Zero || time.GetElapsedTime(pause.Ended, now) < s_usualCatchUp;
        var earliest = Math.Max(pause.Began, _drained);
        _hasLeftBytes = hasWaited && (hasMore || hasFilledBuffer);
        (_unread, _drained) = _hasLeftBytes ? (pause, _drained) : (null, now);
        ArrivalTime any = new(
            _arrived,
            hasWaited && !isOneSegment && _arrived > earliest ? time.GetElapsedTime(earliest, _arrived) : default
        );
        var knowsLast = age is not null && !_hasLeftBytes;
        return (any, knowsLast ? new(_arrived) : any);
    }

    private bool IsOneNewSegment(TcpInput? input) => SeesEachReceive && input?.Segments == _segments + 1;

    /// <summary>A client may have closed its socket, and its write still runs.</summary>
    private (TcpInput? Input, bool HasMore) AskKernel(Socket socket, bool hasFilledBuffer)
    {
        try
        {
            var input = Platform.Current.ReadTcpInput(socket);
            var hasTakenAll = IsOneNewSegment(input) && !hasFilledBuffer; // saves a system call
            return (input, !hasTakenAll && socket.Available > 0);
        }
        catch (Exception closed) when (closed is SocketException or ObjectDisposedException)
        {
            return default;
        }
    }

    /// <summary>In a restart, systemd keeps the listening socket open, and the connection waits there.</summary>
    private void NoteWaitForAccept(TcpInput? input, long now)
    {
        if (input is { } known)
        {
            NoteUnread(now - ((long)known.SinceSend.TotalMilliseconds * s_millisecond), _accepted);
        }
        else if (HasWaitedForStart && pauses is not null)
        {
            Add(new(pauses.StartedAt, now));
        }
    }

    private Pause? FindUnreadPause(long now)
    {
        AddPauseOfProcess(now);
        if (_unread is not null && time.GetElapsedTime(_unread.Ended, now) >= PauseWatch.LongestCatchUp)
        {
            (_unread, _hasLeftBytes) = (null, false);
        }

        return _unread;
    }

    private void AddPauseOfProcess(long now)
    {
        if (pauses?.Beat(now) is { } pause && pause != _lastOfProcess)
        {
            Add(_lastOfProcess = pause);
        }
    }

    private void Add(Pause next) =>
        (_unread, _firstUnreadEnded) =
            _unread is not null
            && time.GetElapsedTime(_unread.Ended, next.Began) < PauseWatch.LongestCatchUp
            && time.GetElapsedTime(_firstUnreadEnded, next.Began) < s_longestRowOfPauses
                ? (new(Math.Min(_unread.Began, next.Began), Math.Max(_unread.Ended, next.Ended)), _firstUnreadEnded)
                : (next, next.Ended);

    private bool MayHaveWaited(long now)
    {
        var silence = now - Volatile.Read(ref s_lastReceive);
        if (silence > s_shortestSilence)
        {
            Volatile.Write(ref s_silenceEnded, now);
        }

        if (silence > s_millisecond) // all socket threads share this field, so write it rarely
        {
            Volatile.Write(ref s_lastReceive, now);
        }

        var resumed = Math.Max(_resumed, Volatile.Read(ref s_silenceEnded));
        return _arrived < resumed && time.GetElapsedTime(resumed, now) < PauseWatch.LongestCatchUp;
    }
}
