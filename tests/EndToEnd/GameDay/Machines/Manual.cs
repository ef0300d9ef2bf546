using System.Text.RegularExpressions;
using Xunit;

namespace Holdfast.Acceptance.GameDay.Machines;

/// <summary>The commands of the manual's pages. The game day runs them as they stand there, so the two cannot drift apart.</summary>
internal static partial class Manual
{
    public static string[] OneMachine(string heading) => Read("operate/one-machine.md", heading);

    public static string[] FirstDay(string heading) => Read("operate/production.md", heading);

    public static string[] Years(string heading) => Read("operate/three-machines.md", heading);

    /// <summary>Looks in all pages of docs/fix. Only one of them may have the heading.</summary>
    public static string[] Runbook(string heading) =>
        BlocksBelow(heading, Directory.GetFiles(RepositoryRoot.Combine("docs", "fix"), "*.md"));

    /// <summary>The packages of Debian that a command installs.</summary>
    public static string[] PackagesOf(string command) =>
        [.. command.Split('\n')[0].Split(' ').Skip(3).Where(word => !word.Contains('/'))];

    private static string[] Read(string page, string heading) => BlocksBelow(heading, [RepositoryRoot.Combine("docs", page)]);

    /// <summary>The blocks of shell commands below a heading or a page's title, up to the next heading.</summary>
    private static string[] BlocksBelow(string heading, string[] files)
    {
        var sections = files.SelectMany(file => Heading().Split(File.ReadAllText(file).ReplaceLineEndings("\n")));
        var section = Assert.Single(sections, text => text.StartsWith($"{heading}\n", StringComparison.Ordinal));
        return [.. Block().Matches(section).Select(block => block.Groups[1].Value.Trim())];
    }

    [GeneratedRegex(@"\A# |^##+ ", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex("```sh\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex Block();
}
