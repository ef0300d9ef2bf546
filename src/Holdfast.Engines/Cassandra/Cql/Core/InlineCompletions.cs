namespace Holdfast.Engines.Cassandra.Cql.Core;

/// <summary>
/// Lets the first callers of each receive continue on the thread that received their response, because waking another thread
/// costs more than most callers do. The thread pool runs the others, so that no response waits for long.
/// </summary>
internal static class InlineCompletions
{
    private const int PerReceive = 16;

    [ThreadStatic]
    private static int t_left;

    /// <summary>A receive begins on this thread.</summary>
    public static void Begin() => t_left = PerReceive;

    /// <summary>The receive has ended.</summary>
    public static void End() => t_left = 0;

    /// <summary>True when one more caller may continue on this thread.</summary>
    public static bool TryTake() => t_left > 0 && t_left-- > 0;
}
