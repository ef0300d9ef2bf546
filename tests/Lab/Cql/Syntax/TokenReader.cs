using System.Collections.Frozen;

namespace Holdfast.Lab.Cql.Syntax;

/// <summary>A place in a query's tokens. A "text" here is a keyword in lower case, or a symbol.</summary>
internal sealed class TokenReader(string query)
{
    /// <summary>Cassandra 4.0 takes these words as names only in quotes (src/antlr). Kask's table, <c>values</c>, is none of them.</summary>
    private static readonly FrozenSet<string> s_reserved = (
        "select from where and entries full insert update with limit using use set begin unlogged batch apply truncate "
        + "delete in create keyspace schema columnfamily table materialized view index on to drop primary into alter rename "
        + "add order by asc desc allow if is grant of revoke modify authorize describe execute norecursive token null not "
        + "nan infinity or true false"
    )
        .Split(' ')
        .ToFrozenSet(StringComparer.Ordinal);

    private readonly List<Token> _tokens = Lexer.Read(query);
    private int _at;

    public Token Current => _tokens[_at];

    /// <summary>Takes the next tokens if they are exactly these texts.</summary>
    public bool Take(params ReadOnlySpan<string> texts)
    {
        for (var i = 0; i < texts.Length; i++)
        {
            if (_tokens[_at + i] is not { Kind: TokenKind.Word or TokenKind.Symbol } token || token.Text != texts[i])
            {
                return false;
            }
        }

        _at += texts.Length;
        return true;
    }

    public void Expect(string text)
    {
        if (!Take(text))
        {
            throw Unexpected();
        }
    }

    /// <summary>Takes the next token, which must be of this kind, and returns its text.</summary>
    public string Read(TokenKind kind) => Current.Kind == kind ? _tokens[_at++].Text : throw Unexpected();

    public string Name() =>
        Read(Current.Kind == TokenKind.Word && !s_reserved.Contains(Current.Text) ? TokenKind.Word : TokenKind.QuotedName);

    /// <summary>Reads one item or more.</summary>
    public List<T> Separated<T>(Func<T> item, string separator = ",")
    {
        List<T> items = [item()];
        while (Take(separator))
        {
            items.Add(item());
        }

        return items;
    }

    public CqlException Unexpected() =>
        CqlException.Syntax(
            Current.Kind == TokenKind.End
                ? "The statement ends too early"
                : $"'{Current.Text[..Math.Min(Current.Text.Length, 40)]}' at {Current.Start} is wrong, or not part of the lab"
        );
}
