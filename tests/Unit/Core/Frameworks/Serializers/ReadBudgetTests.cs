using System.Text;
using Holdfast.Frameworks;
using Holdfast.Frameworks.Serializers;
using Xunit;
using static Holdfast.Tests.Frameworks.Serializers.HostileValues;
using Field = (System.ReadOnlyMemory<byte> Name, System.ReadOnlyMemory<byte> Value);

namespace Holdfast.Tests.Frameworks.Serializers;

/// <summary>Any client chooses what the readers see. These tests count allocated bytes, which do not depend on the machine's speed.</summary>
public sealed class ReadBudgetTests
{
    private const int MostBytes = 56 << 20;

    private static readonly AttributeQuery s_user = new("user", "17");
    private static readonly AttributeQuery[] s_queries = [s_user, new("*.*.*.*.*.*.id", "17"), new("user.user.user.a", "17")];
    private static readonly SessionFormat s_spring = FormatOf("spring");

    private static readonly SessionFormat s_allSerializers = new([.. UnknownFramework.Format.Serializers])
    {
        FieldPrefix = "sessionAttr:",
    };

    private static readonly SessionFormat[] s_formats = [.. FrameworkTable.All.Select(row => row.Format), s_allSerializers];

    private static readonly byte[][] s_samples =
    [
        .. File.ReadLines(RepositoryRoot.Combine("tests/Unit/Core/Frameworks/Serializers/sessions.txt"))
            .Where(line => !line.StartsWith('#'))
            .Select(line => Convert.FromBase64String(line.Split('|')[4])),
    ];

    public static TheoryData<string> ShapeNames => [.. Shapes.Keys];

    [Fact]
    public void Variables_that_link_to_one_long_symbol_share_its_text()
    {
        var value = Bytes(LinksToOneSymbol(variables: 20_000, symbolBytes: 20_000));
        var rack = FormatOf("rack");

        Assert.InRange(Allocated(() => Assert.Equal(20_000, rack.Read(value).Members.Count)), 0, 8 << 20);
    }

    [Fact]
    public void A_small_compressed_value_gets_a_small_budget()
    {
        var value = Bytes("\u0001" + Compress(LinksToOneSymbol(variables: 90_000, symbolBytes: 500_000)));
        var rails = FormatOf("rails");

        Assert.InRange(value.Length, 0, 4_000);
        Assert.InRange(Allocated(() => Assert.Equal(Fit.Unknown, s_user.Judge(rails.Read(value), rails))), 0, 3 << 20);
    }

    [Fact]
    public void A_large_session_that_compresses_as_real_ones_do_is_read()
    {
        // Each of the 5,000 rows is a list of a distinct number and a string with its encoding.
        var rows = Enumerable
            .Range(0, 5_000)
            .Select(row => $"[\ai\u0002{(char)(row % 256)}{(char)(row / 256)}I\"\tbook\u0006;\0T");
        var session = $"{{\aI\"\tuser\u0006:\u0006ETi\u0016:\tcart[\u0002\u0088\u0013{string.Concat(rows)}";
        var rails = FormatOf("rails");

        Assert.Equal(Fit.Yes, s_user.Judge(rails.Read(Bytes("\u0001" + Compress($"\u0004\b[\u0006{session}"))), rails));
    }

    [Theory]
    [InlineData("17", nameof(Fit.Yes))]
    [InlineData("18", nameof(Fit.No))]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void The_fields_of_a_hash_share_one_budget_and_the_small_ones_are_still_read(string user, string answer)
    {
        var cart = Bytes($"[{Repeat("0,", 190_000)}0]");
        Field[] hash =
        [
            .. Enumerable.Range(0, 20).Select(index => Attribute($"cart{index}", cart)),
            Attribute("user", Bytes(user)),
        ];

        Assert.InRange(Allocated(() => Assert.Equal(answer, $"{s_user.Judge(s_spring.Read(hash), s_spring)}")), 0, MostBytes);
        Assert.Equal(Fit.Unknown, new AttributeQuery("cart19.a", "17").Judge(s_spring.Read(hash), s_spring));
    }

    [Fact]
    public void A_hash_with_more_fields_than_the_budget_allows_cannot_be_judged()
    {
        var hash = Enumerable.Repeat(Attribute("a", Bytes("1")), 5_000_000);

        Assert.InRange(Allocated(() => Assert.Equal(Fit.Unknown, s_user.Judge(s_spring.Read(hash), s_spring))), 0, MostBytes);
    }

    [Fact]
    public void A_text_that_is_larger_than_the_budget_is_not_decoded()
    {
        var value = new byte[40 << 20];
        Array.Fill(value, (byte)'a');
        value[0] = value[^1] = (byte)'"';

        Assert.InRange(Allocated(() => UnknownFramework.Format.Read(value)), 0, 1 << 20);
        Assert.InRange(Allocated(() => UnknownFramework.Format.Read([Attribute("user", value)])), 0, 1 << 20);
    }

    [Fact]
    public void The_memo_of_pickle_may_have_gaps() =>
        Assert.Equal("17", Serializer.Pickle.TryRead(Bytes("\u0080\u0002K\u0011q\u0009Nh\u0009."))?.Text);

    [Fact]
    public void A_walk_through_a_small_circle_takes_few_steps()
    {
        var circle = Serializer.Php.TryRead(Bytes(Shapes["PHP: a circle"](9)))!;
        ItemWalk walk = new(paths: 1);
        var visits = 0;

        walk.Find(circle, "*.*.*.*.*.*.*.*", _ => visits++);

        Assert.True(walk.HasGivenUp);
        Assert.InRange(visits, 1, 5_000);
    }

