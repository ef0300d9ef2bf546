using System.Text.Json;

namespace Holdfast.Frameworks;

/// <summary>Looks for members of a JSON object. It reads only as far as it must, and allocates nothing for valid JSON.</summary>
internal static class JsonMembers
{
    /// <summary>Whether the object at the top has this member.</summary>
    /// <param name="inner">Unless it is empty, the member must be an object that has this member too.</param>
    public static bool Has(ReadOnlySpan<byte> json, ReadOnlySpan<byte> name, ReadOnlySpan<byte> inner = default) =>
        TryFind(json, name, inner, out _);

    /// <summary>Returns the string in a member as it stands between its quotes, or nothing.</summary>
    /// <inheritdoc cref="Has" path="/param"/>
    public static ReadOnlySpan<byte> TextOf(
        ReadOnlySpan<byte> json,
        ReadOnlySpan<byte> name,
        ReadOnlySpan<byte> inner = default
    ) => TryFind(json, name, inner, out var text) ? text : [];

    /// <summary>Hashes the members at the top whose names may have one of these starts. Returns null unless this is an object.</summary>
    public static ulong? HashOf(ReadOnlySpan<byte> json, byte[][] starts, ulong seed) => Walk(json, starts, seed, selected: null);

    /// <summary>Returns an object with only the members that <see cref="HashOf"/> hashes. Returns null unless this is an object.</summary>
    public static byte[]? Select(ReadOnlySpan<byte> json, byte[][] starts)
    {
        List<byte> members = [];
        return Walk(json, starts, seed: 0, members) is null
            ? null
            : [(byte)'{', .. members[Math.Min(1, members.Count)..], (byte)'}'];
    }

    /// <param name="selected">Gets each of these members after a comma.</param>
    private static ulong? Walk(ReadOnlySpan<byte> json, byte[][] starts, ulong seed, List<byte>? selected)
    {
        if (json is not [(byte)'{', .., (byte)'}'])
        {
            return null;
        }

        try
        {
            Utf8JsonReader reader = new(json);
            reader.Read();
            while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
            {
                var (from, isWanted) = ((int)reader.TokenStartIndex, reader.ValueIsEscaped);
                foreach (var start in starts)
                {
                    isWanted |= reader.ValueSpan.StartsWith(start);
                }

                reader.Skip();
                if (isWanted)
                {
                    var member = json[from..(int)reader.BytesConsumed];
                    seed = KeyNames.Hash(member, seed);
                    selected?.Add((byte)',');
                    selected?.AddRange(member);
                }
            }

            return seed;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static bool TryFind(
        ReadOnlySpan<byte> json,
        ReadOnlySpan<byte> name,
        ReadOnlySpan<byte> inner,
        out ReadOnlySpan<byte> text
    )
    {
        text = [];

        // Most values lack the name altogether, and a search for it is many times faster than the reader.
        if (json is not [(byte)'{', .., (byte)'}'] || json.IndexOf(inner.IsEmpty ? name : inner) < 0)
        {
            return false;
        }

        try
        {
            Utf8JsonReader reader = new(json);
            var isFound = reader.Read() && TryEnter(ref reader, name) && (inner.IsEmpty || TryEnter(ref reader, inner));
            text = isFound && reader.TokenType == JsonTokenType.String ? reader.ValueSpan : [];
            return isFound;
        }
        catch (JsonException)
        {
            return false;
        }
    }

    /// <summary>Moves the reader from the start of an object to the value of one of its members.</summary>
    private static bool TryEnter(ref Utf8JsonReader reader, scoped ReadOnlySpan<byte> name)
    {
        if (reader.TokenType != JsonTokenType.StartObject)
        {
            return false;
        }

        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            if (reader.ValueSpan.SequenceEqual(name))
            {
                return reader.Read();
            }

            reader.Skip();
        }

        return false;
    }
}
