namespace Holdfast.Lab.Cql.Syntax;

/// <summary>What a query asks for: the root of its syntax tree.</summary>
internal abstract record Statement;

/// <param name="Keyspace">The keyspace before the dot, or null for the one in use.</param>
/// <param name="Name">The table.</param>
internal sealed record TableName(string? Keyspace, string Name);

/// <param name="From">The table.</param>
/// <param name="Selectors">What to return; empty for <c>*</c>.</param>
/// <param name="Where">Conditions, all of which hold.</param>
/// <param name="Limit">Rows at most.</param>
internal sealed record SelectStatement(
    TableName From,
    IReadOnlyList<Selector> Selectors,
    IReadOnlyList<Relation> Where,
    Term? Limit
) : Statement;

internal enum SelectorKind
{
    Column,
    Ttl,
    WriteTime,
    Token,
    Now,
}

/// <param name="Kind">The column itself, or a function.</param>
/// <param name="Column">The column; empty for <c>now()</c>.</param>
internal sealed record Selector(SelectorKind Kind, string Column);

internal enum RelationKind
{
    /// <summary><c>column = value</c>.</summary>
    Equal,

    /// <summary><c>token(column) &gt; value</c>.</summary>
    TokenAfter,

    /// <summary><c>token(column) &lt;= value</c>.</summary>
    TokenUpTo,
}

internal sealed record Relation(string Column, RelationKind Kind, Term Value);

internal sealed record UsingClause(Term? Timestamp, Term? TimeToLive);

/// <summary><c>column = value</c> in a statement that writes.</summary>
internal sealed record ColumnTerm(string Column, Term Value);

internal sealed record InsertStatement(
    TableName Into,
    IReadOnlyList<string> Columns,
    IReadOnlyList<Term> Values,
    UsingClause Using
) : Statement;

/// <param name="Table">The table.</param>
/// <param name="Using">Timestamp and TTL.</param>
/// <param name="Assignments">Columns and their new values.</param>
/// <param name="Where">Which row.</param>
/// <param name="Condition">What follows IF in a lightweight transaction.</param>
internal sealed record UpdateStatement(
    TableName Table,
    UsingClause Using,
    IReadOnlyList<ColumnTerm> Assignments,
    IReadOnlyList<ColumnTerm> Where,
    ColumnTerm? Condition
) : Statement;

internal sealed record DeleteStatement(TableName From, UsingClause Using, IReadOnlyList<ColumnTerm> Where) : Statement;

internal sealed record UseStatement(string Keyspace) : Statement;

internal sealed record TruncateStatement(TableName Table) : Statement;
