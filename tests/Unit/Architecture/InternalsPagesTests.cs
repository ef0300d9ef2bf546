using System.Text.RegularExpressions;
using Holdfast.Move;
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

    [Fact]
    public void The_architecture_names_each_phase_and_route_of_a_move()
    {
        var routes = typeof(IRoute).Assembly.GetTypes().Where(type => type.IsClass && type.IsAssignableTo(typeof(IRoute)));
        string[] names = [.. Enum.GetNames<MovePhase>(), .. Enum.GetNames<DeparturePhase>(), .. routes.Select(route => route.Name)];
        var page = SourceTree.Read("docs/internals/architecture.md");

        Assert.All(names, name => Assert.Contains($"`{name}`", page, StringComparison.Ordinal));
    }

    [Fact]
    public void The_index_of_the_manual_links_each_page()
    {
        var index = SourceTree.Read("docs/README.md");
        var pages = SourceTree.Files("docs", "*.md").Where(path => path.Split('/').Length == 3).ToList();

        Assert.NotEmpty(pages);
        Assert.All(pages, page => Assert.Contains($"({page["docs/".Length..]})", index, StringComparison.Ordinal));
    }

    [GeneratedRegex(@"`(?<type>[A-Z]\w+)\.(?<member>[A-Z]\w+)`")]
    private static partial Regex Method();
}
