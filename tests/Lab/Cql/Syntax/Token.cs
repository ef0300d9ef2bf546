namespace Holdfast.Lab.Cql.Syntax;

internal enum TokenKind
{
    End,
    Word,
    QuotedName,
    String,
    Integer,
    Hex,
    Symbol,
}

/// <param name="Kind">What it is.</param>
/// <param name="Text">A word in lower case, a string or a quoted name without its quotes, or else the text as written.</param>
/// <param name="Start">Where it begins in the query.</param>
internal readonly record struct Token(TokenKind Kind, string Text, int Start);
