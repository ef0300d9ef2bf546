namespace Holdfast.Sessions;

/// <summary>Tells a socket thread that its requests are slow, because the store reads their entries from files on this thread.</summary>
internal static class FileReads
{
    [ThreadStatic]
    private static long s_count;

    /// <summary>The number of such entries so far.</summary>
    public static long OfThisThread => s_count;

    public static void Note() => s_count++;
}
