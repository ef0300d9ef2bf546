namespace Holdfast.Move.Old;

/// <summary>A read only describes a collection that exceeds both numbers. It estimates the bytes from a sample.</summary>
internal sealed record WholeLimit(long Items, long Bytes = 0)
{
    public static WholeLimit None { get; } = new(long.MaxValue);
}
