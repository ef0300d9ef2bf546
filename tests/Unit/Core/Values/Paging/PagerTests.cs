using System.Text;
using Holdfast.Values;
using Holdfast.Values.Paging;
using Xunit;

namespace Holdfast.Tests.Values.Paging;

/// <summary>What a tree reads, holds and writes, with pages of the real size.</summary>
public sealed class PagerTests
{
    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task An_edit_among_a_million_items_writes_at_most_four_times_as_much_as_among_a_thousand()
    {
        var (few, many) = (await MeasureAsync(1_000), await MeasureAsync(1_000_000));

        TestContext.Current.TestOutputHelper!.WriteLine($"bytes for each edit: {few} and {many}");
        Assert.InRange(many, 1, 4 * few);

        static async Task<long> MeasureAsync(int count)
        {
            var (stored, bytes) = (await FillAsync(count), 0L);
            foreach (var row in RowsOf(count, 100))
            {
                await new NameTree(stored.Begin()[0]).PutAsync([row]);
                bytes += await stored.CommitAsync();
            }

            return bytes / 100;
        }
    }

    [Fact]
    public async Task Many_names_take_one_round_trip_for_each_level()
    {
        var stored = await FillAsync();
        var tree = stored.Begin()[0];

        Assert.Equal(500, (await new NameTree(tree).FindAsync(RowsOf(0, 500).Select(row => row.Key))).Count);
        Assert.Equal((2, 2), (tree.Top.Height, stored.RoundTrips));
    }

    [Fact]
    public async Task A_read_beyond_the_budget_fails_before_the_first_leaf_but_a_walk_and_a_trim_fit()
    {
        var stored = await FillAsync();
        stored.Budget = stored.Pages.Values.Sum(page => page.Length) / 4;

        var tree = stored.Begin()[0];
        await Assert.ThrowsAsync<InsufficientMemoryException>(() => tree.ReadAsync(new Ranks(0, tree.Count)).AsTask());
        Assert.Equal(tree.Top.Children.Count, stored.ReadPages);
        Assert.Equal(tree.Count, await stored.Begin()[0].WalkAsync(Side.Left).CountAsync(TestContext.Current.CancellationToken));

        await stored.Begin()[0].RemoveAsync(new Ranks(1, tree.Count - 2));
        await stored.CommitAsync();
        Assert.True(stored.Begin()[0].Top.IsLeaf);
        await stored.CheckAsync();
    }

    [Fact]
    public async Task A_collection_that_empties_and_fills_again_gets_its_old_numbers()
    {
        var stored = await FillAsync();
        var numbers = stored.Pages.Keys.Order().ToList();

        await stored.Begin()[0].RemoveAsync(new Ranks(0, 10_000));
        await stored.CommitAsync();
        await new NameTree(stored.Begin()[0]).PutAsync(RowsOf(0, 10_000));
        await stored.CommitAsync();

        Assert.Equal(numbers, stored.Pages.Keys.Order());
    }

    [Fact]
    public async Task A_page_that_is_cut_short_is_damage()
    {
        var stored = await FillAsync();

        stored.Pages[1] = stored.Pages[1][..^1];

        await Assert.ThrowsAsync<DamagedValueException>(stored.CheckAsync);
    }

    private static IEnumerable<Row> RowsOf(int first, int count) =>
        Enumerable.Range(first, count).Select(number => new Row(Encoding.ASCII.GetBytes($"{number:x32}"), default));

    private static async Task<StoredPages> FillAsync(int count = 10_000)
    {
        StoredPages stored = new(PageLimits.Default);
        await new NameTree(stored.Begin()[0]).PutAsync(RowsOf(0, count));
        await stored.CommitAsync();
        return stored;
    }
}
