using System.Text.RegularExpressions;
using Xunit;

namespace Holdfast.Tests.Architecture;

/// <summary>The examples in CONTRIBUTING.md are real code.</summary>
public sealed partial class ContributingPageTests
{
    /// <summary>A block names its file on its first line. A line <c>// ...</c> stands for code that is left out.</summary>
    [Fact]
    public void Each_example_is_part_of_the_file_that_it_names()
    {
        var examples = Example().Matches(SourceTree.Read("CONTRIBUTING.md"));

        Assert.NotEmpty(examples);
        Assert.All(examples, example =>
            Assert.All(example.Groups["code"].Value.Split("// ...\n"), part =>
                Assert.Contains(part, SourceTree.Read(example.Groups["file"].Value), StringComparison.Ordinal)
            )
        );
    }

    [GeneratedRegex(@"^```csharp\n// (?<file>\S+)\n(?<code>.*?)^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Example();
}
