using System.Text.RegularExpressions;
using Xunit;

namespace Holdfast.Tests.Architecture;

/// <summary>README leads to docs/connect/frameworks.md. That page quotes the applications in examples/, which other tests run.</summary>
public sealed partial class ReadmeTests
{
    /// <summary>The folders of examples/ that show no framework, and so need no block.</summary>
    private static readonly string[] s_notFrameworks = ["aspire", "testing"];

    /// <summary>A block names its file in a comment on its first line: <c>// examples/express/app.js</c>.</summary>
    [Fact]
    public void Each_block_for_a_framework_is_part_of_the_file_that_it_names()
    {
        var page = SectionWithoutExample().Replace(SourceTree.Read("docs/connect/frameworks.md"), "");
        List<string> files = [];
        foreach (var block in Block().Matches(page).Select(match => match.Groups[1].Value))
        {
            if (block.StartsWith("holdfast serve ", StringComparison.Ordinal))
            {
                continue; // a command, and no part of an application
            }

            var parts = FirstLine().Match(block);
            Assert.True(parts.Success, $"The first line names no file of examples/:\n{block}");
            Assert.Contains(parts.Groups["lines"].Value.Trim('\n'), SourceTree.Read(parts.Groups["file"].Value), StringComparison.Ordinal);
            files.Add(parts.Groups["file"].Value);
        }

        Assert.All(
            Directory.GetDirectories(RepositoryRoot.Combine("examples")).Select(Path.GetFileName).Except(s_notFrameworks),
            framework => Assert.Contains(files, file => file.StartsWith($"examples/{framework}/", StringComparison.Ordinal)));
    }

    [Fact]
    public void Each_other_example_is_linked_from_the_page_of_the_examples() => Assert.All(
        s_notFrameworks,
        folder => Assert.Matches($@"\]\({folder}[/)]", SourceTree.Read("examples/README.md")));

    /// <summary><see cref="RedisPageTests"/> checks these sections.</summary>
    [GeneratedRegex(@"^## (?:Rails|Symfony)\n.*?(?=^## |\z)", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex SectionWithoutExample();

    [GeneratedRegex(@"^```\w*\n(.*?)^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Block();

    [GeneratedRegex(@"\A(?://|#|;) (?<file>examples/\S+)\n(?<lines>.+)", RegexOptions.Singleline)]
    private static partial Regex FirstLine();
}