    [Fact]
    public void A_very_long_path_through_a_circle_cannot_be_judged()
    {
        var php = FormatOf("php");
        var circle = php.Read(Bytes($"{Repeat("a|N;", 50_000)}user|a:1:{{s:4:\"user\";R:50001;}}"));

        Assert.Equal(Fit.Unknown, new AttributeQuery($"{Repeat("user.", 100_000)}a", "17").Judge(circle, php));
    }

    [Theory]
    [MemberData(nameof(ShapeNames))]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_hostile_value_costs_memory_in_proportion_to_its_size(string shape)
    {
        int[] counts = TestRun.IsLong ? [1, 30, 1_000, 20_000, 300_000] : [30, 5_000];
        foreach (var count in counts)
        {
            var value = Bytes(Shapes[shape](count));
            Check(UnknownFramework.Format, value, $"{count} times");
            Check(s_allSerializers, [.. Enumerable.Repeat(Attribute("user", value), count <= 30 ? 300 : 3)], $"{count} times");
        }
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void No_mutation_of_a_value_throws_or_costs_more_than_its_size_allows()
    {
        Random random = new(TestRun.Seed);
        var shapes = Shapes.Values.ToArray();
        for (var round = TestRun.Count(3_000, 100_000, 2_000_000); round > 0; round--)
        {
            var where = $"round {round}; {TestRun.Replay}";
            var format = random.Next(2) == 0 ? UnknownFramework.Format : Pick(random, s_formats);
            if (random.Next(8) > 0)
            {
                Check(format, Next(), where);
                continue;
            }

            string[] names = ["sessionAttr:user", "sessionAttr:SPRING_SECURITY_CONTEXT", "data", "user", "", "\u00FF"];
            Field[] hash = [.. Enumerable.Range(0, random.Next(12)).Select(_ => new Field(Bytes(Pick(random, names)), Next()))];
            Check(Pick(random, [format, s_spring, s_allSerializers]), hash, where);
        }

        byte[] Next()
        {
            var value = random.Next(4) > 0 ? Pick(random, s_samples) : Bytes(Pick(random, shapes)(1 << random.Next(9)));
            for (var changes = random.Next(5); changes > 0; changes--)
            {
                value = Mutate(random, value);
            }

            return value;
        }
    }

    private static byte[] Mutate(Random random, byte[] value)
    {
        var start = random.Next(value.Length + 1);
        var end = Math.Min(value.Length, start + random.Next(1, 24));
        var (head, part, tail) = (value[..start], value[start..end], value[end..]);
        var other = Pick(random, s_samples);
        var text = Encoding.Latin1.GetString(value);
        byte[] edge = Pick<byte[]>(
            random,
            [
                [0],
                [0x7F],
                [0x80],
                [0xFF],
                [0xFF, 0xFF, 0xFF, 0x7F],
                [.. "4294967295"u8],
            ]
        );
        return random.Next(12) switch
        {
            0 => head,
            1 => [.. head, .. tail],
            2 => [.. head, .. Enumerable.Repeat(part, 1 << random.Next(8)).SelectMany(bytes => bytes), .. tail],
            3 => [.. head, .. other[random.Next(other.Length + 1)..]],
            4 => [.. head, .. edge, .. value[Math.Min(value.Length, start + edge.Length)..]],
            5 => [.. head, .. edge, .. part, .. tail],
            6 => Bytes(random.Next(2) == 0 ? "\u0001" + Compress(text) : $"user|s:{text.Length}:\"{text}\";"),

            // A byte from elsewhere in the value is likely a type code of the same format.
            < 10 when part is [_, .. var rest] => [.. head, Pick(random, value), .. rest, .. tail],
            _ => [.. head, (byte)random.Next(256), .. part.Skip(1), .. tail],
        };
    }

    private static void Check(SessionFormat format, byte[] value, string where) =>
        Check(format, () => format.Read(value), value.Length, where);

    private static void Check(SessionFormat format, Field[] hash, string where) =>
        Check(format, () => format.Read(hash), hash.Sum(field => (long)field.Name.Length + field.Value.Length), where);

    private static void Check(SessionFormat format, Func<Item> read, long size, string where)
    {
        var allowed = Math.Min(MostBytes, (512 << 10) + (1024 * size));
        long allocated = 0;
        var failure = Record.Exception(() =>
        {
            // The first use of a reader also loads types and fills pools, so a second run decides.
            allocated = Allocated(ReadAndJudge);
            allocated = allocated <= allowed ? allocated : Allocated(ReadAndJudge);
        });

        Assert.True(failure is null, $"{where}: {failure}");
        Assert.True(allocated <= allowed, $"{where}: {size} bytes took {allocated}, and may take {allowed}");

        void ReadAndJudge()
        {
            var session = read();
            Array.ForEach(s_queries, query => query.Judge(session, format));
        }
    }

    private static long Allocated(Action action)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        action();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    private static T Pick<T>(Random random, T[] choices) => choices[random.Next(choices.Length)];

    private static Field Attribute(string name, byte[] value) => (Bytes($"sessionAttr:{name}"), value);

    private static SessionFormat FormatOf(string framework) => FrameworkTable.All.Single(row => row.Name == framework).Format;
}
