using Xunit;

namespace Holdfast.Acceptance.Operations;

/// <summary>Each alert in docs/fix/README.md has an explanation, a command with its output, and a remedy.</summary>
public sealed class RunbookTests
{
    private static string[] Lines { get; } = File.ReadAllLines(RepositoryRoot.Combine("docs/fix/README.md"));

    [Theory]
    [MemberData(nameof(RuleTests.Names), MemberType = typeof(RuleTests))]
    public void The_section_of_an_alert_says_what_it_means_then_how_to_confirm_it_then_what_to_do(string alert)
    {
        string[] section = [.. Lines.SkipWhile(line => line != $"### {alert}").Skip(1).TakeWhile(line => !line.StartsWith('#'))];
        int action = Array.FindIndex(section, line => line.StartsWith("**Do.**", StringComparison.Ordinal));

        Assert.True(action > 0, $"{alert}: no section says what to do");
        Assert.True(char.IsLetter(section.First(line => line.Length > 0)[0]), $"{alert}: the section does not begin with its meaning");
        Assert.True(HasCommandWithOutput(section[..action]), $"{alert}: no command with its output tells how to confirm it");
        Assert.DoesNotContain(section[..action], line => line.StartsWith("**Undo.**", StringComparison.Ordinal));
    }

    [Fact]
    public void An_undo_stands_only_where_there_is_something_to_undo() =>
        Assert.DoesNotContain(Lines, line => line == "**Undo.**" || line.StartsWith("**Undo.** Nothing", StringComparison.Ordinal));

    [Fact]
    public void The_page_begins_with_users_who_get_logged_out() =>
        Assert.Equal("## Users get logged out", Lines.First(line => line.StartsWith("## ", StringComparison.Ordinal)));

    /// <summary>A block in which a line follows a command and is none itself.</summary>
    private static bool HasCommandWithOutput(string[] lines)
    {
        int begin = Array.FindIndex(lines, line => line.TrimStart() == "```console");
        string[] block = begin < 0 ? [] : [.. lines.Skip(begin + 1).TakeWhile(line => line.TrimStart() != "```")];
        return block.Zip(block.Skip(1)).Any(pair => IsCommand(pair.First) && !IsCommand(pair.Second) && pair.Second.Trim().Length > 0);
    }

    private static bool IsCommand(string line) => line.TrimStart().StartsWith("$ ", StringComparison.Ordinal);
}
