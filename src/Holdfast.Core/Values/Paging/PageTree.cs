using System.Runtime.InteropServices;

namespace Holdfast.Values.Paging;

/// <summary>
/// A B+-tree that finds rows by key and by rank, and loads only the pages that it needs. Items are encrypted, so no engine could sort them.
/// </summary>
/// <remarks>
/// One transaction uses it, one call at a time. After an exception it is unusable. This file has the reads. Each branch counts
/// the rows and bytes below each child. The counts give ranks, and the size of a read before its first leaf.
/// </remarks>
public sealed class PageTree(Page top, Pager pager)
{
    /// <summary>A walk reads up to so many full leaves at once.</summary>
    private const int MaxLeavesAhead = 128;

    /// <summary>After so many single loads, a small tree loads siblings together. A script that visits all items would otherwise run out of time.</summary>
    private const int MaxSingleLoads = 256;

    private const int SmallTreeBytes = 12 * 1024 * 1024;

    private int _singleLoads;

    public Page Top { get; private set; } = top;

    public int Count => Top.Count;

    /// <summary>Returns the row with a key, or null.</summary>
    public async ValueTask<Row?> FindAsync(ReadOnlyMemory<byte> key)
    {
        var leaf = (await DescendAsync(key))[^1];
        return leaf.RowOf(key) is >= 0 and var index ? leaf.Rows[index] : null;
    }

    public ValueTask<int> CountBelowAsync(ReadOnlyMemory<byte> key) =>
        CountWhileAsync(other => other.Span.SequenceCompareTo(key.Span) < 0);

    /// <summary>The number of rows from the left for whose keys something holds.</summary>
    /// <param name="holds">It also gets the low keys of pages, which may be cut short. It must fail for all keys above one that fails.</param>
    public async ValueTask<int> CountWhileAsync(Func<ReadOnlyMemory<byte>, bool> holds)
    {
        var (page, before) = (Top, 0);
        while (!page.IsLeaf)
        {
            var index = FindFirstFailing(page) - 1;
            for (var left = 0; left < index; left++)
            {
                before += page.Children.RowCountAt(left);
            }

            await pager.LoadAsync(page = page.Children[index]);
        }

        return before + FindFirstFailing(page);

        int FindFirstFailing(Page within) => within.FindFirstFailing(holds, static (key, holds) => holds(key));
    }

    /// <summary>Loads the pages of many keys, with one round trip for each level.</summary>
    public ValueTask PrefetchAsync(IReadOnlyList<ReadOnlyMemory<byte>> keys) => keys.Count > 1 ? LoadLevelsAsync(keys) : default;

    /// <summary>Returns the rows of each range in turn, with one round trip for each level.</summary>
    public async ValueTask<List<Row>> ReadAsync(params IEnumerable<Ranks> ranges)
    {
        List<(Page Page, Ranks Ranks)> level = [.. ranges.Select(ranks => (Top, ranks))];
        for (var height = Top.Height; height > 0; height--)
        {
            List<(Page Page, Ranks Ranks)> below = [];
            level.ForEach(part => below.AddRange(part.Page.ChildrenIn(part.Ranks)));
            level = below;
            await pager.LoadAsync(level.ConvertAll(part => part.Page));
        }

        List<Row> rows = new(level.Sum(part => part.Ranks.Count));
        level.ForEach(part => rows.AddRange(CollectionsMarshal.AsSpan(part.Page.Rows).Slice(part.Ranks.Start, part.Ranks.Count)));
        return rows;
    }

    /// <summary>Returns all rows from one side on, and keeps no leaf in memory. Do not edit the tree meanwhile.</summary>
    /// <remarks>A search often ends near its start, so the walk reads ahead only as much as it has read already.</remarks>
    public async IAsyncEnumerable<Row> WalkAsync(Side from)
    {
        for (var (passed, passedBytes) = (0, 0L); passed < Count; )
        {
            List<Page> leaves = [];
            var endBytes = passedBytes + Math.Clamp(passedBytes, 1, (long)MaxLeavesAhead * pager.Limits.LeafBytes);
            while (passed < Count && passedBytes < endBytes)
            {
                var (path, _) = await DescendAsync(from == Side.Left ? passed : Count - 1 - passed);
                leaves.Add(path[^1]);
                (passed, passedBytes) = (passed + path[^1].Count, passedBytes + path[^1].Bytes);
            }

            foreach (
                var row in (await pager.PeekAsync(leaves)).SelectMany(rows => from == Side.Left ? rows : Enumerable.Reverse(rows))
            )
            {
                yield return row;
            }
        }
    }

