using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Configuration;
using Xunit;

namespace Holdfast.Tests.Configuration;

/// <summary>The tables of docs/reference/settings.md contain all settings.</summary>
public sealed class ReferencePageTests
{
    private const string Marker = "<!-- Written by a test: `HOLDFAST_WRITE_PAGES=1 ./test Unit`. It fails when the tables and the program differ. -->\n";

    private static readonly (string Title, Func<Setting, string, bool> Contains)[] s_tables =
    [
        ("Service and HTTP", (setting, section) => setting.IsKaskKey && section != "cassandra"),
        ("Access", (setting, section) => !setting.IsKaskKey && section is "tls" or "access"),
        ("Storage", (_, section) => section is "storage" or "backup"),
        ("Limits", (_, section) => section == "limits"),
        ("Redis clients", (_, section) => section is "redis" or "listing"),
        ("Sessions", (_, section) => section == "sessions"),
        ("Running it", (_, section) => section is "readiness" or "shutdown" or "canary" or "session_loss" or "admin" or "http"),
        ("Telemetry", (_, section) => section == "telemetry"),
        ("The proxy", (_, section) => section == "proxy"),
        ("Moving in", (_, section) => section == "move"),
        ("PostgreSQL", (_, section) => section == "postgres"),
        ("Cassandra, as Kask has it", (setting, section) => setting.IsKaskKey && section == "cassandra"),
        ("Cassandra, beyond Kask", (setting, section) => !setting.IsKaskKey && section is "cassandra" or "health"),
    ];

    [Fact]
    public void The_page_says_what_the_program_does()
    {
        var path = RepositoryRoot.Combine("docs/reference/settings.md");
        var page = File.ReadAllText(path).ReplaceLineEndings("\n");
        var start = page.IndexOf(Marker, StringComparison.Ordinal) + Marker.Length;
        if (Environment.GetEnvironmentVariable("HOLDFAST_WRITE_PAGES") == "1")
        {
            File.WriteAllText(path, page[..start] + Tables());
        }

        Assert.Equal(Tables(), File.ReadAllText(path)[start..]);
    }

    [Fact]
    public void Every_setting_is_on_the_page_once()
    {
        var page = Tables();

        Assert.All(Settings.All, setting => Assert.Equal(2, page.Split($"| `{setting.Path}` |").Length));
    }

    [Fact]
    public void Every_default_is_a_value_that_its_own_setting_takes()
    {
        HoldfastOptions defaults = new();

        Assert.All(Settings.All.Where(setting => setting.Show(defaults) is not null && setting.Path != "cassandra.hosts"), setting =>
            Assert.Null(setting.Apply(new SettingEntry(setting.Path, 1, TextKind.Variable, setting.Show(defaults)!.Trim('"')), new HoldfastOptions())));
    }

    /// <summary>An error message explains the syntax of its value. The page does so once, above the tables.</summary>
    private static string WithoutSyntax(string description) => Regex.Replace(
        description,
        @"^a (?=whole|time with)|(?<=time) with its unit|, such as (100ms|15m|1048576) ?.*|, or a time such as \w+$| \(yes or no.*",
        "");

    private static string Tables()
    {
        HoldfastOptions defaults = new();
        StringBuilder page = new();
        foreach (var (title, contains) in s_tables)
        {
            page.Append($"\n## {title}\n\n| key | value | default | what it does |\n|---|---|---|---|\n");
            foreach (var setting in Settings.All.Where(setting => contains(setting, setting.Sections.FirstOrDefault(""))))
            {
                var value = setting.Show(defaults) is { } shown ? $"`{shown}`" : "–";
                page.Append($"| `{setting.Path}` | {WithoutSyntax(setting.Description)} | {value} | {setting.Summary} |\n");
            }
        }

        return page.ToString();
    }
}
