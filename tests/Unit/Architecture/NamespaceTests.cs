using System.Text.RegularExpressions;
using System.Xml.Linq;
using Xunit;

namespace Holdfast.Tests.Architecture;

/// <summary>Inside a project, folders are parts too: their names are true, and their arrows go one way.</summary>
public sealed partial class NamespaceTests
{
    /// <summary>The types of the program, by their namespace.</summary>
    private static readonly ILookup<string, (string Project, string Name)> s_types = (
        from project in SourceTree.Program
        from source in SourceTree.Files(project, "*.cs")
        from type in TypeName().Matches(SourceTree.Read(source))
        select (Namespace: NamespaceOf(source) ?? "", Type: (project, type.Groups[1].Value))
    ).ToLookup(found => found.Namespace, found => found.Type);

    [Fact]
    public void Namespaces_match_folders()
    {
        var sources = new[] { "src", "tests/Lab" }.SelectMany(folder => SourceTree.Files(folder, "*.cs")).ToList();

        Assert.NotEmpty(sources);
        Assert.All(sources, source =>
        {
            var folders = Path.GetDirectoryName(source)!.Split('/')[1..];
            folders[0] = source == "src/Holdfast.AspNetCore/HoldfastServiceCollectionExtensions.cs"
                ? "Microsoft.Extensions.DependencyInjection" // every site imports this, so one line turns the package on
                : RootNamespaceOf(source);
            if (NamespaceOf(source) is { } name)
            {
                Assert.Equal(string.Join('.', folders), name);
            }
            else
            {
                Assert.Contains(Path.GetFileName(source), new[] { "Program.cs", "AssemblyInfo.cs", "GlobalUsings.cs" });
            }
        });
    }

    [Theory]
    [InlineData("Program", "Holdfast.Tests")]
    [InlineData("Core", "Holdfast.Tests")]
    [InlineData("Protocols", "Holdfast.Tests")]
    [InlineData("Proxy", "Holdfast.Tests.Proxy")]
    public void The_unit_tests_mirror_their_project(string part, string rootNamespace)
    {
        var tests = SourceTree.Files($"tests/Unit/{part}", "*.cs").ToList();

        Assert.NotEmpty(tests);
        Assert.All(tests, test =>
        {
            var folders = test.Split('/')[3..^1];
            var mirrored = string.Join('/', [part == "Program" ? "src/Holdfast" : $"src/Holdfast.{part}", .. folders]);
            Assert.True(SourceTree.Files(mirrored, "*.cs").Any(), $"{mirrored} has no code");
            Assert.Equal(string.Join('.', [rootNamespace, .. folders]), NamespaceOf(test));
        });
    }

    [Fact]
    public void Inside_the_program_no_two_namespaces_need_each_other() => Assert.All(SourceTree.Program, project => Assert.Empty(Cycles(project)));

    [Fact]
    public void Inside_the_embedded_store_no_two_namespaces_need_each_other() => Assert.Empty(Cycles("src/Holdfast.Engines/Embedded"));

    /// <summary>Each pair of namespaces that can reach one another. A namespace sees those around it without saying so.</summary>
    private static List<string> Cycles(string folder)
    {
        Dictionary<string, HashSet<string>> uses = new(StringComparer.Ordinal);
        var sources = SourceTree.Files(folder, "*.cs").Select(source => (Name: NamespaceOf(source), Text: SourceTree.Read(source)))
            .Where(source => source.Name is not null).ToList();
        foreach (var (name, text) in sources)
        {
            uses.TryAdd(name!, []);
            uses[name!].UnionWith(Using().Matches(text).Select(match => match.Groups[1].Value).Where(used => !IsForLowerProject(used, text)));
        }

        // A namespace can span projects. A file that names only the types of a lower project needs nothing of this one.
        bool IsForLowerProject(string used, string text) =>
            s_types[used].Where(type => Names(text, type.Name)).ToList() is [_, ..] named
            && named.TrueForAll(type => type.Project != folder);

        var reaches = uses.Keys.ToDictionary(name => name, name => Reach(name, uses), StringComparer.Ordinal);
        return
        [
            .. from one in uses.Keys
               from other in uses.Keys
               where string.CompareOrdinal(one, other) < 0 && reaches[one].Contains(other) && reaches[other].Contains(one)
               select $"{one} and {other}",
        ];
    }

    private static HashSet<string> Reach(string start, Dictionary<string, HashSet<string>> uses)
    {
        HashSet<string> reached = new(StringComparer.Ordinal);
        Stack<string> open = new([start]);
        while (open.TryPop(out var name))
        {
            foreach (var next in uses.GetValueOrDefault(name, []).Where(reached.Add))
            {
                open.Push(next);
            }
        }

        return reached;
    }

    private static bool Names(string text, string type) => text.Contains(type, StringComparison.Ordinal) && Regex.IsMatch(text, $@"\b{type}\b");

    private static string RootNamespaceOf(string source)
    {
        var path = source.Split('/');
        var project = XDocument.Parse(SourceTree.Read($"{path[0]}/{path[1]}/{path[1]}.csproj"));
        return project.Descendants("RootNamespace").SingleOrDefault()?.Value ?? path[1];
    }

    private static string? NamespaceOf(string source) =>
        Declaration().Match(SourceTree.Read(source)) is { Success: true } match ? match.Groups[1].Value : null;

    [GeneratedRegex(@"^namespace ([\w.]+);", RegexOptions.Multiline)]
    private static partial Regex Declaration();

    [GeneratedRegex(@"^(?:internal|public) [a-z ]*(?:class|struct|record|enum|interface) ([A-Z]\w*)", RegexOptions.Multiline)]
    private static partial Regex TypeName();

    [GeneratedRegex(@"^using (?:static )?(?:\w+ = )?(Holdfast[\w.]*);", RegexOptions.Multiline)]
    private static partial Regex Using();
}
