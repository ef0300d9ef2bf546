namespace Holdfast.Values.Paging;

/// <content>The edits, with their splits and merges. Each edit leaves the tree balanced.</content>
public sealed partial class PageTree
{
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
