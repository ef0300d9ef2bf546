namespace Holdfast.Values.Paging;

/// <summary>When pages split and merge. The limits are no part of the format.</summary>
/// <param name="LeafBytes">A larger row gets a leaf of its own.</param>
/// <param name="Children">The most children of a branch, at least 4. Each edit rewrites a branch on each level, so branches are small.</param>
public sealed record PageLimits(int LeafBytes, int Children)
{
    /// <summary>PostgreSQL keeps a row of up to about 2 KiB in its table. A larger one costs it further rows and an index.</summary>
    public static PageLimits Default { get; } = Of(leafBytes: 2048);

    /// <summary>With the tiny pages of tests, tiny collections have pages too.</summary>
    private int SmallBytes => LeafBytes > 1024 ? 4096 : LeafBytes;

    public static PageLimits Of(int leafBytes) => new(leafBytes, Math.Clamp(leafBytes / 32, 4, 64));

    /// <summary>A session with a few large fields is read whole by each request, so it stays one entry for longer.</summary>
    public bool IsLarge(int count, long bytes) => bytes > SmallBytes * (count > SmallBytes / 32 ? 4L : 32L);

    /// <summary>Far below <see cref="IsLarge"/>, so that a collection does not change its form with each edit.</summary>
    public bool IsSmall(long bytes) => bytes < SmallBytes;

    public bool IsOverfull(Page page) => page.IsLeaf ? page.Bytes > LeafBytes && page.Count > 1 : page.Children.Count > Children;

    /// <summary>Far below one half, so that one item that comes and goes does not split and merge a page each time.</summary>
    public bool IsUnderfull(Page page) => page.IsLeaf ? 4 * page.Bytes < LeafBytes : page.Children.Count <= Children / 4;

    /// <summary>Leaves merge only if they fit, so a huge row is never rewritten for its neighbour. Branches split again.</summary>
    public bool MayMerge(Page one, Page other) => !one.IsLeaf || one.Bytes + other.Bytes <= LeafBytes;
}
