using Holdfast.Pages;
using Holdfast.Values.Paging;
using Xunit;

namespace Holdfast.Tests.Pages;

public sealed class PageCacheTests
{
    private const int MoreThanFit = 50_000;

    private static readonly PageAddress s_first = new(Number: 1, Stamp: 7);
    private static readonly byte[] s_leaf = PageFormat.Encode(new Page(height: 0) { Rows = [] }, stamp: 7);
    private static readonly byte[] s_branch = PageFormat.Encode(new Page(height: 1) { Children = new([]) }, stamp: 7);

    private readonly PageCache _cache = new();

    [Fact]
    public void Only_the_last_version_of_a_page_is_found()
    {
        _cache.Add(1, s_first, s_leaf);
        _cache.Add(1, s_first with { Stamp = 8 }, s_leaf);

        Assert.Null(_cache.Find(1, s_first));
        Assert.Equal(s_leaf, _cache.Find(1, s_first with { Stamp = 8 }));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Many_leaves_displace_a_leaf_but_no_branch(bool isBranch)
    {
        _cache.Add(1, s_first, isBranch ? s_branch : s_leaf);

        for (var number = 1; number < MoreThanFit; number++)
        {
            _cache.Add(2, s_first with { Number = number }, s_leaf);
        }

        Assert.Equal(isBranch, _cache.Find(1, s_first) is not null);
    }
}
