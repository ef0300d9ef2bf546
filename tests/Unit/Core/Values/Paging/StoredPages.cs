using Holdfast.Values;
using Holdfast.Values.Paging;
using Xunit;

namespace Holdfast.Tests.Values.Paging;

/// <summary>The stored form of one collection, and the cost of its present transaction.</summary>
internal sealed class StoredPages(PageLimits limits, int treeCount = 1) : IPageSource, IMemoryMeter
{
    private Pager _pager = null!;
    private PageTree[] _trees = [];
    private byte[] _root = [];
    private long _stamp;

    public static PageLimits Tiny { get; } = new(LeafBytes: 64, Children: 4);

    public Dictionary<long, byte[]> Pages { get; } = [];

    public int RoundTrips { get; private set; }

    public int ReadPages { get; private set; }

    public long HeldBytes { get; private set; }

    public long Budget { get; set; } = long.MaxValue;

    public PageTree[] Begin()
    {
        (_pager, RoundTrips, ReadPages, HeldBytes) = (new(this, this, limits), 0, 0, 0);
        return _trees = [.. _pager.Open(_root, treeCount).Select(top => new PageTree(top, _pager))];
    }

    public PagedSortedSet BeginSortedSet()
    {
        PagedSortedSet set = new(_pager = new(this, this, limits), _root);
        _trees = [.. set.Trees];
        return set;
    }

    /// <summary>Returns the written bytes.</summary>
    public async Task<long> CommitAsync()
    {
        (_root, var puts, var deletes) = await _pager.SaveAsync(++_stamp, [.. _trees.Select(tree => tree.Top)]);
        Assert.Distinct(puts.Select(put => put.Address.Number).Concat(deletes));
        Assert.All(deletes, number => Assert.True(Pages.Remove(number)));
        foreach (var (address, bytes) in puts)
        {
            Pages[address.Number] = bytes;
        }

        return _root.Length + puts.Sum(put => put.Bytes.Length);
    }

    /// <summary>Checks that the stored pages are exactly those of the trees and the free numbers, and that each is within the limits.</summary>
    public async Task CheckAsync()
    {
        foreach (var tree in Begin())
        {
            await tree.ReadAsync(new Ranks(0, tree.Count));
            Check(tree.Top);
        }

        var (lastNumber, free, _) = PageFormat.DecodeRoot(_root);
        List<long> numbers = [.. Pages.Keys, .. free.Numbers];
        while (free.More is { } more)
        {
            free = PageFormat.DecodeFree((await ReadAsync([more]))[0]);
            numbers.AddRange(free.Numbers);
        }

        Assert.Equal(Pages.Count, ReadPages);
        Assert.Equal(Enumerable.Range(1, (int)lastNumber).Select(number => (long)number), numbers.Order());
    }

    public ValueTask<ReadOnlyMemory<byte>[]> ReadAsync(IReadOnlyList<PageAddress> addresses)
    {
        (RoundTrips, ReadPages) = (RoundTrips + 1, ReadPages + addresses.Count);
        Assert.All(addresses, address => Assert.Equal(address.Stamp, PageFormat.StampOf(Pages[address.Number])));
        return new([.. addresses.Select(address => new ReadOnlyMemory<byte>(Pages.GetValueOrDefault(address.Number)))]);
    }

    public void Hold(long bytes) => HeldBytes += bytes <= Budget - HeldBytes ? bytes : throw new InsufficientMemoryException();

    private void Check(Page page)
    {
        Assert.False(limits.IsOverfull(page));
        foreach (var child in page.IsLeaf ? [] : page.Children.ToList())
        {
            Assert.True(child.IsLeaf ? child.Count > 0 : !limits.IsUnderfull(child));
            Check(child);
        }
    }
}
