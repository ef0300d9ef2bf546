using System.Text;

namespace Holdfast.Engines.Cassandra.Atomic;

/// <summary>A pattern as the cluster has it.</summary>
/// <param name="IsLeaving">True once its removal has begun.</param>
/// <param name="SinceMs">When it was added or began to leave. A longer or shorter notice moves this time.</param>
internal sealed record PatternState(string Pattern, bool IsLeaving, long SinceMs)
{
    /// <summary>Each instance has read a change within this time, or knows that it has not.</summary>
    public const long NoticeMs = 15_000;

    /// <summary>The notice has room for a write that began by the old patterns, and takes this long.</summary>
    private const long UsualDeadlineMs = 2_800;

    public byte[] Utf8 { get; } = Encoding.UTF8.GetBytes(Pattern);

    /// <summary>How long a change must wait, so that the writes by the old patterns have ended.</summary>
    public static long NoticeMsFor(TimeSpan deadline) =>
        NoticeMs + Math.Max(0, (long)deadline.TotalMilliseconds - UsualDeadlineMs);

    /// <summary>A change that all instances count as known from a given time on.</summary>
    public static PatternState KnownAt(long timeMs, string pattern, bool isLeaving) => new(pattern, isLeaving, timeMs - NoticeMs);

    public bool IsKnownToAllAt(long nowMs) => nowMs >= SinceMs + NoticeMs;

    public Placement PlacementAt(long nowMs) => !IsLeaving && IsKnownToAllAt(nowMs) ? Placement.Atomic : Placement.Shared;
}
