using System.Globalization;
using Holdfast.Lab.Cql.Syntax;
using Holdfast.Lab.Protocol.Types;

namespace Holdfast.Lab.Cql.Types;

/// <summary>Literals as the bytes of a type, or Cassandra's refusal.</summary>
internal static class LiteralReader
{
    /// <param name="literal">Not null.</param>
    /// <param name="type">What it has to become.</param>
    /// <param name="receiver">The column it is for, to name it in a refusal.</param>
    public static byte[] Read(Literal literal, CqlType type, string receiver)
    {
        if (type is not NativeType { Kind: var kind } || !Fits(literal.Kind, kind))
        {
            throw CqlException.Invalid(
                $"Invalid {literal.Kind.ToString().ToUpperInvariant()} constant ({literal.Text}) for \"{receiver}\" of type {type}");
        }

        return Parse(literal.Text, kind) ?? throw CqlException.Invalid(Unable(kind, literal.Text));
    }

    private static bool Fits(LiteralKind literal, NativeKind type) => literal switch
    {
        LiteralKind.String => type is NativeKind.Text,
        LiteralKind.Integer => type is NativeKind.Bigint or NativeKind.Int,
        LiteralKind.Hex => type is NativeKind.Blob,
        _ => false,
    };

    private static string Unable(NativeKind kind, string text) => kind switch
    {
        NativeKind.Blob => "An hex string representing bytes must have an even length",
        NativeKind.Bigint => $"Unable to make long from '{text}'",
        NativeKind.Text => "String didn't validate.",
        _ => $"Unable to make {kind.ToString().ToLowerInvariant()} from '{text}'",
    };

    private static byte[]? Parse(string text, NativeKind kind) => kind switch
    {
        NativeKind.Text => Utf8(text),
        NativeKind.Int => Integer(text, 4),
        NativeKind.Bigint => Integer(text, 8),
        NativeKind.Blob => text.Length % 2 == 0 ? Convert.FromHexString(text.AsSpan(2)) : null,
        _ => null,
    };

    /// <summary>Half of a surrogate pair is a character in a query's UTF-16, but no text.</summary>
    private static byte[]? Utf8(string text)
    {
        for (int i = 0; i < text.Length; i++)
        {
            if (char.IsSurrogatePair(text, i))
            {
                i++;
            }
            else if (char.IsSurrogate(text[i]))
            {
                return null;
            }
        }

        return CqlValue.Text(text);
    }

    private static byte[]? Integer(string text, int size)
    {
        if (!long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number))
        {
            return null;
        }

        int bits = (size * 8) - 1;
        bool fits = bits == 63 || (number >> bits) is 0 or -1;
        return fits ? CqlValue.Bigint(number)[(8 - size)..] : null;
    }
}
