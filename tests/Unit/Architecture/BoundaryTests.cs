using System.Text.RegularExpressions;
using Xunit;

namespace Holdfast.Tests.Architecture;

/// <summary>The rules of docs/internals/architecture.md that no project reference can express.</summary>
/// <remarks>A namespace is found in a <c>using</c>, and also before a type, where "Holdfast." can be left out.</remarks>
public sealed class BoundaryTests
{
    private const string Configuration = "Holdfast/Configuration/";

    private static readonly Dictionary<string, Rule> s_rules = new()
    {
        ["only the choice of the engine asks which one it is"] = new(
            ["Holdfast/"],
            @"\bStorageEngine\b|\bStorage\b\W+Engine\b|(?i:engine)\.(Name|GetType\(\)) *(==|!=|is\b|switch\b)",
            Except: [Configuration]
        ),
        ["the program names no engine's class or settings"] = new(
            ["Holdfast/"],
            @"\b(?!IEngine\b|StorageEngine\b)[A-Z]\w*Engine\b|\bEngines\.(?!Features\b)[A-Z]|(?i:options)\.(Cassandra|Storage)\b",
            // StorageChange looks for an embedded store that another engine has replaced.
            Except: [Configuration, "Holdfast/Hosting/StorageChange.cs"]
        ),

        ["only the table of record families builds a hidden key"] = new(["Holdfast"], @"\\0holdfast"),

        ["only the probe asks whether the storage can serve"] = new(
            ["Holdfast"],
            @"\.CheckHealthAsync\(",
            Except: ["Holdfast.Core/Health/StorageProbe.cs", "Holdfast/Move/MovingStore.cs"]
        ),

        ["pages know no transaction"] = new(["Holdfast.Core/Pages/", "Holdfast.Core/Values/"], @"\bTransactions\b"),

        // Configuration/ and Cli/ describe the settings and options of each engine.
        ["only a store says what it cannot do"] = new(
            ["Holdfast"],
            @"""[^""]*(Kask's|(?i:cassandra)|PostgreSQL|RocksDB|atomic.keys|nodetool)",
            Except: [Configuration, "Holdfast/Cli/"]
        ),
    };

    public static TheoryData<string> Rules => [.. s_rules.Keys];

    [Theory]
    [MemberData(nameof(Rules))]
    public void The_program_keeps_the_rule(string name)
    {
        var rule = s_rules[name];
        var files = SourceTree
            .Program.SelectMany(project => SourceTree.Files(project, "*.cs"))
            .Select(path => path["src/".Length..])
            .Where(rule.AppliesTo)
            .ToList();
        var violations = files.SelectMany(file =>
            SourceTree.Read($"src/{file}").Split('\n').Where(rule.Forbids).Select(line => $"{file}: {line.Trim()}")
        );

        Assert.All(rule.Within, start => Assert.Contains(files, file => file.StartsWith(start, StringComparison.Ordinal)));
        Assert.Equal("", string.Join('\n', violations));
    }

    [Theory]
    [InlineData("Holdfast/Admin/A.cs", "if (engine is EmbeddedEngine)")]
    [InlineData("Holdfast/Admin/A.cs", "if (engine.Name == \"Cassandra\")")]
    [InlineData("Holdfast/Admin/A.cs", "using Holdfast.Engines.Cassandra;")]
    [InlineData("Holdfast/Hosting/A.cs", "if (_options.Cassandra is not null)")]
    [InlineData("Holdfast/Cli/A.cs", "if (kind == StorageEngine.Embedded)")]
    [InlineData("Holdfast.Protocols/Redis/Commands/A.cs", "throw Refuse($\"Kask's table cannot serve {name}\");")]
    [InlineData("Holdfast/Move/A.cs", "return \"Add a pattern to cassandra.atomic_keys.\";")]
    [InlineData("Holdfast/Move/A.cs", "new(\"\\0holdfast-new\"u8.ToArray())")]
    [InlineData("Holdfast/Admin/A.cs", "await Store.CheckHealthAsync(token);")]
    [InlineData("Holdfast.Core/Pages/A.cs", "using Holdfast.Transactions.Running;")]
    public void A_violation_is_found(string file, string line) =>
        Assert.Contains(s_rules.Values, rule => rule.AppliesTo(file) && rule.Forbids(line));

    /// <param name="Within">How the paths below src start.</param>
    private sealed record Rule(string[] Within, string Pattern, params string[] Except)
    {
        public bool AppliesTo(string file) => IsIn(Within, file) && !IsIn(Except, file);

        /// <summary>A comment may mention anything.</summary>
        public bool Forbids(string line) =>
            !line.TrimStart().StartsWith("//", StringComparison.Ordinal) && Regex.IsMatch(line, Pattern);

        private static bool IsIn(string[] starts, string file) =>
            starts.Any(start => file.StartsWith(start, StringComparison.Ordinal));
    }
}
