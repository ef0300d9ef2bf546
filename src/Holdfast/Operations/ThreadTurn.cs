namespace Holdfast.Operations;

/// <summary>
/// Keeps a client that sends without a pause from holding a thread that others need, such as that of the sockets or of the commits. Each
/// thread counts its requests. From time to time, the connection whose request is next moves to the thread pool.
/// </summary>
internal static class ThreadTurn
{
    private const int Requests = 512;

    [ThreadStatic]
    private static int s_served;

    /// <summary>Counts a request. If this returns true, the caller yields.</summary>
    public static bool IsOver() => ++s_served % Requests == 0;
}
