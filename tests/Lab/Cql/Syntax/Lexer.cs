using System.Text.RegularExpressions;

namespace Holdfast.Lab.Cql.Syntax;

/// <summary>Cuts a query into tokens. Any character that begins no other token is a symbol, which the parser may refuse.</summary>
internal static partial class Lexer
{
    public static List<Token> Read(string query) =>
        [.. Tokens().Matches(query).Select(ToToken), new Token(TokenKind.End, "", query.Length)];

    private static Token ToToken(Match match)
    {
        var kind = Enum.GetValues<TokenKind>().First(kind => match.Groups[kind.ToString()].Success);
        var text = kind switch
        {
            TokenKind.Word => match.Value.ToLowerInvariant(),
            TokenKind.String => match.Value[1..^1].Replace("''", "'", StringComparison.Ordinal),
            TokenKind.QuotedName => match.Value[1..^1].Replace("\"\"", "\"", StringComparison.Ordinal),
            _ => match.Value,
        };
        return new Token(kind, text, match.Index);
    }

    /// <summary>Each group has the name of a <see cref="TokenKind"/>.</summary>
    [GeneratedRegex(
        """
            (?<Word>[a-zA-Z][a-zA-Z0-9_]*)
            | (?<QuotedName>"(?>[^"]+|"")+")
            | (?<String>'(?>[^']+|'')*')
            | (?<Hex>0[xX][0-9a-fA-F]*)
            | (?<Integer>-?[0-9]+)
            | (?<Symbol><=|[^\x20\t\r\n])
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex Tokens();
}