    private async ValueTask LoadLevelsAsync(IReadOnlyList<ReadOnlyMemory<byte>> keys)
    {
        var pages = new Page[keys.Count];
        Array.Fill(pages, Top);
        for (var height = Top.Height; height > 0; height--)
        {
            for (var index = 0; index < pages.Length; index++)
            {
                pages[index] = pages[index].Children[pages[index].ChildOf(keys[index])];
            }

            await pager.LoadAsync(pages);
        }
    }

    /// <summary>Returns the loaded pages from the top to the leaf of a key.</summary>
    private async ValueTask<List<Page>> DescendAsync(ReadOnlyMemory<byte> key)
    {
        List<Page> path = [Top];
        while (path[^1] is { IsLeaf: false } branch)
        {
            path.Add(branch.Children[branch.ChildOf(key)]);
            if (!path[^1].IsLoaded && ++_singleLoads > MaxSingleLoads && Top.Bytes <= SmallTreeBytes)
            {
                await pager.LoadAsync(branch.Children);
            }

            await pager.LoadAsync(path[^1]);
        }

        return path;
    }

    /// <summary>Returns the pages from the top to the leaf of a rank, and the index there. That leaf may not be loaded.</summary>
    /// <param name="rank">Up to <see cref="Count"/>, which leads behind the last row.</param>
    private async ValueTask<(List<Page> Path, int Index)> DescendAsync(int rank)
    {
        List<Page> path = [Top];
        while (path[^1] is { IsLeaf: false } branch)
        {
            await pager.LoadAsync(branch);
            var index = 0;
            for (; index < branch.Children.Count - 1 && rank >= branch.Children.RowCountAt(index); index++)
            {
                rank -= branch.Children.RowCountAt(index);
            }

            path.Add(branch.Children[index]);
        }

        return (path, rank);
    }

    // The edits, with their splits and merges. Each edit leaves the tree balanced.

    /// <summary>Rises with each edit.</summary>
    public long Edits { get; private set; }

    /// <summary>Adds a row, or replaces the row with its key. Returns the replaced row.</summary>
    public async ValueTask<Row?> PutAsync(Row row)
    {
        pager.Hold(row);
        var path = await DescendAsync(row.Key);
        var (rows, index) = (path[^1].Rows, path[^1].RowOf(row.Key));
        Row? replaced = null;
        if (index >= 0)
        {
            (replaced, rows[index]) = (rows[index], row);
        }
        else
        {
            rows.Insert(~index, row);
        }

        await BalanceAsync(path, replaced is null ? 1 : 0, row.Bytes - (replaced?.Bytes ?? 0));
        return replaced;
    }

    /// <summary>For a tree without keys.</summary>
    public async ValueTask InsertAsync(int rank, ReadOnlyMemory<byte> value)
    {
        Row row = new(Key: default, value);
        pager.Hold(row);
        var (path, index) = await DescendAsync(rank);
        await pager.LoadAsync(path[^1]);
        path[^1].Rows.Insert(index, row);
        await BalanceAsync(path, addedRows: 1, row.Bytes);
    }

    /// <summary>Returns the removed rows.</summary>
    public async ValueTask<List<Row>> RemoveAsync(IReadOnlyList<ReadOnlyMemory<byte>> keys)
    {
        await PrefetchAsync(keys);
        List<Row> removed = [];
        foreach (var key in keys)
        {
            var path = await DescendAsync(key);
            if (path[^1].RowOf(key) is >= 0 and var index)
            {
                removed.Add(path[^1].Rows[index]);
                path[^1].Rows.RemoveAt(index);
                await BalanceAsync(path, addedRows: -1, -removed[^1].Bytes);
            }
        }

        return removed;
    }

