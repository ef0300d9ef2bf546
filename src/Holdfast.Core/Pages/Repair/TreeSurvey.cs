using Holdfast.Values.Paging;

namespace Holdfast.Pages.Repair;

/// <summary>What is left of one tree: the pages that have the stamps in their parents, and the gaps between them.</summary>
/// <param name="read">Returns any version of a page, or null.</param>
/// <param name="intact">Gets the numbers of the intact pages. The trees of a collection share it.</param>
internal sealed class TreeSurvey(Func<long, ValueTask<byte[]?>> read, HashSet<long> intact)
{
    private static readonly Comparer<Part> s_byLowKey = Comparer<Part>.Create(
        (one, other) => one.LowKey.Span.SequenceCompareTo(other.LowKey.Span)
    );

    /// <summary>The intact leaves and the gaps, from left to right.</summary>
    private readonly List<Part> _parts = [];
    private List<Row> _topRows = [];

    public bool HasGaps => _parts.Exists(part => part.IsGap);

    public async Task WalkAsync(Page top, ReadOnlyMemory<byte> lowKey = default)
    {
        if (top.IsLeaf)
        {
            _topRows = top.Rows;
            return;
        }

        foreach (var (index, child) in top.Children.Index())
        {
            var (number, stamp) = child.Address!.Value;
            var bytes = await read(number);
            var isIntact = bytes is not null && PageFormat.StampOf(bytes) == stamp && intact.Add(number);
            Part part = new(index == 0 ? lowKey : child.LowKey.ToArray(), number, child.Height, child.Lineage, IsGap: !isIntact);
            if (isIntact && !child.IsLeaf)
            {
                await WalkAsync(PageFormat.Decode(bytes), part.LowKey);
            }
            else
            {
                _parts.Add(part);
            }
        }
    }

    /// <summary>True if no intact leaf can tell whether the tree has had this key.</summary>
    public bool IsInGap(ReadOnlyMemory<byte> key)
    {
        var index = _parts.BinarySearch(new() { LowKey = key }, s_byLowKey);
        return _parts.Count > 0 && _parts[index >= 0 ? index : ~index - 1].IsGap;
    }

    /// <summary>Returns the rows of the intact leaves, in order.</summary>
    /// <param name="followsOtherVersions">True to go on below another version of a branch, if it has the same lineage.</param>
    public async IAsyncEnumerable<Row> ReadRowsAsync(bool followsOtherVersions = false)
    {
        foreach (var row in _topRows)
        {
            yield return row;
        }

        foreach (var part in _parts.Where(part => !part.IsGap || (followsOtherVersions && part.Height > 0)))
        {
            if (await TryReadAsync(part) is { } page)
            {
                TreeSurvey below = new(read, intact);
                await below.WalkAsync(page);
                await foreach (var row in below.ReadRowsAsync(followsOtherVersions))
                {
                    yield return row;
                }
            }
        }
    }

    private async Task<Page?> TryReadAsync(Part part) =>
        await read(part.Number) is { } bytes
        && PageFormat.HeightOf(bytes) == part.Height
        && PageFormat.Decode(bytes) is var page
        && page.Lineage == part.Lineage
            ? page
            : null;

    private readonly record struct Part(ReadOnlyMemory<byte> LowKey, long Number, int Height, long? Lineage, bool IsGap);
}
