using System.Text.RegularExpressions;
using Xunit;

namespace Holdfast.Tests.Architecture;

/// <summary>The steps in docs/internals name methods as <c>File.Method</c>.</summary>
public sealed partial class InternalsPagesTests
{
    [Theory]
    [InlineData("architecture.md")]
    [InlineData("design/cassandra.md")]
    [InlineData("design/durability.md")]
    [InlineData("design/moves.md")]
    [InlineData("design/transactions.md")]
    public void Each_method_that_a_page_names_exists(string page)
    {
        var sources = SourceTree.Files("src", "*.cs").ToLookup(path => Path.GetFileName(path).Split('.')[0], SourceTree.Read);
        var names = Method().Matches(SourceTree.Read($"docs/internals/{page}"));

        Assert.NotEmpty(names);
        Assert.All(names, name => Assert.Contains(sources[name.Groups["type"].Value], source =>
            Regex.IsMatch(source, $@"\b(class|struct|record|interface|enum) {name.Groups["type"]}\b")
            && Regex.IsMatch(source, $@"\b{name.Groups["member"]}\b")));
    }

    [GeneratedRegex(@"`(?<type>[A-Z]\w+)\.(?<member>[A-Z]\w+)`")]
    private static partial Regex Method();
}
