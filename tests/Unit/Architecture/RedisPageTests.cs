using System.Text.RegularExpressions;
using Xunit;

namespace Holdfast.Tests.Architecture;

/// <summary>docs/connect/frameworks.md quotes applications that other tests run.</summary>
public sealed class RedisPageTests
{
    [Theory]
    [InlineData("Symfony", "symfony.php")]
    [InlineData("Rails", "rails.rb")]
    public void The_class_for_a_framework_is_part_of_its_application(string heading, string file)
    {
        var block = Regex.Match(
            SourceTree.Read("docs/connect/frameworks.md"),
            $@"## {heading}\n.*?```\w+\n(.+?)```",
            RegexOptions.Singleline
        );

        Assert.True(block.Success);
        Assert.Contains(
            block.Groups[1].Value,
            SourceTree.Read($"tests/EndToEnd/Programs/Applications/{file}"),
            StringComparison.Ordinal
        );
    }
}
