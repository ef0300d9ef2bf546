using System.Xml.Linq;
using Xunit;

namespace Holdfast.Tests.Architecture;

/// <summary>The arrows between the parts, as docs/internals/architecture.md draws them.</summary>
public sealed class LayoutTests
{
    /// <summary>What each project of src/ may reference. A new project finds its place here first.</summary>
    private static readonly Dictionary<string, string[]> s_mayReference = new(StringComparer.Ordinal)
    {
        ["Holdfast.Storage"] = [],
        ["Holdfast.Core"] = ["Holdfast.Storage"],
        ["Holdfast.Engines"] = ["Holdfast.Core"],
        ["Holdfast.Protocols"] = ["Holdfast.Core"],
        ["Holdfast.Proxy"] = ["Holdfast.Protocols"],
        ["Holdfast"] = ["Holdfast.Engines", "Holdfast.Protocols", "Holdfast.Proxy"],
        ["Holdfast.AspNetCore"] = [],
        ["Holdfast.Aspire"] = [],
    };

    [Fact]
    public void Every_project_of_src_references_only_what_it_may()
    {
        var projects = SourceTree.Files("src", "*.csproj").ToList();

        Assert.NotEmpty(projects);
        Assert.All(projects, project =>
        {
            Assert.True(s_mayReference.TryGetValue(Name(project), out var allowed), $"{project}: say in this test what it may reference");
            Assert.Subset(allowed.Select(name => $"src/{name}/{name}.csproj").ToHashSet(), References(project).ToHashSet());
        });
    }

    [Fact]
    public void Only_tests_see_the_internals_of_a_project() => Assert.Subset(
        SourceTree.Files("tests", "*.csproj").Select(Name).ToHashSet(),
        SourceTree.Files("src", "*.csproj").Concat(SourceTree.Files("src", "*.props"))
            .SelectMany(project => Load(project).Descendants("InternalsVisibleTo"))
            .Select(friend => friend.Attribute("Include")!.Value).ToHashSet());

    [Fact]
    public void The_lab_knows_nothing_of_the_product() => Assert.Empty(References("tests/Lab/Lab.csproj"));

    [Fact]
    public void Every_project_is_in_the_solution()
    {
        var solution = XDocument.Parse(SourceTree.Read("Holdfast.slnx")).Descendants("Project").Select(project => project.Attribute("Path")!.Value);
        var projects = new[] { "src", "tests", "bench" }.SelectMany(folder => SourceTree.Files(folder, "*.csproj"));

        Assert.Equal(projects.Order(StringComparer.Ordinal), solution.Order(StringComparer.Ordinal));
    }

    private static XDocument Load(string project) => XDocument.Parse(SourceTree.Read(project));

    private static string Name(string project) => Path.GetFileNameWithoutExtension(project);

    private static IEnumerable<string> References(string project) => Load(project).Descendants("ProjectReference")
        .Select(reference => Path.GetFullPath(RepositoryRoot.Combine(Path.GetDirectoryName(project)!, reference.Attribute("Include")!.Value)))
        .Select(path => Path.GetRelativePath(RepositoryRoot.Path, path).Replace('\\', '/'));
}
