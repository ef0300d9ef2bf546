namespace Holdfast.Threading;

/// <summary>
/// Many clients share a socket thread and the commit thread. One busy client must not block them. Each
/// thread counts its requests. From time to time, the connection whose request is next moves to the thread pool.
/// </summary>
internal static class ThreadTurn
{
    private const int Requests = 512;

    [ThreadStatic]
    private static int s_served;

    /// <summary>Says that the thread goes on with another client. The requests of earlier clients do not count against that one.</summary>
    public static void Begin() => s_served = 0;

    /// <summary>Counts a request. If this returns true, the caller yields.</summary>
    public static bool IsOver() => ++s_served % Requests == 0;
}
