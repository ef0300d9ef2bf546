using System.Text;

namespace Holdfast.Cassandra.Atomic;

/// <summary>A pattern as the cluster has it.</summary>
/// <param name="IsLeaving">True once its removal has begun.</param>
/// <param name="SinceMs">When it was added, or began to leave.</param>
internal sealed record PatternState(string Pattern, bool IsLeaving, long SinceMs)
{
    /// <summary>Each instance has read a change within this time, or knows that it has not.</summary>
    public const long NoticeMs = 15_000;

    public byte[] Utf8 { get; } = Encoding.UTF8.GetBytes(Pattern);

    public bool IsKnownToAllAt(long nowMs) => nowMs >= SinceMs + NoticeMs;

    public Placement PlacementAt(long nowMs) => !IsLeaving && IsKnownToAllAt(nowMs) ? Placement.Atomic : Placement.Shared;
}
