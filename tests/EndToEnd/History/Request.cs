namespace Holdfast.Acceptance.History;

/// <summary>A request in a history. Its times come from one counter, so they have the order of real time.</summary>
/// <param name="Ended"><see cref="Never"/> if its reply was lost.</param>
internal readonly record struct Request(long Began, long Ended, long Value)
{
    public const long Never = long.MaxValue;

    private static long s_clock;

    public static long Now() => Interlocked.Increment(ref s_clock);
}
