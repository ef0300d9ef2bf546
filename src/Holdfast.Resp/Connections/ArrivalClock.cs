using System.Net.Sockets;
using Holdfast.Systems;

namespace Holdfast.Resp.Connections;

/// <summary>Tells when the bytes of one connection arrived. Its times are never too early, and never go backwards.</summary>
/// <remarks>
/// Usually that is the time of the receive. After a pause, the bytes may have waited in the kernel, so the clock asks the kernel. A process
/// that has received nothing from any client for a while was frozen, was starting, or has time for that system call.
/// <para>
/// Linux tells only when a TCP connection last got data, so all bytes that have waited get the time of the last one. Unix
/// sockets, macOS and Windows have only the time of the receive.
/// </para>
/// </remarks>
internal sealed class ArrivalClock(Socket? socket, TimeProvider time)
{
    private static readonly long s_millisecond = TimeProvider.System.TimestampFrequency / 1000;
    private static readonly long s_shortestPause = 50 * s_millisecond;

    /// <summary>Within this time after a pause, the process has accepted and read all that waited.</summary>
    private static readonly long s_catchUp = 1000 * s_millisecond;

    private static long s_lastReceive;
    private static long s_processResumed;

    private long _resumed;
    private long _arrived;

    /// <summary>Notes that this connection is read again, after it had no room.</summary>
    public void NoteResumed() => _resumed = time.GetTimestamp();

    /// <summary>Call this right after a receive.</summary>
    public long Read()
    {
        var now = time.GetTimestamp();

        // The kernel's answer fits only the system's clock.
        if (socket is not null && time == TimeProvider.System && MayHaveWaited(now))
        {
            var age = Platform.Current.ReadInputAge(socket);
            now = time.GetTimestamp() - ((long)age.TotalMilliseconds * s_millisecond);
        }

        return _arrived = Math.Max(_arrived, now);
    }

    private bool MayHaveWaited(long now)
    {
        var silence = now - Volatile.Read(ref s_lastReceive);
        if (silence > s_shortestPause)
        {
            Volatile.Write(ref s_processResumed, now);
        }

        if (silence > s_millisecond) // all socket threads share this field, so write it rarely
        {
            Volatile.Write(ref s_lastReceive, now);
        }

        var resumed = Math.Max(_resumed, Volatile.Read(ref s_processResumed));
        return _arrived < resumed && now - resumed < s_catchUp;
    }
}
