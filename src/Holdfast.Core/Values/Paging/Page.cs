namespace Holdfast.Values.Paging;

/// <summary>A node of a <see cref="PageTree"/>: a leaf with rows, or a branch with children. Its parent knows all but that content.</summary>
/// <param name="height">0 for a leaf.</param>
public sealed class Page(int height)
{
    private List<Row>? _rows;
    private ChildList? _children;

    public int Height => height;

    public bool IsLeaf => height == 0;

    /// <summary>Null for a new page, and for the top of a tree, which lies in the root.</summary>
    public PageAddress? Address { get; set; }

    /// <summary>A random number that the versions of a branch share until it splits or merges. Null if the next save must draw it.</summary>
    /// <remarks>A list has no keys, and page numbers are reused. So only this tells a repair that two versions cover the same part.</remarks>
    public long? Lineage { get; set; }

    /// <summary>No key below this page is lower, and all keys of its left neighbour are. A first child has no such bound.</summary>
    public ReadOnlyMemory<byte> LowKey { get; set; }

    /// <summary>The number of rows below this page.</summary>
    public int Count { get; set; }

    /// <summary>The size of those rows.</summary>
    public long Bytes { get; set; }

    /// <summary>The parent of an edited page is edited too.</summary>
    public bool IsEdited { get; set; }

    public bool IsLoaded => _rows is not null || _children is not null;

    public List<Row> Rows
    {
        get => _rows ?? throw new InvalidOperationException("The page is no loaded leaf.");
        set => _rows = value;
    }

    public ChildList Children
    {
        get => _children ?? throw new InvalidOperationException("The page is no loaded branch.");
        set => _children = value;
    }

    /// <summary>The index of the child that has, or would get, a key.</summary>
    public int ChildOf(ReadOnlyMemory<byte> key) =>
        FindFirstFailing(key, static (other, key) => other.Span.SequenceCompareTo(key.Span) <= 0) - 1;

    /// <summary>The index of the row with a key, or the complement of the index that the row would get.</summary>
    public int RowOf(ReadOnlyMemory<byte> key)
    {
        var index = FindFirstFailing(key, static (other, key) => other.Span.SequenceCompareTo(key.Span) < 0);
        return index < Rows.Count && Rows[index].Key.Span.SequenceEqual(key.Span) ? index : ~index;
    }

    /// <summary>The index of the first row or child whose key fails a test, or else their number. The first child always passes.</summary>
    public int FindFirstFailing<T>(T argument, Func<ReadOnlyMemory<byte>, T, bool> holds)
    {
        var (low, high) = IsLeaf ? (0, Rows.Count) : (1, Children.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            var key = IsLeaf ? Rows[middle].Key : Children.LowKeyAt(middle);
            (low, high) = holds(key, argument) ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    /// <summary>The children that have some of these ranks, each with the ranks within that child.</summary>
    public IEnumerable<(Page Page, Ranks Ranks)> ChildrenIn(Ranks ranks)
    {
        var start = ranks.Start;
        for (var index = 0; index < Children.Count && start + ranks.Count > 0; index++)
        {
            var rows = Children.RowCountAt(index);
            var (first, end) = (Math.Max(start, 0), Math.Min(start + ranks.Count, rows));
            start -= rows;
            if (first < end)
            {
                yield return (Children[index], new(first, end - first));
            }
        }
    }

    public void Unload() => (_rows, _children) = (null, null);

    /// <summary>Sums up the content.</summary>
    public void Recount() =>
        (Count, Bytes) = IsLeaf
            ? (Rows.Count, Rows.Sum(row => row.Bytes))
            : (Children.Sum(child => child.Count), Children.Sum(child => child.Bytes));

    /// <summary>Moves the right half into a new page.</summary>
    public Page Split()
    {
        Page right = new(height) { IsEdited = true };
        if (IsLeaf)
        {
            right.Rows = CutOff(Rows, MiddleRow());

            // The shortest start of the key that still separates both leaves.
            var key = right.Rows[0].Key;
            right.LowKey = key[..Math.Min(key.Length, key.Span.CommonPrefixLength(Rows[^1].Key.Span) + 1)];
        }
        else
        {
            right.Children = new(CutOff(Children.Edit(), Children.Count / 2));
            right.LowKey = right.Children[0].LowKey;
        }

        Lineage = null;
        right.Recount();
        Recount();
        return right;
    }

    /// <summary>Takes the content of the right neighbour.</summary>
    public void Absorb(Page right)
    {
        if (IsLeaf)
        {
            Rows.AddRange(right.Rows);
        }
        else
        {
            right.Children[0].LowKey = right.LowKey;
            Children.Edit().AddRange(right.Children);
        }

        (IsEdited, Lineage) = (true, null);
        Recount();
    }

    private static List<T> CutOff<T>(List<T> list, int index)
    {
        var rest = list[index..];
        list.RemoveRange(index, rest.Count);
        return rest;
    }

    private int MiddleRow()
    {
        var index = 1;
        for (var before = Rows[0].Bytes; index < Rows.Count - 1 && before + Rows[index].Bytes <= Bytes / 2; index++)
        {
            before += Rows[index].Bytes;
        }

        return index;
    }
}
