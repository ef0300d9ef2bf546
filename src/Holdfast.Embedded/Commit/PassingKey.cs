using Holdfast.Sessions;

namespace Holdfast.Embedded.Commit;

/// <summary>A page may need a lock or the counter of a rate limit. Such a key is small and short-lived, so a shortage of space spares it.</summary>
internal static class PassingKey
{
    private const int MostBytes = 128;
    private const long LongestLifeMs = 10 * TimeSpan.MillisecondsPerMinute;

    public static bool IsWrittenBy(in Change change, long nowMs) =>
        change.Value.Length <= MostBytes && change.EndsAtMs != 0 && change.EndsAtMs <= nowMs + LongestLifeMs;
}
