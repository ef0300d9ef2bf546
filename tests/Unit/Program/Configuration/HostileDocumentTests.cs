using System.Text;
using Holdfast.Configuration;
using Xunit;

namespace Holdfast.Tests.Configuration;

public sealed class HostileDocumentTests
{
    [Theory]
    [InlineData("a: &x 1\n", "f.yaml:1: a: there is no such setting")]
    [InlineData("service_name: x\nadmin: *t\n", "f.yaml:2: this alias ('*name') has no anchor")]
    [InlineData("tls: &t {cert: *t}\n", "f.yaml:1: this alias ('*name') has no anchor")]
    [InlineData("x-a: &a [[[[[x]]]]]\nx-b: [[[[[*a]]]]]\n", "f.yaml:2: nested deeper")]
    [InlineData("\n<<: 1\n", "f.yaml:2: a merge key ('<<') needs a section")]
    [InlineData("service_name: !!str x\n", "f.yaml:1: tags")]
    [InlineData("listen_port: 1\n\nlisten_port: 2\n", "f.yaml:3: 'listen_port' is given twice in one section, first on line 1")]
    [InlineData("listen_port: 1\n---\nlisten_port: 2\n", "f.yaml:2: a second document")]
    [InlineData("tls:\n\tcert: x\n", "f.yaml:2: a tab indents this line")]
    [InlineData("\n\nstorage:\n  embedded:\n\tpath: x\n", "f.yaml:5: a tab indents this line")]
    [InlineData("service_name:\u00A0x\nlisten_port: 1\n", "f.yaml:1: this line has a no-break space")]
    [InlineData("admin:\n\u00A0\u00A0only: true\n", "f.yaml:2: this line has a no-break space")]
    [InlineData("```yaml\nlisten_port: 1\n```\n", "f.yaml:1: this is a code fence")]
    [InlineData("- a\n- b\n", "f.yaml:1: expected settings as 'key: value'")]
    [InlineData("just words\n", "f.yaml:1: expected settings")]
    [InlineData("? [a, b]\n: c\n", "f.yaml:1: a key must be a plain word")]
    [InlineData("service_name: 'open\n", "f.yaml:1: not valid YAML")]
    [InlineData("a: b: c\n", "f.yaml:1: not valid YAML")]
    [InlineData("service_name: x\nlisten_port: 1\n  default_ttl: 1\nlog_level: info\n", "f.yaml:3: not valid YAML")]
    [InlineData("service_name: x\n}\n", "f.yaml:2: not valid YAML")]
    [InlineData("\nservice_name: a\0b\n", "f.yaml:2: not valid UTF-8")]
    [InlineData("\n\u001b[2J: x\n", "f.yaml:2: control character U+001B")]
    public void Each_is_refused_with_its_line(string yaml, string start) =>
        Assert.Contains(Reading.Problems(yaml), problem => problem.StartsWith(start, StringComparison.Ordinal));

    [Fact]
    public void Bytes_that_are_not_UTF8_are_refused_with_their_line()
    {
        Assert.Equal("f.yaml:2: not valid UTF-8: save the file as UTF-8", Assert.Single(Reading.Problems([.. "a: b\nc: "u8, 0xC3, 0x28])));
        Assert.Equal("f.yaml:1: not valid UTF-8: save the file as UTF-8", Assert.Single(Reading.Problems(Encoding.Unicode.GetBytes("a: b\n"))));
        Assert.Equal("f.yaml:1: not valid UTF-8: save the file as UTF-8", Assert.Single(Reading.Problems(Encoding.BigEndianUnicode.GetBytes("a: b\n"))));
    }

    [Fact]
    public void A_byte_order_mark_and_Windows_line_ends_are_no_mistake() =>
        Assert.Equal(1, Reading.Load([.. Encoding.UTF8.Preamble, .. "listen_port: 1\r\n"u8]).Options.Service.ListenPort);

    [Fact]
    public void A_bomb_of_aliases_costs_nothing()
    {
        StringBuilder bomb = new("a: &a [x, x, x, x, x, x, x, x, x]\n");
        for (var letter = 'b'; letter <= 'z'; letter++)
        {
            var before = (char)(letter - 1);
            bomb.Append($"{letter}: &{letter} [{string.Join(", ", Enumerable.Repeat($"*{before}", 9))}]\n");
        }

        var allocated = GC.GetAllocatedBytesForCurrentThread();
        var problems = Reading.Problems(bomb.ToString());

        Assert.Contains(problems, problem =>
            problem.StartsWith("f.yaml:5: the aliases stand for more than 10000 values", StringComparison.Ordinal));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - allocated, 0, 32L << 20);
    }

    [Fact]
    public void Many_aliases_of_a_long_text_cost_nothing()
    {
        var yaml = $"x-a: &a {new string('h', 200_000)}\nlisten_address: [{string.Join(", ", Enumerable.Repeat("*a", 9_000))}]\n";

        var allocated = GC.GetAllocatedBytesForCurrentThread();
        var problems = Reading.Problems(yaml);

        Assert.StartsWith("f.yaml:2: the aliases stand for more than", Assert.Single(problems), StringComparison.Ordinal);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - allocated, 0, 32L << 20);
    }

    [Theory]
    [InlineData("[")]
    [InlineData("{")]
    [InlineData("a: [")]
    [InlineData("- ")]
    [InlineData("? ")]
    public void Depth_is_bounded(string opening)
    {
        var problems = Reading.Problems(string.Concat(Enumerable.Repeat(opening, 50_000)));

        Assert.Contains(problems, problem => problem.StartsWith("f.yaml:1: ", StringComparison.Ordinal));
    }

    [Fact]
    public void A_file_without_end_is_read_no_further_than_the_bound()
    {
        var problem = Assert.Single(ConfigurationLoader.Load("/dev/zero").Errors);

        Assert.Contains("larger than 256 KiB", problem, StringComparison.Ordinal);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void Ten_thousand_mistakes_are_told_as_a_hundred() =>
        Assert.Equal(100, Reading.Problems(string.Concat(Enumerable.Range(0, 10_000).Select(number => $"k{number}: 1\n"))).Length);

    [Fact]
    public void Whatever_is_written_the_reader_answers_with_options_or_with_problems()
    {
        const int seed = 20260917;
        var rounds = TestRun.Count(500, whenLong: 5_000);
        const string alphabet = "abc:-#'\"[]{}&*!|>%@`?,\n\n  \t<~0\\é";
        var sample = File.ReadAllText(RepositoryRoot.Combine("tests", "Unit", "Program", "Configuration", "kask-sample.yaml"));
        TestContext.Current.TestOutputHelper?.WriteLine($"seed {seed}");
        Random random = new(seed);
        for (var round = 0; round < rounds; round++)
        {
            var text = new StringBuilder(round % 2 == 0 ? sample : "");
            for (var change = random.Next(1, 20); change > 0; change--)
            {
                var at = random.Next(text.Length + 1);
                text.Insert(at, alphabet[random.Next(alphabet.Length)]);
                if (random.Next(3) == 0)
                {
                    text.Remove(at, Math.Min(random.Next(40), text.Length - at));
                }
            }

            var configuration = Reading.Load(Encoding.UTF8.GetBytes(text.ToString()));

            Assert.All(configuration.Errors, error => Assert.Matches(@"\Af\.yaml:[0-9]+: .+\z", error));
        }
    }
}
