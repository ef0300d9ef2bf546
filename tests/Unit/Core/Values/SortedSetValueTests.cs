using System.Text;
using Holdfast.Values;
using Xunit;

namespace Holdfast.Tests.Values;

/// <summary>A sorted set behaves as its simple model does, keeps its stored layout, and spells scores as Redis 7.0 does.</summary>
public sealed class SortedSetValueTests
{
    private readonly Random _random = new(TestRun.Seed);

    [Fact]
    public void The_layout_is_that_of_format_4()
    {
        var set = SortedSetValue.Of([new("a"u8.ToArray(), 2), new("bc"u8.ToArray(), -0.5)], IMemoryMeter.None);

        Assert.Equal(
            "02000000" + "0A000000" + "000000000000E0BF" + "6263" + "09000000" + "0000000000000040" + "61",
            Convert.ToHexString(set.Encode().Span)
        );
    }

    /// <summary>It grows to several blocks, and shrinks again.</summary>
    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void It_follows_its_model()
    {
        SortedSetValue set = new(default, IMemoryMeter.None);
        List<(double Score, string Member)> model = [];
        for (var step = 0; step < 12_000; step++)
        {
            var (name, score) = ($"{_random.Next(5_000):D4}", _random.Next(-20, 20) / 2.0);
            var (member, rank) = (Encoding.ASCII.GetBytes(name), model.FindIndex(row => row.Member == name));
            Assert.Equal(rank < 0 ? (null, null) : (rank, model[rank].Score), (set.RankOf(member), set.ScoreOf(member)));
            model.RemoveAll(row => row.Member == name);
            if (_random.Next(5) == 0)
            {
                Assert.Equal(rank >= 0, set.Remove(member));
            }
            else
            {
                set.Set(member, score);
                model.Insert(~model.BinarySearch((score, name)), (score, name));
            }

            if (step % 4_000 == 3_999 || _random.Next(100) == 0)
            {
                var start = _random.Next(model.Count);
                Ranks ranks = new(start, Math.Min(step % 4_000 == 3_999 ? 2_000 : 3, model.Count - start));
                Assert.Equal(model.GetRange(start, ranks.Count), set.Range(ranks, Side.Right).Reverse().Select(RowOf));
                set.Remove(ranks);
                model.RemoveRange(start, ranks.Count);
                Assert.True(model.SequenceEqual(set.Members.Select(RowOf)), TestRun.Replay);
                Assert.Equal(set.Size, set.Encode().Length);
                set = _random.Next(20) == 0 ? (SortedSetValue)set.Copy() : set;
            }
        }
    }

    [Theory]
    [InlineData(0, 0, 0)]
    [InlineData(3, 3, 3)]
    [InlineData(8, 8, 8)]
    [InlineData(long.MaxValue, 10, 10)]
    [InlineData(-1000, 1000, 10)]
    public void Drawn_members_repeat_only_for_a_count_below_zero(long count, int drawn, int different)
    {
        var members = Enumerable.Range(0, 10).Select(number => new ScoredMember(Integers.Format(number), number));

        var rows = SortedSetValue.Of(members, IMemoryMeter.None).Draw(count).Select(RowOf).ToList();

        Assert.Equal((drawn, different), (rows.Count, rows.Distinct().Count()));
        Assert.Subset(members.Select(RowOf).ToHashSet(), rows.ToHashSet());
    }

    [Theory]
    [InlineData("0.1", "0.10000000000000001")]
    [InlineData("1798284294123456", "1798284294123456")]
    [InlineData("1700000000000000.25", "1700000000000000.2")]
    [InlineData("99999999999999999", "1e+17")]
    [InlineData("0.00001", "1.0000000000000001e-05")]
    [InlineData("5e-324", "4.9406564584124654e-324")]
    [InlineData("0x1.8p1", "3")]
    [InlineData("0x10", "16")]
    [InlineData("-0X.8", "-0.5")]
    [InlineData("+0xA.P-1", "5")]
    [InlineData("-0", "-0")]
    [InlineData("0e9", "0")]
    [InlineData("+Infinity", "inf")]
    [InlineData("-INF", "-inf")]
    public void A_score_is_read_and_spelled(string given, string spelled) =>
        Assert.Equal(spelled, Encoding.ASCII.GetString(Scores.Format(Scores.Parse(Encoding.ASCII.GetBytes(given))!.Value)));

    [Theory]
    [InlineData("", 0.0)]
    [InlineData(" 1", 1.0)]
    [InlineData("1\0x", 1.0)]
    [InlineData("1e999", double.PositiveInfinity)]
    [InlineData("1e-999", 0.0)]
    [InlineData("1 ", null)]
    [InlineData(" ", null)]
    [InlineData("nan", null)]
    [InlineData("1,5", null)]
    [InlineData("0x", null)]
    [InlineData("0x1p", null)]
    [InlineData("0x1p99999999999", double.PositiveInfinity)]
    public void Some_texts_that_are_no_score_are_still_an_end_of_a_range(string text, double? bound)
    {
        var bytes = Encoding.ASCII.GetBytes(text);

        Assert.Equal((null, bound), (Scores.Parse(bytes), Scores.ParseBound(bytes)));
    }

    private static (double Score, string Member) RowOf(ScoredMember scored) =>
        (scored.Score, Encoding.ASCII.GetString(scored.Member.Span));
}
