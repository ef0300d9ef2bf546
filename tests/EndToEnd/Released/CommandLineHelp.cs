using System.Text.RegularExpressions;
using Xunit;

namespace Holdfast.Acceptance.Released;

/// <summary>The commands and options that <c>--help</c> shows, as lines such as <c>holdfast status --wait</c>.</summary>
internal static partial class CommandLineHelp
{
    public static async Task<List<string>> ListAsync(params string[] command)
    {
        var help = await Testing.HoldfastProcess.RunAsync(Path.GetTempPath(), [.. command, "--help"]);
        Assert.True(help.ExitCode == 0, help.Error);
        string name = string.Join(' ', command.Prepend("holdfast"));
        List<string> lines = [name];
        foreach (string row in FirstColumn(help.Output, "Options"))
        {
            lines.AddRange(Option().Matches(row).Select(option => $"{name} {option.Value}"));
        }

        foreach (string row in FirstColumn(help.Output, "Commands"))
        {
            lines.AddRange(await ListAsync([.. command, row.Split(' ', ',')[0]]));
        }

        return lines;
    }

    private static IEnumerable<string> FirstColumn(string help, string heading) =>
        help.Split("\n\n")
            .Where(section => section.StartsWith(heading, StringComparison.Ordinal))
            .SelectMany(section => section.Split('\n', StringSplitOptions.RemoveEmptyEntries).Skip(1))
            .Select(line => line[2..].Split("  ")[0])
            .Where(cell => cell.Length > 0);

    [GeneratedRegex(@"(?<=^|, )-[^ ,]+")]
    private static partial Regex Option();
}
