using Holdfast.Pages.Repair;
using Holdfast.Tests.Values.Paging;
using Holdfast.Values;
using Holdfast.Values.Paging;
using Xunit;

namespace Holdfast.Tests.Pages;

/// <summary>What a repair saves of a list whose pages are of different commits.</summary>
public sealed class TreeSurveyTests
{
    private const int Count = 400;

    private readonly StoredPages _stored = new(StoredPages.Tiny);
    private readonly Random _random = new(TestRun.Seed);

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Items_that_were_added_once_keep_their_order_in_any_mix_of_versions()
    {
        List<(Page Top, Dictionary<long, byte[]> Pages)> commits = [];
        for (var first = 0; commits.Count < 6; first += Count)
        {
            await EditAsync(removed: _random.Next(first == 0 ? 0 : Count), Enumerable.Range(first, Count));
            commits.Add((_stored.Begin()[0].Top, new(_stored.Pages)));
        }

        for (var round = 0; round < 2000; round++)
        {
            var two = _random.GetItems(commits.ToArray(), 2);
            var mixed = two.SelectMany(commit => commit.Pages).OrderBy(_ => _random.Next()).DistinctBy(page => page.Key);

            var saved = await SaveAsync(two[0].Top, mixed.ToDictionary());

            Assert.Equal(saved.Distinct().Order(), saved);
        }
    }

    [Fact]
    public async Task An_outdated_root_costs_only_the_leaf_that_has_changed()
    {
        await EditAsync(removed: 0, Enumerable.Range(0, Count));
        var top = _stored.Begin()[0].Top;
        await EditAsync(removed: 1, added: []);

        var saved = await SaveAsync(top, _stored.Pages);

        Assert.InRange(saved.Count, Count - (StoredPages.Tiny.LeafBytes / sizeof(int)), Count - 1);
        Assert.Equal(Enumerable.Range(0, Count).TakeLast(saved.Count), saved);
    }

    private static async Task<List<int>> SaveAsync(Page top, Dictionary<long, byte[]> pages)
    {
        TreeSurvey survey = new(number => new(pages.GetValueOrDefault(number)), intact: []);
        await survey.WalkAsync(top);
        return await survey
            .ReadRowsAsync(followsOtherVersions: true)
            .Select(row => BitConverter.ToInt32(row.Value.Span))
            .ToListAsync();
    }

    /// <summary>Removes on the left and adds on the right, so page numbers move from one end to the other.</summary>
    private async Task EditAsync(int removed, IEnumerable<int> added)
    {
        var list = _stored.Begin()[0];
        await list.RemoveAsync(new Ranks(0, removed));
        foreach (var item in added)
        {
            await list.InsertAsync(list.Count, BitConverter.GetBytes(item));
        }

        await _stored.CommitAsync();
    }
}
