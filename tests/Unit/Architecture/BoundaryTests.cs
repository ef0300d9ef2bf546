using System.Text.RegularExpressions;
using Xunit;

namespace Holdfast.Tests.Architecture;

/// <summary>The rules of docs/internals/architecture.md that no project reference can express.</summary>
/// <remarks>A namespace is found in a <c>using</c>, and also before a type, where "Holdfast." can be left out.</remarks>
public sealed class BoundaryTests
{
    private const string Engines = "Holdfast.Engines/";
    private const string Configuration = "Holdfast.Configuration/";

    private static readonly Dictionary<string, Rule> s_rules = new()
    {
        ["only the choice of the engine asks which one it is"] = new(
            ["Holdfast/", Engines],
            @"\bStorageEngine\b|\bStorage\b\W+Engine\b|(?i:engine)\.(Name|GetType\(\)) *(==|!=|is\b|switch\b)",
            Except: [Engines + "EngineChoice.cs"]
        ),
        ["the program names no engine's class or settings"] = new(
            ["Holdfast/"],
            @"\b(?!IEngine\b|StorageEngine\b)[A-Z]\w*Engine\b|\bEngines\.(?!Features\b)[A-Z]|(?i:options)\.(Cassandra|Storage)\b"
        ),

        // StringEntries is the store of an old Holdfast, and has the rules of that.
        ["the program asks a store for its needs, and knows no plain key"] = new(
            ["Holdfast"],
            @"\bIsPlain(Key|Name)?\b|\bPlainEntryStore\b|\bISessionStore\b|\bGetFeature\b|\bKeepsDefaultLife\b|(?<!Traits)\.May(Lag|ReadUnconfirmed)\b",
            Except: ["Holdfast.Move/Old/StringEntries.cs"]
        ),

        ["only the table of record families builds a hidden key"] = new(["Holdfast"], @"\\0holdfast"),

        ["only the probe asks whether the storage can serve"] = new(
            ["Holdfast"],
            @"\.CheckHealthAsync\(",
            Except: ["Holdfast.Core/Health/StorageProbe.cs", "Holdfast.Move/MovingStore.cs"]
        ),

        ["pages know no transaction"] = new(["Holdfast.Core/Pages/", "Holdfast.Core/Values/"], @"\bTransactions\b"),
        ["a transaction and its runner know no repair, lease or move"] = new(
            [
                "Holdfast.Core/Transactions/Transaction.",
                "Holdfast.Core/Transactions/Running/",
                "Holdfast.Core/Transactions/Requests/",
            ],
            @"Repair|Lease|_lease|Remote"
        ),

        // Holdfast.Configuration and Cli/ describe the settings and options of each engine.
        ["only a store says what it cannot do"] = new(
            ["Holdfast"],
            @"""[^""]*(Kask's|(?i:cassandra)|PostgreSQL|RocksDB|atomic.keys|nodetool)",
            Except: [Engines, Configuration, "Holdfast/Cli/"]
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
    [InlineData("Holdfast.Engines/Embedded/A.cs", "if (kind == StorageEngine.Embedded)")]
    [InlineData("Holdfast.Redis/Commands/A.cs", "if (store.IsPlainKey(key))")]
    [InlineData("Holdfast.Core/Health/A.cs", "ISessionStore store,")]
    [InlineData("Holdfast.Redis/Commands/A.cs", "throw Refuse($\"Kask's table cannot serve {name}\");")]
    [InlineData("Holdfast.Move/A.cs", "return \"Add a pattern to cassandra.atomic_keys.\";")]
    [InlineData("Holdfast.Move/A.cs", "new(\"\\0holdfast-new\"u8.ToArray())")]
    [InlineData("Holdfast.Engines/A.cs", "await Store.CheckHealthAsync(token);")]
    [InlineData("Holdfast.Core/Pages/A.cs", "using Holdfast.Transactions.Running;")]
    [InlineData("Holdfast.Core/Transactions/Running/A.cs", "await service.Repaired.CheckAsync(key);")]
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
