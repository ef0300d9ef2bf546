namespace Holdfast.Values;

/// <summary>A place in a sorted set where a range starts or ends.</summary>
/// <param name="Text">As the client has written it.</param>
/// <param name="IsBefore">Whether a member lies to the left of the place.</param>
public readonly record struct RangeEnd(ReadOnlyMemory<byte> Text, Func<ScoredMember, bool> IsBefore);
