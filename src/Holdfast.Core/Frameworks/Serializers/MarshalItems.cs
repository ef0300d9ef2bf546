using System.Numerics;

namespace Holdfast.Frameworks.Serializers;

/// <summary>Reads Ruby's Marshal, and the entries of Rails's cache around it.</summary>
internal sealed class MarshalItems(ByteReader reader)
{
    // A symbol or an object that occurs twice is written once. Later it is only its index in one of these lists.
    private readonly List<Item> _symbols = [];
    private readonly List<Item> _objects = [];

    /// <summary>The names of variables without their <c>@</c>. Many variables can link to one long symbol, which is cut only once.</summary>
    private readonly Dictionary<Item, string> _variableNames = [];

    /// <summary>The bytes of the longest string so far. Rails 6.1 keeps a compressed session in a string.</summary>
    private ReadOnlyMemory<byte> _longestString;

    private static ReadOnlySpan<byte> Version => [4, 8];

    public static Item? Read(ByteReader reader) => reader.TrySkip(Version) ? new MarshalItems(reader).ReadItem() : null;

    /// <summary>Each of <c>config.active_support.cache_format_version</c> 7.1, 7.0 and 6.1 has its own wrapping.</summary>
    public static Item? ReadCacheEntry(ByteReader reader)
    {
        const byte CompressedFlag = 0x80;
        if (reader.TrySkip([0x00, 0x11]))
        {
            var isCompressed = (reader.Byte() & CompressedFlag) != 0;
            reader.Take(sizeof(double)); // the expiry
            reader.Take(BigInteger.Max(0, reader.LittleEndian(4, isSigned: true))); // the version
            return Read(isCompressed ? reader.Inflate() : reader);
        }

        if (reader.Rest is [0 or 1, ..])
        {
            return Read(reader.Byte() == 1 ? reader.Inflate() : reader)?.MemberOrNull("0");
        }

        MarshalItems marshal = new(reader);
        var entry = reader.TrySkip(Version) ? marshal.ReadItem() : null;
        return entry?.MemberOrNull("compressed") is { Kind: not ItemKind.Null }
            ? Read(new ByteReader(marshal._longestString, reader).Inflate())
            : entry?.MemberOrNull("value");
    }

    private Item ReadItem() => reader.Nested(() => ReadItem((char)reader.Byte()));

    private Item ReadItem(char type) =>
        type switch
        {
            '0' or 'F' => Item.Null(),
            'T' => Item.Opaque(),
            'i' => Item.Of(ReadNumber()),
            'l' => Keep(_objects, ReadBignum()),
            ':' => Keep(_symbols, ReadText()),
            ';' => ByteReader.At(_symbols, ReadNumber()),
            '@' => ByteReader.At(_objects, ReadNumber()),
            '"' or 'f' or 'c' or 'm' => Keep(_objects, ReadText()), // also a float, a class and a module
            '/' => ReadRegexp(),
            '[' => ReadList(),
            '{' => ReadMembers(Keep(_objects, Item.Collection())),
            '}' => ReadHashWithDefault(),
            'o' or 'S' or 'U' => ReadObject(type),
            'u' => ReadOwnFormat(hasVariables: false),
            'I' => ReadWithVariables(),
            'C' or 'e' => ReadItem() is { Kind: ItemKind.Text } ? ReadItem() : throw new FormatException(), // a subclass or module first
            _ => throw new FormatException(),
        };

    private static Item Keep(List<Item> earlier, Item item)
    {
        earlier.Add(item);
        return item;
    }

    /// <summary>A string has its encoding in a variable.</summary>
    private Item ReadWithVariables()
    {
        if (reader.TrySkip("u"u8))
        {
            return ReadOwnFormat(hasVariables: true);
        }

        var item = ReadItem();
        ReadMembers(Item.Collection());
        return item;
    }

    /// <summary>Such an object, as a Time, gets its index only after its variables.</summary>
    private Item ReadOwnFormat(bool hasVariables)
    {
        ReadItem(); // its class
        ReadText();
        return Keep(_objects, hasVariables ? ReadMembers(Item.Opaque()) : Item.Opaque());
    }

    private Item ReadObject(char type)
    {
        var item = Keep(_objects, type == 'U' ? Item.Opaque() : Item.Collection());
        ReadItem(); // its class
        if (type == 'U')
        {
            ReadItem(); // what its method marshal_dump has returned
            return item;
        }

        for (var count = ReadNumber(); count > 0; count--)
        {
            item.Members.Add((ReadVariableName(), ReadItem()));
        }

        return item;
    }

    private string ReadVariableName()
    {
        var symbol = ReadItem();
        if (!_variableNames.TryGetValue(symbol, out var name))
        {
            var text = symbol.Text ?? "";
            reader.Spend(ReadBudget.PerItem + ((long)text.Length * sizeof(char)));
            _variableNames[symbol] = name = text.TrimStart('@');
        }

        return name;
    }

    /// <summary>A number that is too long for an id is only skipped.</summary>
    private Item ReadBignum()
    {
        const int MaxBytes = 32;
        var sign = reader.Byte() == '-' ? -1 : 1;
        var digits = reader.Take(2 * ReadNumber()).Span;
        return digits.Length > MaxBytes ? Item.Opaque() : Item.Of(sign * new BigInteger(digits, isUnsigned: true));
    }

    private Item ReadRegexp()
    {
        ReadText();
        reader.Byte(); // its options
        return Keep(_objects, Item.Opaque());
    }

    private Item ReadHashWithDefault()
    {
        var hash = ReadMembers(Keep(_objects, Item.Collection()));
        ReadItem();
        return hash;
    }

    private Item ReadList()
    {
        var list = Keep(_objects, Item.Collection());
        for (var count = ReadNumber(); count > 0; count--)
        {
            list.Append(ReadItem());
        }

        return list;
    }

    private Item ReadMembers(Item owner)
    {
        for (var count = ReadNumber(); count > 0; count--)
        {
            owner.Add(ReadItem(), ReadItem());
        }

        return owner;
    }

    private Item ReadText()
    {
        var bytes = reader.Take(ReadNumber());
        _longestString = bytes.Length > _longestString.Length ? bytes : _longestString;
        return Item.Of(bytes.Span);
    }

    /// <summary>The first byte is a small number plus 5, or else the count of the bytes that follow.</summary>
    private BigInteger ReadNumber() =>
        (sbyte)reader.Byte() switch
        {
            > 4 and var small => small - 5,
            < -4 and var small => small + 5,
            >= 0 and var size => reader.LittleEndian(size),
            var size => reader.LittleEndian(-size) - (BigInteger.One << (8 * -size)),
        };
}
