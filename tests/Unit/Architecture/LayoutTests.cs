using System.Xml.Linq;
using Xunit;

namespace Holdfast.Tests.Architecture;

/// <summary>The arrows between the parts, as docs/internals/architecture.md draws them.</summary>
public sealed class LayoutTests
{
    /// <summary>What each project of src/ may reference. A new project finds its place here first.</summary>
    private static readonly Dictionary<string, string[]> s_mayReference = new(StringComparer.Ordinal)
    {
        ["Holdfast.Sessions"] = [],
        ["Holdfast.Systems"] = [],
        ["Holdfast.Sealing"] = ["Holdfast.Sessions"],
        ["Holdfast.Embedded"] = ["Holdfast.Sessions", "Holdfast.Systems", "Holdfast.Sealing"],
        ["Holdfast.Postgres"] = ["Holdfast.Sessions", "Holdfast.Sealing"],
        ["Holdfast.Cql"] = ["Holdfast.Systems"],
        ["Holdfast.Cassandra"] = ["Holdfast.Sessions", "Holdfast.Cql"],
        ["Holdfast.Aspire"] = [],
        ["Holdfast.AspNetCore"] = [],
        ["Holdfast.Core"] = ["Holdfast.Sealing", "Holdfast.Sessions", "Holdfast.Systems"],
        ["Holdfast.Resp"] = ["Holdfast.Core"],
        ["Holdfast.Scripting"] = ["Holdfast.Core"],
        ["Holdfast.Redis"] = ["Holdfast.Core", "Holdfast.Resp", "Holdfast.Scripting"],
        ["Holdfast.Http"] = ["Holdfast.Core"],
        ["Holdfast.Configuration"] = ["Holdfast.Core", "Holdfast.Embedded", "Holdfast.Postgres", "Holdfast.Cql"],
        ["Holdfast.Engines"] = ["Holdfast.Core", "Holdfast.Configuration", "Holdfast.Embedded", "Holdfast.Postgres", "Holdfast.Cassandra"],
        ["Holdfast.Move"] = ["Holdfast.Core", "Holdfast.Resp"],
        ["Holdfast.Move.Checks"] = ["Holdfast.Move", "Holdfast.Redis", "Holdfast.Configuration"],
        ["Holdfast.Users"] = ["Holdfast.Core"],
        ["Holdfast.Proxy"] = ["Holdfast.Core", "Holdfast.Resp"],
        ["Holdfast"] =
        [
            "Holdfast.Sessions", "Holdfast.Systems", "Holdfast.Core", "Holdfast.Resp", "Holdfast.Scripting", "Holdfast.Redis", "Holdfast.Http",
            "Holdfast.Move", "Holdfast.Move.Checks", "Holdfast.Users", "Holdfast.Proxy", "Holdfast.Configuration", "Holdfast.Engines",
        ],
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
    public void Sessions_need_no_package_either() =>
        Assert.Empty(Load("src/Holdfast.Sessions/Holdfast.Sessions.csproj").Descendants("PackageReference"));

    [Fact]
    public void Of_the_parts_only_the_HTTP_listener_knows_the_web_server() => Assert.Equal(
        ["src/Holdfast.AspNetCore/Holdfast.AspNetCore.csproj", "src/Holdfast.Http/Holdfast.Http.csproj"], // the first is no part of the server
        SourceTree.Files("src", "Holdfast.*.csproj").Where(project => Load(project).Descendants("FrameworkReference").Any()).Order(StringComparer.Ordinal));

    [Fact]
    public void The_program_sees_only_the_projects_that_it_names() =>
        Assert.Equal("true", Load("src/Holdfast/Holdfast.csproj").Descendants("DisableTransitiveProjectReferences").Single().Value);

    [Fact]
    public void The_lab_knows_nothing_of_the_product()
    {
        var projects = SourceTree.Files("lab", "*.csproj").ToList();

        Assert.NotEmpty(projects);
        Assert.All(projects, project => Assert.All(References(project), reference => Assert.StartsWith("lab/", reference, StringComparison.Ordinal)));
    }

    [Fact]
    public void Every_project_is_in_the_solution()
    {
        var solution = XDocument.Parse(SourceTree.Read("Holdfast.slnx")).Descendants("Project").Select(project => project.Attribute("Path")!.Value);
        var projects = new[] { "src", "lab", "tests", "bench" }.SelectMany(folder => SourceTree.Files(folder, "*.csproj"));

        Assert.Equal(projects.Order(StringComparer.Ordinal), solution.Order(StringComparer.Ordinal));
    }

    private static XDocument Load(string project) => XDocument.Parse(SourceTree.Read(project));

    private static string Name(string project) => Path.GetFileNameWithoutExtension(project);

    private static IEnumerable<string> References(string project) => Load(project).Descendants("ProjectReference")
        .Select(reference => Path.GetFullPath(RepositoryRoot.Combine(Path.GetDirectoryName(project)!, reference.Attribute("Include")!.Value)))
        .Select(path => Path.GetRelativePath(RepositoryRoot.Path, path).Replace('\\', '/'));
}
