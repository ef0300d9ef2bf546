namespace Holdfast.Values.Paging;

/// <summary>What one atomic commit stores of an edited collection, on the condition that its root is unchanged.</summary>
/// <param name="Deletes">The numbers of the pages that no longer belong to the collection.</param>
public sealed record PageWrites(byte[] Root, List<(PageAddress Address, byte[] Bytes)> Puts, IReadOnlyList<long> Deletes);
