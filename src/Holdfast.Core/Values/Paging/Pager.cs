using Holdfast.Storage;

namespace Holdfast.Values.Paging;

/// <summary>Loads the pages of one collection for one transaction, counts their memory, and collects the edited pages for the commit.</summary>
public sealed class Pager(IPageSource source, IMemoryMeter meter, PageLimits limits)
{
    /// <summary>A row's place in a list.</summary>
    private const int RowBytes = 32;

    /// <summary>A <see cref="Page"/> without its content.</summary>
    private const int ChildBytes = 128;

    private readonly List<long> _freed = [];
    private FreeNumbers _free = new([], More: null);

    /// <summary>No page has a higher number.</summary>
    public long LastNumber { get; private set; }

    /// <summary>Whether the save has raised <see cref="LastNumber"/>.</summary>
    public bool HasGrown { get; private set; }

    /// <summary>The size of the rows of all trees before any edit.</summary>
    public long OpenedBytes { get; private set; }

    public FreeNumbers FreeNumbers => _free;

    public IPageSource Source => source;

    public IMemoryMeter Meter => meter;

    public PageLimits Limits => limits;

    /// <summary>Returns the top page of each tree.</summary>
    /// <param name="root">Empty for a new collection.</param>
    public List<Page> Open(ReadOnlyMemory<byte> root, int trees)
    {
        if (root.IsEmpty)
        {
            return [.. Enumerable.Range(0, trees).Select(_ => new Page(height: 0) { Rows = [] })];
        }

        (LastNumber, _free, var tops) = PageFormat.DecodeRoot(root);
        OpenedBytes = tops.Sum(top => top.Bytes);
        return tops.Count == trees ? tops : throw new DamagedValueException();
    }

    public void Hold(Row added) => meter.Hold(RowBytes + added.Bytes);

    public async ValueTask LoadAsync(Page page)
    {
        if (!page.IsLoaded)
        {
            meter.Hold(LeafCostOf(page));
            Take(page, (await source.ReadAsync([page.Address!.Value]))[0]);
        }
    }

    /// <summary>Takes one round trip. Parents know the sizes of leaves, so the meter refuses too many before any is read.</summary>
    public async ValueTask LoadAsync(IEnumerable<Page> pages)
    {
        var missing = pages.Where(page => !page.IsLoaded).Distinct().ToList();
        var bytes = missing.Sum(LeafCostOf);
        meter.DemandRoom(bytes);
        meter.Hold(bytes);
        await ReadAsync(missing);
    }

    /// <summary>Returns the rows of each leaf. The tree does not keep them, so the meter does not count them.</summary>
    public async ValueTask<List<List<Row>>> PeekAsync(List<Page> leaves)
    {
        var copies = leaves.ConvertAll(leaf =>
            leaf.IsLoaded
                ? leaf
                : new(height: 0)
                {
                    Address = leaf.Address,
                    Count = leaf.Count,
                    Bytes = leaf.Bytes,
                }
        );
        await ReadAsync(copies.FindAll(copy => !copy.IsLoaded));
        return copies.ConvertAll(copy => copy.Rows);
    }

    /// <summary>Deletes the stored form of a page, but not its children.</summary>
    public void Free(Page page)
    {
        if (page.Address is { } address)
        {
            _freed.Add(address.Number);
            page.Address = null;
        }
    }

    /// <summary>Deletes pages with all that lies below them. No leaf is read for that.</summary>
    public async ValueTask FreeSubtreesAsync(List<Page> level)
    {
        while (level.Count > 0)
        {
            var branches = level.FindAll(page => !page.IsLeaf);
            await LoadAsync(branches);
            level.ForEach(Free);
            level = [.. branches.SelectMany(branch => branch.Children)];
        }
    }

    /// <summary>Ends the use of the trees.</summary>
    /// <param name="stamp">Random, and new for each attempt to commit.</param>
    public async ValueTask<PageWrites> SaveAsync(long stamp, params Page[] tops)
    {
        List<(PageAddress Address, byte[] Bytes)> puts = [];
        _free.Numbers.AddRange(_freed);
        List<Page> edited = [];
        Array.ForEach(tops, top => AddEditedBelow(top, edited));
        foreach (var page in edited)
        {
            Invariant.Check(page.IsLoaded);
            page.Lineage ??= stamp & PageFormat.MaxLineage;
            var bytes = PageFormat.Encode(page, stamp);
            page.Unload(); // the bytes take the place of the content in the budget
            page.Address = new(page.Address?.Number ?? await TakeNumberAsync(), stamp);
            puts.Add((page.Address.Value, bytes));
        }

        // Each edit rewrites the root, so it keeps only a few free numbers.
        for (var spilled = limits.Children / 2; _free.Numbers.Count > 2 * spilled; )
        {
            PageAddress address = new(await TakeNumberAsync(), stamp);
            puts.Add((address, PageFormat.Encode(_free with { Numbers = _free.Numbers[^spilled..] }, stamp)));
            _free.Numbers.RemoveRange(_free.Numbers.Count - spilled, spilled);
            _free = _free with { More = address };
        }

        return new(
            PageFormat.EncodeRoot(LastNumber, _free, tops),
            puts,
            _freed.Count == 0 ? [] : [.. _freed.Except(puts.Select(put => put.Address.Number))]
        );
    }

    private static long LeafCostOf(Page page) => page.IsLeaf ? page.Bytes + ((long)page.Count * RowBytes) : 0;

    /// <summary>Children come before their parents, which store their addresses.</summary>
    private static void AddEditedBelow(Page parent, List<Page> edited)
    {
        for (var index = 0; !parent.IsLeaf && index < parent.Children.Count; index++)
        {
            if (parent.Children.VisitedAt(index) is { IsEdited: true } child)
            {
                AddEditedBelow(child, edited);
                edited.Add(child);
            }
        }
    }

    private async ValueTask<long> TakeNumberAsync()
    {
        if (_free.Numbers is [.., var number])
        {
            _free.Numbers.RemoveAt(_free.Numbers.Count - 1);
            return number;
        }

        if (_free.More is not { } more)
        {
            HasGrown = true;
            return ++LastNumber;
        }

        _free = PageFormat.DecodeFree((await source.ReadAsync([more]))[0]);
        return more.Number;
    }

    private async ValueTask ReadAsync(List<Page> pages)
    {
        var stored = pages.Count == 0 ? [] : await source.ReadAsync(pages.ConvertAll(page => page.Address!.Value));
        foreach (var (index, page) in pages.Index())
        {
            Take(page, stored[index]);
        }
    }

    private void Take(Page page, ReadOnlyMemory<byte> stored)
    {
        PageFormat.Decode(stored, page);
        meter.Hold(page.IsLeaf ? 0 : stored.Length + ((long)page.Children.Count * ChildBytes));
    }
}
