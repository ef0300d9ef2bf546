using System.Text.RegularExpressions;

namespace Holdfast.Configuration;

/// <summary>The variables that the shipped units of systemd give to Holdfast. A check in a shell would not see them otherwise.</summary>
internal static partial class UnitEnvironment
{
    private const string Folder = "/etc/holdfast";

    /// <summary>Returns the unit's <c>EnvironmentFile</c>, or null if no unit has this configuration file.</summary>
    public static string? FileFor(string configuration) =>
        Path.GetRelativePath(Folder, configuration) switch
        {
            "holdfast.yaml" => Path.Combine(Folder, "environment"),
            "proxy.yaml" => Path.Combine(Folder, "proxy-environment"),
            _ => null,
        };

    /// <summary>Reads assignments as systemd.exec(5) describes them. A later one wins.</summary>
    public static Dictionary<string, string> Parse(string text)
    {
        Dictionary<string, string> variables = new(StringComparer.Ordinal);
        foreach (Match assignment in Assignment().Matches(text.ReplaceLineEndings("\n")))
        {
            variables[assignment.Groups["name"].Value] = string.Concat(
                assignment
                    .Groups["part"]
                    .Captures.Select(part =>
                        part.Value switch
                        {
                            ['\'', .. var inner, '\''] => inner,
                            ['"', .. var inner, '"'] => EscapeInQuotes().Replace(inner, "$1"),
                            var bare => Escape().Replace(bare.TrimEnd(' ', '\t'), "$1"),
                        }
                    )
            );
        }

        return variables;
    }

    /// <summary>Quotes count only before the first bare character.</summary>
    [GeneratedRegex(
        """^[ \t]*(?<name>\w+)[ \t]*=[ \t]*(?:(?<part>'[^']*'|"(?:[^"\\]|\\.)*")[ \t]*)*(?<part>(?:[^\n\\]|\\.)*)""",
        RegexOptions.Multiline | RegexOptions.Singleline
    )]
    private static partial Regex Assignment();

    [GeneratedRegex(@"\\(?:\n|([""\\`$]))")]
    private static partial Regex EscapeInQuotes();

    [GeneratedRegex(@"\\(?:\n|(.))")]
    private static partial Regex Escape();
}
