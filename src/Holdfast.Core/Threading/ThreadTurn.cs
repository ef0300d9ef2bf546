namespace Holdfast.Threading;

/// <summary>
/// Many clients share a socket thread, the commit thread and the threads of the pool. One busy client must not block them. Each
/// thread counts its requests and their bytes. From time to time, the connection whose request is next moves to the end of the pool's queue.
/// </summary>
public static class ThreadTurn
{
    private const int Requests = 512;

    /// <summary>So many bytes of values count as one request. A turn therefore ends after about a mebibyte.</summary>
    private const int BytesPerRequest = 2000;

    [ThreadStatic]
    private static long s_served;

    /// <summary>Says that the thread goes on with another client. The requests of earlier clients do not count against that one.</summary>
    public static void Begin() => s_served = 0;

    /// <summary>Counts bytes that the thread has read or sent for a client.</summary>
    public static void NoteBytes(long bytes) => s_served += bytes / BytesPerRequest;

    /// <summary>Counts requests. If this returns true, the caller yields.</summary>
    public static bool IsOver(int requests = 1)
    {
        var isOver = (s_served += requests) >= Requests;
        s_served = isOver ? 0 : s_served;
        return isOver;
    }
}
