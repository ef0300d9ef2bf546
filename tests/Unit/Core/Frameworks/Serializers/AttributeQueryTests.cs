using System.IO.Compression;
using System.Text;
using Holdfast.Frameworks;
using Holdfast.Frameworks.Serializers;
using Xunit;

namespace Holdfast.Tests.Frameworks.Serializers;

public sealed class AttributeQueryTests
{
    private static readonly Dictionary<string, string[]> s_samples = File.ReadLines(
            RepositoryRoot.Combine("tests/Unit/Core/Frameworks/Serializers/sessions.txt")
        )
        .Where(line => !line.StartsWith('#'))
        .Select(line => line.Split('|', StringSplitOptions.TrimEntries))
        .ToDictionary(parts => $"{parts[0]}: {parts[1]}");

    public static TheoryData<string> Samples => [.. s_samples.Keys];

    [Theory]
    [MemberData(nameof(Samples))]
    public void A_session_of_a_real_serializer_gets_its_answer(string name) =>
        Assert.Equal(Enum.Parse<Fit>(s_samples[name][3]), Judge(s_samples[name], Convert.FromBase64String(s_samples[name][4])));

    [Fact]
    public void Without_its_framework_a_session_of_the_user_is_found_or_counted() =>
        Assert.All(s_samples.Values.Where(sample => sample is [_, _, _, "Yes", _]), sample =>
        {
            var session = UnknownFramework.Format.Read(Convert.FromBase64String(sample[4]));
            Assert.NotEqual(Fit.No, AttributeQuery.Parse(sample[2])!.Judge(session, UnknownFramework.Format));
        });

    /// <summary>The default format of PHP has no end mark, so a cut between two attributes leaves a valid session.</summary>
    [Fact]
    public void A_session_that_is_cut_short_is_never_passed_over() =>
        Assert.All(s_samples.Values.Where(sample => sample[3] == "Yes" && sample[0] is not ("php" or "symfony")), sample =>
        {
            var value = Convert.FromBase64String(sample[4]);
            Assert.All(Enumerable.Range(1, value.Length - 1), length => Assert.NotEqual(Fit.No, Judge(sample, value[..length])));
        });

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_damaged_session_gets_an_answer_from_every_serializer()
    {
        Random random = new(1);
        HashSet<Fit> answers = [];
        foreach (var sample in s_samples.Values)
        {
            for (var round = TestRun.Count(20, 300, 3_000); round > 0; round--)
            {
                var value = Convert.FromBase64String(sample[4]);
                for (var flips = value.Length == 0 ? 0 : random.Next(1, 4); flips > 0; flips--)
                {
                    value[random.Next(value.Length)] = (byte)random.Next(256);
                }

                answers.Add(Judge(sample, value));
                answers.Add(new AttributeQuery("user", "17").Judge(UnknownFramework.Format.Read(value), UnknownFramework.Format));
            }
        }

        Assert.Equal(3, answers.Count);
    }

    [Theory]
    [InlineData("php", "user|", "a:1:{i:0;")]
    [InlineData("express", "{\"user\":", "[")]
    [InlineData("rack", "\u0004\u0008", "[\u0006")]
    [InlineData("rack", "\u0004\u0008", "I")]
    [InlineData("flask", "\u0081", "\u0091")]
    [InlineData("django", "\u0080\u0004", "}")]
    public void Endless_nesting_cannot_be_judged(string framework, string start, string repeated) =>
        Assert.Equal(
            Fit.Unknown,
            Judge(
                [framework, "", "user=17"],
                Encoding.Latin1.GetBytes(start + string.Concat(Enumerable.Repeat(repeated, 500_000)))
            )
        );

    [Fact]
    public void A_compressed_session_is_unpacked_only_up_to_a_limit()
    {
        using MemoryStream value = new();
        value.WriteByte(1);
        using (ZLibStream packer = new(value, CompressionLevel.Fastest, leaveOpen: true))
        {
            packer.Write(new byte[64 << 20]);
        }

        var before = GC.GetAllocatedBytesForCurrentThread();

        Assert.Equal(Fit.Unknown, Judge(["rails", "", "user=17"], value.ToArray()));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 48 << 20);
    }

    [Fact]
    public void A_circle_of_references_ends_the_search()
    {
        var circle = $"a|a:9:{{{string.Concat(Enumerable.Repeat("s:1:\"a\";R:1;", 9))}}}";

        Assert.Equal(
            Fit.Unknown,
            Judge(["php", "", $"{string.Concat(Enumerable.Repeat("a.", 30))}b=17"], Encoding.ASCII.GetBytes(circle))
        );
    }

    [Theory]
    [InlineData("user", "17", nameof(Fit.Yes))]
    [InlineData("user", "170", nameof(Fit.No))]
    [InlineData("data", "{\"user\":17}", nameof(Fit.Unknown))]
    public void The_fields_of_an_unknown_hash_are_its_attributes(string field, string value, string answer)
    {
        var session = UnknownFramework.Format.Read([(Encoding.UTF8.GetBytes(field), Encoding.UTF8.GetBytes(value))]);

        Assert.Equal(answer, $"{new AttributeQuery("user", "17").Judge(session, UnknownFramework.Format)}");
    }

    private static Fit Judge(string[] sample, byte[] value)
    {
        var format = FrameworkTable.All.Single(row => row.Name == sample[0]).Format;
        var session = sample is [_, _, _, _, _, var field]
            ? format.Read([(Encoding.UTF8.GetBytes(field), value)])
            : format.Read(value);
        return AttributeQuery.Parse(sample[2])!.Judge(session, format);
    }
}
