namespace Holdfast.Lab.Cql.Syntax;

/// <summary>A value as it is written.</summary>
internal abstract record Term;

internal enum LiteralKind
{
    String,
    Integer,
    Hex,
    Null,
}

/// <param name="Kind">How it was written, which decides the types it may become.</param>
/// <param name="Text">Its text, unquoted.</param>
internal sealed record Literal(LiteralKind Kind, string Text) : Term;

/// <param name="Index">Its place among the statement's bind markers.</param>
internal sealed record Marker(int Index) : Term;

/// <summary>A type as it is written, not yet looked up.</summary>
/// <param name="Name">A native type, list, set, map or frozen.</param>
/// <param name="Arguments">What stands between the angle brackets.</param>
internal sealed record TypeSyntax(string Name, IReadOnlyList<TypeSyntax> Arguments);