    /// <summary>Of the leaves in the range, only the first and the last are read.</summary>
    public async ValueTask RemoveAsync(Ranks ranks)
    {
        if (ranks.Count == 0)
        {
            return;
        }

        var (path, index) = await DescendAsync(ranks.Start);
        if (index + ranks.Count < path[^1].Count) // within one leaf, as for a pop
        {
            await pager.LoadAsync(path[^1]);
            var bytes = path[^1].Rows.Slice(index, ranks.Count).Sum(row => row.Bytes);
            path[^1].Rows.RemoveRange(index, ranks.Count);
            await BalanceAsync(path, -ranks.Count, -bytes);
            return;
        }

        Edits++;
        await RemoveAsync(Top, ranks);
        await BalanceTopAsync();
    }

    private async ValueTask RemoveAsync(Page page, Ranks ranks)
    {
        await pager.LoadAsync(page);
        if (page.IsLeaf)
        {
            page.Rows.RemoveRange(ranks.Start, ranks.Count);
        }
        else
        {
            var isWhole = page.ChildrenIn(ranks).ToLookup(part => part.Ranks.Count == part.Page.Count);
            List<Page> dropped = [.. isWhole[true].Select(part => part.Page)];
            page.Children.Edit().RemoveAll(dropped.Contains);
            await pager.FreeSubtreesAsync(dropped);
            foreach (var (child, within) in isWhole[false])
            {
                await RemoveAsync(child, within);
            }
        }

        await BalanceAsync(page);
    }

    private async ValueTask BalanceAsync(List<Page> path, int addedRows, long addedBytes)
    {
        Edits++;
        foreach (var page in path)
        {
            (page.IsEdited, page.Count, page.Bytes) = (true, page.Count + addedRows, page.Bytes + addedBytes);
        }

        if (!pager.Limits.IsOverfull(path[^1]) && !pager.Limits.IsUnderfull(path[^1]))
        {
            return;
        }

        if (path is [.., var parent, { Count: 0 } empty])
        {
            parent.Children.Edit().Remove(empty);
            pager.Free(empty);
        }

        for (var depth = path.Count - 1; depth >= 0; depth--)
        {
            await BalanceAsync(path[depth]);
        }

        await BalanceTopAsync();
    }

    /// <summary>Notes the edit of a page, and brings its edited children within the limits.</summary>
    private async ValueTask BalanceAsync(Page page)
    {
        page.IsEdited = true;
        page.Recount();
        var children = page.IsLeaf ? [] : page.Children.Edit();
        for (var index = 0; index < children.Count; )
        {
            if (children[index].IsEdited && pager.Limits.IsOverfull(children[index]))
            {
                children.Insert(index + 1, children[index].Split());
            }
            else if (children[index].IsEdited && FindMerge(children, index) is { } left)
            {
                await pager.LoadAsync(children.GetRange(left, 2));
                children[left].Absorb(children[left + 1]);
                pager.Free(children[left + 1]);
                children.RemoveAt(left + 1);
                await BalanceAsync(children[left]); // an only child has got neighbours
                index = left;
            }
            else
            {
                index++;
            }
        }
    }

    /// <summary>Returns the index of the left page of the pair in which a child should merge, or null.</summary>
    private int? FindMerge(List<Page> children, int index) =>
        !pager.Limits.IsUnderfull(children[index]) ? null
        : index > 0 && pager.Limits.MayMerge(children[index - 1], children[index]) ? index - 1
        : index + 1 < children.Count && pager.Limits.MayMerge(children[index], children[index + 1]) ? index
        : null;

    /// <summary>Adds or removes levels.</summary>
    private async ValueTask BalanceTopAsync()
    {
        while (Top is { IsLeaf: false, Children.Count: <= 1 })
        {
            Top = Top.Children is [var only] ? only : new(height: 0) { Rows = [] };
            await pager.LoadAsync(Top);
            pager.Free(Top);
        }

        while (pager.Limits.IsOverfull(Top))
        {
            Top.IsEdited = true;
            Top = new(Top.Height + 1) { Children = new([Top]) };
            await BalanceAsync(Top);
        }
    }
}
