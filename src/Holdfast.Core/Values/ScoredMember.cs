namespace Holdfast.Values;

/// <summary>A member of a sorted set. Its score is never NaN.</summary>
public readonly record struct ScoredMember(ReadOnlyMemory<byte> Member, double Score)
{
    /// <summary>By score, and members with the same score by their bytes.</summary>
    public static int Compare(ScoredMember one, ScoredMember other) =>
        one.Score == other.Score ? one.Member.Span.SequenceCompareTo(other.Member.Span) : one.Score.CompareTo(other.Score);
}
