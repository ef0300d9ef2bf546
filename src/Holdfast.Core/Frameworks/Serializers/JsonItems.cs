using System.Text.Json;

namespace Holdfast.Frameworks.Serializers;

/// <summary>Reads JSON.</summary>
internal static class JsonItems
{
    public static Item? Read(ByteReader reader)
    {
        if (reader.Rest is not [(byte)'{' or (byte)'[' or (byte)'"' or (byte)'-' or (>= (byte)'0' and <= (byte)'9'), ..])
        {
            return null;
        }

        using var document = JsonDocument.Parse(reader.Take(reader.Rest.Length));
        try
        {
            return Read(document.RootElement, reader);
        }
        catch (InvalidOperationException)
        {
            throw new FormatException(); // a string is no valid Unicode
        }
    }

    private static Item Read(JsonElement element, ByteReader limits)
    {
        limits.CountItem();
        var collection = Item.Collection();
        switch (element.ValueKind)
        {
            case JsonValueKind.Object:
                collection.Members = [.. element.EnumerateObject().Select(member => (member.Name, Read(member.Value, limits)))];
                return collection;
            case JsonValueKind.Array:
                element.EnumerateArray().ToList().ForEach(member => collection.Append(Read(member, limits)));
                return collection;
            case JsonValueKind.String:
                return new(ItemKind.Text, element.GetString());
            case JsonValueKind.Number:
                return new(ItemKind.Text, element.GetRawText());
            case JsonValueKind.Null or JsonValueKind.False:
                return Item.Null();
            default:
                return Item.Opaque();
        }
    }
}
