using System.Text.RegularExpressions;
using Xunit;

namespace Holdfast.Tests.Architecture;

/// <summary>What the folders of the program must not know, as docs/internals/architecture.md lists it.</summary>
/// <remarks>A namespace is found in a <c>using</c>, and also before a type, where "Holdfast." can be left out.</remarks>
public sealed class BoundaryTests
{
    private const string Root = "src/Holdfast/";

    /// <summary>Of the framework's HTTP namespaces, Redis/ needs the TLS feature of a connection.</summary>
    private const string Http = @"(?<!AspNetCore\.)\bHttp\.[A-Z]|\bHoldfast\.Http\b|\bHttp(Context|Request|Response|Methods)\b";

    /// <summary>By name, or as a number that is called a status or a code.</summary>
    private const string StatusCode = @"\b(Http)?StatusCodes?\b|(?i:status|code)\w*\W+(is\W+)?[1-5]\d\d\b";

    private static readonly Dictionary<string, Rule> s_rules = new()
    {
        ["only Engines/ names a store's class or an engine's class"] = new(
            file => !IsIn(file, "Engines"),
            @"\b(?!ISessionStore\b)[A-Z]\w*SessionStore\b|\b(?!IEngine\b|StorageEngine\b)[A-Z]\w*Engine\b|\bEngines\.(?!Features\b)[A-Z]"
        ),

        // Configuration/ holds the options of the stores.
        ["only Engines/ uses the projects of the stores"] = new(
            file => !IsIn(file, "Engines") && !IsIn(file, "Configuration"),
            $@"\bHoldfast\.({StoreProjects()})\b|(?<![\w.])({StoreProjects()})\.[A-Z]"
        ),
        ["only the choice of the engine asks which one it is"] = new(
            file => !IsIn(file, "Configuration") && file != "Engines/EngineChoice.cs",
            @"\bStorageEngine\b|\bStorage\b\W+Engine\b|(?i:engine)\.(Name|GetType\(\)) *(==|!=|is\b|switch\b)"
        ),
        ["only Engines/ reads the settings of an engine"] = new(
            file => !IsIn(file, "Engines") && !IsIn(file, "Configuration"),
            @"(?i:options)\.(Cassandra|Storage)\b"
        ),

        // StringEntries is the store of an old Holdfast, and has the rules of that.
        ["the program asks a store for its needs, and knows no plain key"] = new(
            file => file != "Move/Old/StringEntries.cs",
            @"\bIsPlain(Key|Name)?\b|\bPlainEntryStore\b|\bISessionStore\b|\bGetFeature\b|\bKeepsDefaultLife\b|(?<!Capabilities)\.May(Lag|ReadUnconfirmed)\b"
        ),

        // Configuration/ and Commands/ describe the settings and options of each engine.
        ["only a store says what it cannot do"] = new(
            file => !IsIn(file, "Engines") && !IsIn(file, "Configuration") && !IsIn(file, "Commands"),
            @"""[^""]*(Kask's|(?i:cassandra)|PostgreSQL|RocksDB|atomic.keys|nodetool)"
        ),
        ["Engines/ knows no door"] = new(file => IsIn(file, "Engines"), $@"{Http}|\bHoldfast\.Redis\b|(?<![\w.])Redis\.[A-Z]"),
        ["Redis/ knows nothing of HTTP"] = new(file => IsIn(file, "Redis"), $"{Http}|{StatusCode}"),
        ["Scripting/ knows no door"] = new(
            file => IsIn(file, "Scripting"),
            $@"{Http}|\bHoldfast\.Redis\b|(?<![\w.])Redis\.[A-Z]"
        ),
        ["Operations/ and Messaging/ know no door"] = new(
            file => IsIn(file, "Operations") || IsIn(file, "Messaging"),
            $@"{Http}|{StatusCode}|\bHoldfast\.Redis\b|(?<![\w.])Redis\.[A-Z]|\bAspNetCore\b"
        ),
    };

    public static TheoryData<string> Rules => [.. s_rules.Keys];

    [Theory]
    [MemberData(nameof(Rules))]
    public void The_program_keeps_the_rule(string name)
    {
        var rule = s_rules[name];
        var files = SourceTree.Files(Root, "*.cs").Select(path => path[Root.Length..]).Where(rule.AppliesTo).ToList();
        var violations = files.SelectMany(file =>
            SourceTree.Read(Root + file).Split('\n').Where(rule.Forbids).Select(line => $"{file}: {line.Trim()}")
        );

        Assert.NotEmpty(files);
        Assert.Equal("", string.Join('\n', violations));
    }

    [Theory]
    [InlineData("Admin/A.cs", "if (store is CassandraSessionStore cassandra)")]
    [InlineData("Admin/A.cs", "if (engine is EmbeddedEngine)")]
    [InlineData("Admin/A.cs", "if (engine.Name == \"Cassandra\")")]
    [InlineData("Admin/A.cs", "using Holdfast.Engines.Cassandra;")]
    [InlineData("Hosting/A.cs", "using Holdfast.Cql;")]
    [InlineData("Hosting/A.cs", "var name = Cql.CqlCluster.ActivitySourceName;")]
    [InlineData("Hosting/A.cs", "if (_options.Cassandra is not null)")]
    [InlineData("Engines/Embedded/A.cs", "if (kind == StorageEngine.Embedded)")]
    [InlineData("Redis/Commands/A.cs", "if (store.IsPlainKey(key))")]
    [InlineData("Health/A.cs", "ISessionStore store,")]
    [InlineData("Redis/Commands/A.cs", "throw Refuse($\"Kask's table cannot serve {name}\");")]
    [InlineData("Move/A.cs", "return \"Add a pattern to cassandra.atomic_keys.\";")]
    [InlineData("Engines/A.cs", "using Holdfast.Http;")]
    [InlineData("Redis/A.cs", "using Holdfast.Http;")]
    [InlineData("Redis/Commands/A.cs", "var problem = Http.ProblemDetails.NotFound;")]
    [InlineData("Redis/A.cs", "return StatusCodes.Status200OK;")]
    [InlineData("Redis/A.cs", "var status = 503;")]
    [InlineData("Operations/A.cs", "using Holdfast.Http;")]
    [InlineData("Operations/A.cs", "using Holdfast.Redis.Protocol;")]
    [InlineData("Operations/A.cs", "void Answer(HttpContext context)")]
    [InlineData("Operations/A.cs", "return HttpStatusCode.NotFound;")]
    public void A_violation_is_found(string file, string line) =>
        Assert.Contains(s_rules.Values, rule => rule.AppliesTo(file) && rule.Forbids(line));

    private static bool IsIn(string file, string folder) => file.StartsWith($"{folder}/", StringComparison.Ordinal);

    /// <summary>The projects beside the program, without "Holdfast.". A new one is covered without a change here.</summary>
    private static string StoreProjects() =>
        string.Join(
            '|',
            SourceTree
                .Files("src", "Holdfast.*.csproj")
                .Select(project => Path.GetFileNameWithoutExtension(project)["Holdfast.".Length..])
                .Where(name => name is not ("Sessions" or "Systems"))
        );

    /// <param name="AppliesTo">Gets the path below src/Holdfast.</param>
    private sealed record Rule(Func<string, bool> AppliesTo, string Pattern)
    {
        /// <summary>A comment may mention anything.</summary>
        public bool Forbids(string line) =>
            !line.TrimStart().StartsWith("//", StringComparison.Ordinal) && Regex.IsMatch(line, Pattern);
    }
}
