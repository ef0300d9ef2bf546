using System.Text.RegularExpressions;
using Xunit;

namespace Holdfast.Tests.Architecture;

/// <summary>The rules of docs/internals/architecture.md that no project reference can express.</summary>
/// <remarks>A namespace is found in a <c>using</c>, and also before a type, where "Holdfast." can be left out.</remarks>
public sealed class BoundaryTests
{
    private const string Engines = "Holdfast/Engines/";
    private const string Configuration = "Holdfast/Configuration/";

    /// <summary>Of the framework's HTTP namespaces, Redis/ needs the TLS feature of a connection.</summary>
    private const string Http = @"(?<!AspNetCore\.)\bHttp\.[A-Z]|\bHoldfast\.Http\b|\bHttp(Context|Request|Response|Methods)\b";

    /// <summary>By name, or as a number that is called a status or a code.</summary>
    private const string StatusCode = @"\b(Http)?StatusCodes?\b|(?i:status|code)\w*\W+(is\W+)?[1-5]\d\d\b";

    private static readonly Dictionary<string, Rule> s_rules = new()
    {
        ["only Engines/ names a store's class or an engine's class"] = new(
            ["Holdfast/"],
            @"\b(?!ISessionStore\b)[A-Z]\w*SessionStore\b|\b(?!IEngine\b|StorageEngine\b)[A-Z]\w*Engine\b|\bEngines\.(?!Features\b)[A-Z]",
            Except: [Engines]
        ),
        ["only Engines/ uses the projects and settings of the stores"] = new(
            ["Holdfast/"],
            $@"\bHoldfast\.({StoreProjects()})\b|(?<![\w.])({StoreProjects()})\.[A-Z]|(?i:options)\.(Cassandra|Storage)\b",
            Except: [Engines, Configuration]
        ),
        ["only the choice of the engine asks which one it is"] = new(
            ["Holdfast/"],
            @"\bStorageEngine\b|\bStorage\b\W+Engine\b|(?i:engine)\.(Name|GetType\(\)) *(==|!=|is\b|switch\b)",
            Except: [Engines + "EngineChoice.cs", Configuration]
        ),

        // StringEntries is the store of an old Holdfast, and has the rules of that.
        ["the program asks a store for its needs, and knows no plain key"] = new(
            ["Holdfast"],
            @"\bIsPlain(Key|Name)?\b|\bPlainEntryStore\b|\bISessionStore\b|\bGetFeature\b|\bKeepsDefaultLife\b|(?<!Capabilities)\.May(Lag|ReadUnconfirmed)\b",
            Except: ["Holdfast.Move/Old/StringEntries.cs"]
        ),

        // Configuration/ and Cli/ describe the settings and options of each engine.
        ["only a store says what it cannot do"] = new(
            ["Holdfast"],
            @"""[^""]*(Kask's|(?i:cassandra)|PostgreSQL|RocksDB|atomic.keys|nodetool)",
            Except: [Engines, Configuration, "Holdfast/Cli/"]
        ),
        ["engines and Lua know no listener"] = new(
            [Engines, "Holdfast.Server/Scripting/"],
            $@"{Http}|\bHoldfast\.Redis\b|(?<![\w.])Redis\.[A-Z]"
        ),
        ["Redis and the shared rules know nothing of HTTP"] = new(
            ["Holdfast.Server/Redis/", "Holdfast.Resp/", "Holdfast.Core/"],
            $"{Http}|{StatusCode}",
            Except: ["Holdfast.Core/Telemetry/", "Holdfast.Core/Peers/"] // Kask's metrics have status codes, and peers speak HTTP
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
    [InlineData("Holdfast/Admin/A.cs", "if (store is CassandraSessionStore cassandra)")]
    [InlineData("Holdfast/Admin/A.cs", "if (engine is EmbeddedEngine)")]
    [InlineData("Holdfast/Admin/A.cs", "if (engine.Name == \"Cassandra\")")]
    [InlineData("Holdfast/Admin/A.cs", "using Holdfast.Engines.Cassandra;")]
    [InlineData("Holdfast/Hosting/A.cs", "using Holdfast.Cql;")]
    [InlineData("Holdfast/Hosting/A.cs", "var name = Cql.CqlCluster.ActivitySourceName;")]
    [InlineData("Holdfast/Hosting/A.cs", "if (_options.Cassandra is not null)")]
    [InlineData("Holdfast/Engines/Embedded/A.cs", "if (kind == StorageEngine.Embedded)")]
    [InlineData("Holdfast.Server/Redis/Commands/A.cs", "if (store.IsPlainKey(key))")]
    [InlineData("Holdfast.Core/Health/A.cs", "ISessionStore store,")]
    [InlineData("Holdfast.Server/Redis/Commands/A.cs", "throw Refuse($\"Kask's table cannot serve {name}\");")]
    [InlineData("Holdfast.Move/A.cs", "return \"Add a pattern to cassandra.atomic_keys.\";")]
    [InlineData("Holdfast/Engines/A.cs", "using Holdfast.Http;")]
    [InlineData("Holdfast.Server/Redis/A.cs", "using Holdfast.Http;")]
    [InlineData("Holdfast.Server/Redis/Commands/A.cs", "var problem = Http.ProblemDetails.NotFound;")]
    [InlineData("Holdfast.Server/Redis/A.cs", "return StatusCodes.Status200OK;")]
    [InlineData("Holdfast.Server/Redis/A.cs", "var status = 503;")]
    [InlineData("Holdfast.Core/Operations/A.cs", "return HttpStatusCode.NotFound;")]
    public void A_violation_is_found(string file, string line) =>
        Assert.Contains(s_rules.Values, rule => rule.AppliesTo(file) && rule.Forbids(line));

    /// <summary>The projects beside the program, without "Holdfast.". A new one is covered without a change here.</summary>
    private static string StoreProjects() =>
        string.Join(
            '|',
            SourceTree
                .Files("src", "Holdfast.*.csproj")
                .Select(project => Path.GetFileNameWithoutExtension(project)["Holdfast.".Length..])
                .Where(name => name is not ("Sessions" or "Systems") && !SourceTree.Program.Contains($"src/Holdfast.{name}"))
        );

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
