using System.Net.Sockets;
using Holdfast.Systems;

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
internal sealed class ArrivalClock(Socket? socket, TimeProvider time, PauseWatch? pauses)
{
    private static readonly long s_millisecond = TimeProvider.System.TimestampFrequency / 1000;
    private static readonly long s_shortestSilence = 50 * s_millisecond;

    /// <summary>This long after a pause, a receive counts as new input unless the kernel reports a wait.</summary>
    private static readonly TimeSpan s_usualCatchUp = TimeSpan.FromMilliseconds(100);

    private static long s_lastReceive;
    private static long s_silenceEnded;

    private long _resumed;
    private long _arrived;
    private long _drained;

    /// <summary>The last pause that a receive has seen, and whether bytes of that pause may still wait.</summary>
    private (Pause? Pause, bool HasMore) _seen;

    /// <summary>The receives so far have taken at least this many segments.</summary>
    private uint _segments;

    /// <summary>True if each call of <see cref="Read"/> follows one receive of the socket itself, without TLS between.</summary>
    public bool SeesEachReceive { get; init; }

    /// <summary>Notes that this connection is read again, after it had no room.</summary>
    public void NoteResumed() => _resumed = time.GetTimestamp();

    /// <summary>Call this right after a receive. Returns two arrivals: for all received bytes, and for the last byte.</summary>
    /// <param name="hasFilledBuffer">Whether the receive may have left bytes behind.</param>
    public (ArrivalTime Any, ArrivalTime Last) Read(bool hasFilledBuffer = false)
    {
        var now = time.GetTimestamp();
        var pause = FindUnreadPause(now);

        // The kernel's answer fits only the system's clock.
        var asksKernel = socket is not null && time == TimeProvider.System && (MayHaveWaited(now) || pause is not null);
        var (input, hasMore) = asksKernel ? AskKernel(socket!) : default;
        var (age, isOneSegment) = (input?.Age, SeesEachReceive && input?.Segments == _segments + 1);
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

        var hasWaited = _seen.Pause == pause || age > TimeSpan.Zero || time.GetElapsedTime(pause.Ended, now) < s_usualCatchUp;
        var earliest = Math.Max(pause.Began, _drained);
        _seen = (pause, hasWaited && (hasMore || hasFilledBuffer));
        _drained = _seen.HasMore ? _drained : now;
        ArrivalTime any = new(
            _arrived,
            hasWaited && !isOneSegment && _arrived > earliest ? time.GetElapsedTime(earliest, _arrived) : default
        );
        var knowsLast = age is not null && !_seen.HasMore;
        return (any, knowsLast ? new(_arrived) : any);
    }

    /// <summary>A client may have closed its socket, and its write still runs.</summary>
    private static (TcpInput? Input, bool HasMore) AskKernel(Socket socket)
    {
        try
        {
            return (Platform.Current.ReadTcpInput(socket), socket.Available > 0);
        }
        catch (Exception closed) when (closed is SocketException or ObjectDisposedException)
        {
            return default;
        }
    }

    private Pause? FindUnreadPause(long now) =>
        pauses?.Beat(now) is { } pause
        && time.GetElapsedTime(pause.Ended, now) < PauseWatch.LongestCatchUp
        && (_seen.Pause != pause || _seen.HasMore)
            ? pause
            : null;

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
