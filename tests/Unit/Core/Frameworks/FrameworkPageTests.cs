using System.Text.RegularExpressions;
using Holdfast.Frameworks;
using Xunit;

namespace Holdfast.Tests.Frameworks;

/// <summary>Compares the manual with the table of frameworks.</summary>
public sealed class FrameworkPageTests
{
    private const string Marker =
        "<!-- Written by a test: `HOLDFAST_WRITE_PAGES=1 ./test Unit`. It fails when the tables and the program differ. -->\n";

    private static readonly string s_guide = File.ReadAllText(RepositoryRoot.Combine("docs/connect/frameworks.md"));
    private static readonly string s_readme = File.ReadAllText(RepositoryRoot.Combine("README.md"));

    [Fact]
    public void The_reference_has_the_table()
    {
        var path = RepositoryRoot.Combine("docs/reference/frameworks.md");
        var page = File.ReadAllText(path);
        var start = page.IndexOf(Marker, StringComparison.Ordinal) + Marker.Length;
        if (Environment.GetEnvironmentVariable("HOLDFAST_WRITE_PAGES") == "1")
        {
            File.WriteAllText(path, page[..start] + Tables());
        }

        Assert.Equal(Tables(), File.ReadAllText(path)[start..]);
    }

    [Fact]
    public void The_guide_says_for_each_framework_what_its_logout_must_call_and_what_else_it_needs() =>
        Assert.All(FrameworkTable.All, row =>
        {
            var section = Regex.Match(s_guide, $@"(?s)\n## {Regex.Escape(row.Title)}\n\n(.*?)(\n## |\z)").Groups[1].Value;
            var text = section is "" ? Regex.Match(s_guide, $@"\n\| {Regex.Escape(row.Title)}\b.*").Value : section;
            var words = Regex.Replace(text, @"`|\[|\]\([^)]*\)", "");

            Assert.True(words is not "", $"The guide has no section and no row for {row.Title}.");
            Assert.Contains(row.DeletedBy ?? "", words, StringComparison.Ordinal);
            Assert.Contains(row.NeedsForFinalLogouts ?? "", words, StringComparison.Ordinal);
        });

    [Fact]
    public void The_README_names_each_framework_that_has_a_section()
    {
        var rows = Regex.Matches(s_readme.Split("\n## Your framework\n")[1].Split("\n## ")[0], @"\n\| \[([^\],]+)");

        Assert.Equal(
            FrameworkTable
                .All.Select(row => row.Title)
                .Where(title => s_guide.Contains($"\n## {title}\n", StringComparison.Ordinal))
                .Order(StringComparer.Ordinal),
            rows.Select(row => row.Groups[1].Value).Distinct().Order(StringComparer.Ordinal)
        );
    }

    [Fact]
    public void Neither_the_README_nor_the_guide_asks_for_the_name_of_a_framework() =>
        Assert.DoesNotContain("--framework", s_readme + s_guide, StringComparison.Ordinal);

    [Fact]
    public void The_guide_warns_of_exactly_the_frameworks_that_may_drop_the_cookie()
    {
        var lines = s_guide.Split("| after a failed read |")[1].Split("\n\n")[0].Split('\n')[2..];

        Assert.All(lines, line =>
            Assert.Equal(
                FrameworkTable.All.Single(row => line.StartsWith($"| {row.Title} ", StringComparison.Ordinal)).MayDropCookie,
                line.Contains("**", StringComparison.Ordinal)
            )
        );
    }

    private static string Tables() =>
        Table(
            "Keys and cookies",
            ("name for `--framework`", row => $"`{row.Name}`"),
            ("key prefix by default", row => Join(row.Keys.Select(form => form.Pattern is "" ? "nothing" : $"`{form.Pattern}`"))),
            ("characters in the id", row =>
                row.Id.MinLength == row.Id.MaxLength ? $"{row.Id.MinLength}" : $"{row.Id.MinLength} to {row.Id.MaxLength}"
            ),
            ("key prefix if you pass `prefix=shop`", row => $"`{row.PrefixesFor("shop").Last()}`"),
            ("cookie, and what it contains", row => $"`{row.CookieName}`: {row.Cookie.Description}")
        )
        + Table(
            "Logouts",
            ("call this to delete the session", row =>
                row.DeletedBy is { } call ? AsCode(call) : "none: it saves an empty session"
            ),
            ("reuses the session id after a logout", row => row.Reuse switch
                {
                    IdReuse.Never => "no",
                    IdReuse.ForGuests => "only until the next login",
                    _ => "yes",
                }),
            ("Holdfast can make the logout final", row => row.NeedsForFinalLogouts is { } need ? $"only {AsCode(need)}" : "yes")
        )
        + Table("Stored sessions", ("how each page extends the TTL", row => row.Renewal switch
                {
                    RenewalStyle.None => "nothing",
                    RenewalStyle.Expire => "`EXPIRE`",
                    RenewalStyle.Save => "a save",
                    _ => "a save and `PEXPIREAT`",
                }), ("formats that Holdfast can search", row => Join(row.Format.Serializers.Select(serializer => serializer.Name))), ("field with the user's id", row => row.Format.Logins is [var login, ..] ? $"`{login.Name}`" : "–"));

    private static string AsCode(string words) => Regex.Replace(words, @"\w+[._(][^ ,]*( = 1)?", "`$0`");

    private static string Join(IEnumerable<string> items) => string.Join(", ", items);

    private static string Table(string title, params (string Head, Func<Framework, string> Cell)[] columns) =>
        $"\n## {title}\n\n| framework | {string.Join(" | ", columns.Select(column => column.Head))} |\n|---|{string.Concat(columns.Select(_ => "---|"))}\n"
        + string.Concat(
            FrameworkTable.All.Select(row =>
                $"| {row.Title} | {string.Join(" | ", columns.Select(column => column.Cell(row)))} |\n"
            )
        );
}
