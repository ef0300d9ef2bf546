using System.Text.Json;

namespace Holdfast.Frameworks.Serializers;

/// <summary>Reads JSON token by token. A <see cref="JsonDocument"/> would index the whole value before the budget counts an item.</summary>
internal static class JsonItems
{
    public static Item? Read(ByteReader reader)
    {
        if (reader.Rest is not [(byte)'{' or (byte)'[' or (byte)'"' or (byte)'-' or (>= (byte)'0' and <= (byte)'9'), ..])
        {
            return null;
        }

        Utf8JsonReader json = new(reader.Take(reader.Rest.Length).Span);
        try
        {
            json.Read();
            var item = Read(ref json, reader.Budget);
            return json.Read() ? null : item;
        }
        catch (InvalidOperationException)
        {
            throw new FormatException(); // a string is no valid Unicode
        }
    }

    private static Item Read(ref Utf8JsonReader json, ReadBudget budget)
    {
        ByteReader.Require(budget.TryEnter());
        var item = json.TokenType switch
        {
            JsonTokenType.StartObject => ReadObject(ref json, budget),
            JsonTokenType.StartArray => ReadArray(ref json, budget),
            JsonTokenType.String => new(ItemKind.Text, json.GetString()),
            JsonTokenType.Number => Item.Of(json.ValueSpan),
            JsonTokenType.Null or JsonTokenType.False => Item.Null(),
            _ => Item.Opaque(),
        };
        budget.Leave();
        return item;
    }

    private static Item ReadObject(ref Utf8JsonReader json, ReadBudget budget)
    {
        var map = Item.Collection();
        while (json.Read() && json.TokenType != JsonTokenType.EndObject)
        {
            var name = json.GetString()!;
            json.Read();
            map.Members.Add((name, Read(ref json, budget)));
        }

        return map;
    }

    private static Item ReadArray(ref Utf8JsonReader json, ReadBudget budget)
    {
        var list = Item.Collection();
        while (json.Read() && json.TokenType != JsonTokenType.EndArray)
        {
            list.Append(Read(ref json, budget));
        }

        return list;
    }
}
