using Holdfast.Values.Paging;

namespace Holdfast.Pages.Repair;

/// <summary>Finds the lost pages of a collection, and copies all that the other pages have.</summary>
/// <remarks>
/// An intact leaf decides about all keys in its range. A stray leaf is one of another version, or one whose parent is lost. It only fills
/// the gaps, so it brings back no item that an intact leaf knows as removed.
/// </remarks>
/// <param name="read">Returns any version of a page, or null.</param>
/// <param name="lastNumber">No stored page has a higher number. An outdated root may not know them all.</param>
internal sealed class CollectionSalvage(PagedCollection collection, Func<long, ValueTask<byte[]?>> read, long lastNumber)
{
    private const int ByName = 0;
    private const int ByScore = 1;

    private readonly HashSet<long> _intact = [];
    private readonly List<TreeSurvey> _trees = [];

    private bool HasScores => collection is PagedSortedSet;

    /// <summary>Reads all pages. Returns true if the collection is whole.</summary>
    public async Task<bool> SurveyAsync()
    {
        foreach (var tree in collection.Trees)
        {
            _trees.Add(new(read, _intact));
            await _trees[^1].WalkAsync(tree.Top);
        }

        var free = collection.Pager.FreeNumbers;
        while (free.More is { } more && await read(more.Number) is { } page && PageFormat.StampOf(page) == more.Stamp)
        {
            free = PageFormat.DecodeFree(page);
        }

        return free.More is null && lastNumber <= collection.Pager.LastNumber && !_trees.Exists(tree => tree.HasGaps);
    }

    /// <summary>Follows <see cref="SurveyAsync"/>. Returns the number of copied items.</summary>
    public async Task<int> CopyToAsync(CollectionBuilder target)
    {
        await (collection is PagedList ? CopyListAsync(target) : CopyNamesAsync(target));
        return (await target.TreeAsync(0)).Count;
    }

    /// <summary>Skips stray leaves. In a list, a stray leaf has no known position, and may repeat items.</summary>
    private async Task CopyListAsync(CollectionBuilder target)
    {
        await foreach (var (rank, row) in _trees[0].ReadRowsAsync(followsOtherVersions: true).Index())
        {
            await (await target.TreeAsync(0)).InsertAsync(rank, row.Value);
        }
    }

    /// <summary>Each tree of a sorted set fills the gaps of the other. Of several rows with one name, the first counts.</summary>
    private async Task CopyNamesAsync(CollectionBuilder target)
    {
        SortedRows scores = new(PutScoreAsync);
        SortedRows names = new(AddNameAsync);
        await foreach (var row in _trees[ByName].ReadRowsAsync())
        {
            await AddNameAsync(row);
        }

        await foreach (var row in HasScores ? _trees[ByScore].ReadRowsAsync() : AsyncEnumerable.Empty<Row>())
        {
            await PutScoreAsync(row);
            await FillGapAsync(PagedSortedSet.ToNameRow(row));
        }

        await foreach (var row in ReadStraysAsync().Where(row => !HasScores || IsInGapOfScores(row)))
        {
            await FillGapAsync(row);
        }

        await names.FlushAsync();
        await scores.FlushAsync();

        Task FillGapAsync(Row row) => _trees[ByName].IsInGap(row.Key) ? names.AddAsync(row) : Task.CompletedTask;

        async Task PutScoreAsync(Row row) => await (await target.TreeAsync(ByScore)).PutAsync(row);

        async Task AddNameAsync(Row row)
        {
            var tree = await target.TreeAsync(ByName);
            if (await tree.FindAsync(row.Key) is null)
            {
                await tree.PutAsync(row);
                await (HasScores && IsInGapOfScores(row) ? scores.AddAsync(PagedSortedSet.ToScoreRow(row)) : Task.CompletedTask);
            }
        }
    }

    private bool IsInGapOfScores(Row row) => _trees[ByScore].IsInGap(PagedSortedSet.ToScoreRow(row).Key);

    /// <summary>Returns the items of the stray leaves as rows of the first tree. In a sorted set, only those rows have values.</summary>
    private async IAsyncEnumerable<Row> ReadStraysAsync()
    {
        for (var number = 1L; number <= lastNumber; number++)
        {
            if (!_intact.Contains(number) && await read(number) is { } page && PageFormat.HeightOf(page) == 0)
            {
                foreach (var row in PageFormat.Decode(page).Rows)
                {
                    yield return HasScores && row.Value.IsEmpty ? PagedSortedSet.ToNameRow(row) : row;
                }
            }
        }
    }
}
