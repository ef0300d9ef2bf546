using System.Text;
using Holdfast.Values;
using Holdfast.Values.Paging;
using Xunit;

namespace Holdfast.Tests.Values.Paging;

/// <summary>Random edits go to a tree with tiny pages and to a plain collection. Both must agree.</summary>
public sealed class PageTreeTests
{
    public static TheoryData<int> Seeds => [.. Enumerable.Range(TestRun.Seed, 4)];

    [Theory]
    [MemberData(nameof(Seeds))]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task With_keys_it_is_a_sorted_list(int seed)
    {
        Random random = new(seed);
        SortedList<string, string> model = new(StringComparer.Ordinal);
        await RunAsync(
            random,
            treeCount: 1,
            stored => stored.Begin(),
            async trees =>
            {
                var (tree, key, value) = (trees[0], DrawText(random), DrawText(random));
                var (rank, row) = (await tree.CountBelowAsync(Bytes(key)), await tree.FindAsync(Bytes(key)));
                Assert.Equal(model.Keys.Count(other => string.CompareOrdinal(other, key) < 0), rank);
                Assert.Equal(model.GetValueOrDefault(key), Text(row?.Value));

                var ranks = DrawRanks(random, model.Count);
                var within = model.Keys.Skip(ranks.Start).Take(ranks.Count).ToList();
                switch (random.Next(100))
                {
                    case < 2:
                        await tree.RemoveAsync(ranks);
                        within.ForEach(one => model.Remove(one));
                        break;
                    case < 10:
                        Assert.Equal(within, (await tree.ReadAsync(ranks)).Select(one => Text(one.Key)));
                        break;
                    case < 30:
                        Assert.Equal(model.Remove(key) ? 1 : 0, (await tree.RemoveAsync([Bytes(key), Bytes(key)])).Count);
                        break;
                    default:
                        Assert.Equal(Text(row?.Value), Text((await tree.PutAsync(new(Bytes(key), Bytes(value))))?.Value));
                        model[key] = value;
                        break;
                }

                Assert.Equal(model.Count, tree.Count);
            }
        );
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Without_keys_it_is_a_list(int seed)
    {
        Random random = new(seed);
        List<string?> model = [];
        await RunAsync(
            random,
            treeCount: 1,
            stored => stored.Begin(),
            async trees =>
            {
                var (tree, value, ranks) = (trees[0], DrawText(random), DrawRanks(random, model.Count));
                switch (random.Next(100))
                {
                    case < 25 and var dice:
                        ranks = dice < 2 ? ranks : ranks.Page(skipped: 0, limit: 1, Side.Left);
                        await tree.RemoveAsync(ranks);
                        model.RemoveRange(ranks.Start, ranks.Count);
                        break;
                    case < 30:
                        Assert.Equal(model, await WalkAsync(tree, Side.Left));
                        Assert.Equal(Enumerable.Reverse(model), await WalkAsync(tree, Side.Right));
                        break;
                    default:
                        await tree.InsertAsync(ranks.Start, Bytes(value));
                        model.Insert(ranks.Start, value);
                        break;
                }
            }
        );

        static ValueTask<List<string?>> WalkAsync(PageTree tree, Side from) =>
            tree.WalkAsync(from).Select(row => Text(row.Value)).ToListAsync();
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Two_trees_are_a_sorted_set(int seed)
    {
        Random random = new(seed);
        double[] scores = [double.NegativeInfinity, -2.5, -1, -0.0, 0, double.Epsilon, 1, 1e300, double.PositiveInfinity];
        SortedSetValue model = new(default, IMemoryMeter.None);
        await RunAsync(
            random,
            treeCount: 2,
            stored => stored.BeginSortedSet(),
            async set =>
            {
                var given = Array.ConvertAll(random.GetItems(scores, 3), score => new ScoredMember(
                    Bytes(DrawText(random)),
                    score
                ));
                var (members, ranks) = (Array.ConvertAll(given, one => one.Member), DrawRanks(random, model.Count));
                Assert.Equal(members.Select(model.ScoreOf), members.Select((await set.SelectAsync(members)).ScoreOf));
                Assert.Equal(model.RankOf(members[0]), await set.FindRankAsync(members[0]));
                Assert.Equal(
                    model.CountWhile(one => ScoredMember.Compare(one, given[0]) < 0),
                    await set.CountWhileAsync(one => ScoredMember.Compare(one, given[0]) < 0)
                );
                switch (random.Next(100))
                {
                    case < 5:
                        Assert.Equal(model.Range(ranks, Side.Left), await set.ReadAsync(ranks, Side.Left), (a, b) =>
                            ScoredMember.Compare(a, b) == 0
                        );
                        Assert.Equal(model.Encode().ToArray(), (await set.SelectAllAsync(0)).Encode().ToArray());
                        model.Remove(ranks);
                        await set.RemoveAsync(ranks);
                        break;
                    case < 30:
                        Assert.Equal(members.Count(model.Remove), await set.RemoveAsync(members));
                        break;
                    default:
                        Array.ForEach(given, one => model.Set(one.Member, one.Score));
                        await set.SetAsync(given);
                        break;
                }

                Assert.Equal((model.Count, model.Count), (set.Trees[0].Count, set.Count));
            }
        );
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task A_scan_returns_each_lasting_name_once_while_others_come_and_go(int seed)
    {
        Random random = new(seed);
        NameTree names = new(new StoredPages(StoredPages.Tiny).Begin()[0]);
        var lasting = Enumerable.Range(0, 300).Select(number => $"lasting {number}").ToList();
        await names.PutAsync(lasting.Select(name => new Row(Bytes(name), default)));

        List<string> found = [];
        var cursor = 0L;
        do
        {
            (var rows, cursor) = await names.ScanAsync(cursor, count: 7);
            Assert.InRange(rows.Count, cursor == 0 ? 0 : 7, 7);
            found.AddRange(rows.Select(row => Text(row.Key)!));
            await names.PutAsync(Enumerable.Range(0, 9).Select(_ => new Row(Bytes(DrawText(random)), default)));
            await names.RemoveAsync(rows.Take(random.Next(8)).Select(row => row.Key));
        } while (cursor != 0);

        Assert.Equal(lasting.Order(), found.Where(lasting.Contains).Order());
        Assert.Empty((await names.ScanAsync(long.MaxValue, int.MaxValue)).Rows);
    }

    private static async Task RunAsync<T>(Random random, int treeCount, Func<StoredPages, T> begin, Func<T, Task> step)
    {
        StoredPages stored = new(StoredPages.Tiny with { Children = random.Next(4, 10) }, treeCount);
        for (var commits = 0; commits < 200; commits++)
        {
            var trees = begin(stored);
            for (var steps = random.Next(12); steps > 0; steps--)
            {
                await step(trees);
            }

            await stored.CommitAsync();
            await stored.CheckAsync();
        }
    }

    /// <summary>Many texts are the start of others, and a few are larger than a page.</summary>
    private static string DrawText(Random random) => random.GetString("\0ab", random.Next(30) == 0 ? 100 : random.Next(8));

    /// <summary>Ranges often touch an end.</summary>
    private static Ranks DrawRanks(Random random, int count)
    {
        var ends = Enumerable
            .Range(0, 2)
            .Select(_ => Math.Clamp(random.Next(-count / 4, count + (count / 4) + 1), 0, count))
            .ToList();
        return new(ends.Min(), ends.Max() - ends.Min());
    }

    private static ReadOnlyMemory<byte> Bytes(string text) => Encoding.ASCII.GetBytes(text);

    private static string? Text(ReadOnlyMemory<byte>? bytes) => bytes is { } some ? Encoding.ASCII.GetString(some.Span) : null;
}
