using System.Numerics;

namespace Holdfast.Frameworks.Serializers;

/// <summary>Reads a map in MessagePack. In each range of its type bytes, the size doubles from one byte to the next.</summary>
internal sealed class MessagePackItems(ByteReader reader)
{
    public static Item? Read(ByteReader reader) =>
        reader.Rest is [(>= 0x80 and <= 0x8F) or 0xDE or 0xDF, ..] ? new MessagePackItems(reader).ReadItem() : null;

    private Item ReadItem() =>
        reader.Nested(() =>
            reader.Byte() switch
            {
                (<= 0x7F or >= 0xE0) and var small => Item.Of((sbyte)small),
                <= 0x8F and var type => ReadMap(type - 0x80),
                <= 0x9F and var type => ReadList(type - 0x90),
                <= 0xBF and var type => ReadText(type - 0xA0),
                0xC0 or 0xC2 => Item.Null(), // nil and false
                0xC3 => Item.Opaque(), // true
                >= 0xC4 and <= 0xC6 and var type => ReadText(reader.BigEndian(1 << (type - 0xC4))), // bytes
                >= 0xC7 and <= 0xC9 and var type => Skip(reader.BigEndian(1 << (type - 0xC7)) + 1), // an extension
                (0xCA or 0xCB) and var type => Skip(4 << (type - 0xCA)), // a float
                >= 0xCC and <= 0xCF and var type => Item.Of(reader.BigEndian(1 << (type - 0xCC))),
                >= 0xD0 and <= 0xD3 and var type => Item.Of(reader.BigEndian(1 << (type - 0xD0), isSigned: true)),
                >= 0xD4 and <= 0xD8 and var type => Skip((1 << (type - 0xD4)) + 1), // an extension of a fixed size
                >= 0xD9 and <= 0xDB and var type => ReadText(reader.BigEndian(1 << (type - 0xD9))),
                (0xDC or 0xDD) and var type => ReadList(reader.BigEndian(2 << (type - 0xDC))),
                (0xDE or 0xDF) and var type => ReadMap(reader.BigEndian(2 << (type - 0xDE))),
                _ => throw new FormatException(),
            }
        );

    private Item ReadText(BigInteger length) => Item.Of(reader.Take(length).Span);

    private Item Skip(BigInteger length)
    {
        reader.Take(length);
        return Item.Opaque();
    }

    private Item ReadList(BigInteger count)
    {
        var list = Item.Collection();
        for (; count > 0; count--)
        {
            list.Append(ReadItem());
        }

        return list;
    }

    private Item ReadMap(BigInteger count)
    {
        var map = Item.Collection();
        for (; count > 0; count--)
        {
            map.Add(ReadItem(), ReadItem());
        }

        return map;
    }
}
