using Xunit;

namespace Holdfast.Acceptance.Operations;

/// <summary>Each alert has a row in docs/fix/README.md, and a section in docs/fix with an explanation, a command with its output, and a remedy.</summary>
public sealed class RunbookTests
{
    private const string IndexPage = "README.md";

    /// <summary>The lines of each page, by the name of its file.</summary>
    private static Dictionary<string, string[]> Pages { get; } =
        Directory
            .GetFiles(RepositoryRoot.Combine("docs", "fix"), "*.md")
            .ToDictionary(file => new FileInfo(file).Name, file => File.ReadAllLines(file), StringComparer.Ordinal);

    [Theory]
    [MemberData(nameof(RuleTests.Names), MemberType = typeof(RuleTests))]
    public void The_section_of_an_alert_says_what_it_means_then_how_to_confirm_it_then_what_to_do(string alert)
    {
        string[] section = [.. Pages[PageOf(alert)].SkipWhile(line => line != $"## {alert}").Skip(1).TakeWhile(line => !line.StartsWith('#'))];
        int action = Array.FindIndex(section, line => line.StartsWith("**Do.**", StringComparison.Ordinal));

        Assert.True(action > 0, $"{alert}: no section says what to do");
        Assert.True(char.IsLetter(section.First(line => line.Length > 0)[0]), $"{alert}: the section does not begin with its meaning");
        Assert.True(HasCommandWithOutput(section[..action]), $"{alert}: no command with its output tells how to confirm it");
        Assert.DoesNotContain(section[..action], line => line.StartsWith("**Undo.**", StringComparison.Ordinal));
    }

    /// <summary>Released alerts link to the anchor of that row.</summary>
    [Theory]
    [MemberData(nameof(RuleTests.Names), MemberType = typeof(RuleTests))]
    public void The_index_has_a_row_that_explains_an_alert_and_links_to_its_section(string alert)
    {
        string anchor = alert.ToLowerInvariant();
        string row = Assert.Single(Pages[IndexPage], line => line.Contains($"<a id=\"{anchor}\">", StringComparison.Ordinal));

        Assert.StartsWith($"| <a id=\"{anchor}\"></a>[{alert}]({PageOf(alert)}#{anchor}) | ", row, StringComparison.Ordinal);
        Assert.EndsWith(". |", row, StringComparison.Ordinal);
    }

    [Fact]
    public void An_undo_stands_only_where_there_is_something_to_undo() =>
        Assert.DoesNotContain(
            Pages.Values.SelectMany(lines => lines),
            line => line == "**Undo.**" || line.StartsWith("**Undo.** Nothing", StringComparison.Ordinal)
        );

    [Fact]
    public void The_index_begins_with_users_who_get_logged_out()
    {
        string firstRow = Pages[IndexPage].SkipWhile(line => !line.StartsWith("|---", StringComparison.Ordinal)).ElementAt(1);

        Assert.Contains("Users get logged out", firstRow, StringComparison.Ordinal);
        Assert.Contains("(logged-out.md)", firstRow, StringComparison.Ordinal);
    }

    /// <summary>The name of the only file in docs/fix that has a section for the alert.</summary>
    internal static string PageOf(string alert) =>
        Assert.Single(Pages.Keys, page => Array.Exists(Pages[page], line => line == $"## {alert}"));

    /// <summary>A block in which a line follows a command and is none itself.</summary>
    private static bool HasCommandWithOutput(string[] lines)
    {
        int begin = Array.FindIndex(lines, line => line.TrimStart() == "```console");
        string[] block = begin < 0 ? [] : [.. lines.Skip(begin + 1).TakeWhile(line => line.TrimStart() != "```")];
        return block.Zip(block.Skip(1)).Any(pair => IsCommand(pair.First) && !IsCommand(pair.Second) && pair.Second.Trim().Length > 0);
    }

    private static bool IsCommand(string line) => line.TrimStart().StartsWith("$ ", StringComparison.Ordinal);
}
