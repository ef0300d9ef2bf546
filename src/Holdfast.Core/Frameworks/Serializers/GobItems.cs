using System.Numerics;

namespace Holdfast.Frameworks.Serializers;

/// <summary>Reads the two kinds of sessions in Go's gob. Of their values, only strings and whole numbers are not opaque.</summary>
/// <remarks>gorilla/sessions stores a map with keys of any type. scs stores a struct with a deadline and a map with string keys.</remarks>
internal sealed class GobItems(ByteReader reader)
{
    /// <summary>The stream consists of messages, each with its length before it.</summary>
    private BigInteger _messageEnd;

    public static Item Read(ByteReader reader)
    {
        GobItems gob = new(reader);
        gob.SkipToValue();
        if (reader.TrySkip([0]))
        {
            return gob.ReadMap(gob.ReadInterface);
        }

        // Each field begins with its distance from the previous one, and a zero ends the struct.
        reader.Skip([1]);
        reader.Take(ReadUnsigned(reader));
        var values = reader.TrySkip([1]) ? gob.ReadMap(() => ReadText(reader)) : Item.Collection();
        reader.Skip([0]);
        return values;
    }

    private static Item ReadText(ByteReader from) => Item.Of(from.Take(ReadUnsigned(from)).Span);

    /// <summary>The first byte is a small number, or else the negated count of the bytes that follow.</summary>
    private static BigInteger ReadUnsigned(ByteReader from) =>
        (sbyte)from.Byte() switch
        {
            >= 0 and var small => small,
            >= -sizeof(ulong) and var negated => from.BigEndian(-negated),
            _ => throw new FormatException(),
        };

    private static BigInteger ReadSigned(ByteReader from) =>
        ReadUnsigned(from) is var bits && bits.IsEven ? bits >> 1 : ~(bits >> 1);

    /// <summary>A negative type id begins the definition of a type, which fills the rest of its message.</summary>
    private void SkipToValue()
    {
        while (true)
        {
            if (reader.Position >= _messageEnd)
            {
                _messageEnd = ReadUnsigned(reader) + reader.Position;
            }

            if (ReadSigned(reader) >= 0)
            {
                return;
            }

            reader.CountItem();
            reader.Take(_messageEnd - reader.Position);
        }
    }

    private Item ReadMap(Func<Item> readKey)
    {
        var map = Item.Collection();
        for (var count = ReadUnsigned(reader); count > 0; count--)
        {
            reader.CountItem();
            map.Add(readKey(), ReadInterface());
        }

        return map;
    }

    private Item ReadInterface()
    {
        reader.CountItem();
        var type = ReadText(reader).Text;
        if (type is "")
        {
            return Item.Null();
        }

        SkipToValue();
        ByteReader value = new(reader.Take(ReadUnsigned(reader)), reader);
        value.TrySkip([0]);
        return type switch
        {
            "string" => ReadText(value),
            "int" or "int16" or "int32" or "int64" => Item.Of(ReadSigned(value)),
            "uint" or "uint16" or "uint32" or "uint64" => Item.Of(ReadUnsigned(value)),
            _ => Item.Opaque(),
        };
    }
}
