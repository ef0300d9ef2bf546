namespace Holdfast.Storage;

/// <summary>Counts the entries that each thread has read from table files. A socket thread with many such reads asks for help.</summary>
public static class FileReads
{
    [ThreadStatic]
    private static long s_count;

    public static long OfThisThread => s_count;

    public static void Note() => s_count++;
}
