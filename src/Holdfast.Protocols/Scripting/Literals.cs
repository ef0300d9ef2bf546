using System.Text.RegularExpressions;

namespace Holdfast.Protocols.Scripting;

/// <summary>Rewrites the literals that the library reads differently from Lua 5.1. No line moves.</summary>
internal static partial class Literals
{
    public static string Normalize(string source) => Token().Replace(source, Rewrite);

    private static string Rewrite(Match token)
    {
        if (token.Groups["hex"].Success)
        {
            return token.Value + " "; // the library refuses most signs right after the digits
        }

        // In Lua 5.1, a backslash before any other character means that character.
        return token.Groups["quoted"].Success ? Escape().Replace(token.Value, "${known}${plain}") : token.Value;
    }

    /// <summary>What is not closed reaches to the end, so that no part of the text is searched twice.</summary>
    [GeneratedRegex(
        """
            (?:--)?\[(?<level>=*)\[.*?(?:\]\k<level>\]|\z)
            | --[^\r\n]*
            | (?<quoted>"(?>[^"\\]+|\\.)*"?|'(?>[^'\\]+|\\.)*'?)
            | (?<hex>\b0[xX][0-9a-zA-Z]+)
            """,
        RegexOptions.Singleline | RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex Token();

    [GeneratedRegex("""(?<known>\\[abfnrtv\\"'0-9\r\n])|\\(?<plain>.)""", RegexOptions.Singleline)]
    private static partial Regex Escape();
}
