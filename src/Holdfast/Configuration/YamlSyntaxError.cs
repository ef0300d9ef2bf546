namespace Holdfast.Configuration;

/// <summary>Why a text is not YAML, in the words of its writer where the cause is a common one.</summary>
internal sealed record YamlSyntaxError(int Line, string Message)
{
    public const char NoBreakSpace = '\u00A0';
    public const string HasNoBreakSpace =
        "this line has a no-break space (U+00A0), as text from a web page can: type a plain space";

    /// <summary>
    /// The parser returns the start of the value and the position of the failure. The error is at the second position, unless that is the
    /// end of the file.
    /// </summary>
    public static YamlSyntaxError Explain(string text, int started, int failed, string message)
    {
        var lines = text.TrimEnd().Split('\n');
        var first = Math.Clamp(started - 1, 0, lines.Length - 1);

        // For some tabs, the parser names the cause but no position.
        var tab = Array.FindIndex(lines, first, line => line.AsSpan(0, line.Length - line.TrimStart().Length).Contains('\t'));
        if (tab >= 0 && (tab <= failed || message.Contains("tab as indentation", StringComparison.Ordinal)))
        {
            return new(tab + 1, "a tab indents this line: YAML allows only spaces there");
        }

        var line = failed >= 1 && failed <= lines.Length ? failed : Math.Clamp(started, 1, lines.Length);
        if (lines[line - 1].StartsWith("```", StringComparison.Ordinal))
        {
            return new(line, "this is a code fence of Markdown: remove the lines with ```");
        }

        // Without a plain space after its colon, a key is text that goes on in the next line. The parser fails only there.
        var space = Array.FindLastIndex(lines, line - 1, one =>
            one.Contains($":{NoBreakSpace}", StringComparison.Ordinal) && !one.TrimStart().StartsWith('#')
        );
        return space >= 0 ? new(space + 1, HasNoBreakSpace) : new(line, $"not valid YAML: {SettingFormat.Abbreviate(message)}");
    }
}
