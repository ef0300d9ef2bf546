using System.Globalization;

namespace Holdfast.Frameworks.Serializers;

/// <summary>Reads the output of PHP's <c>serialize</c>, and the list of <c>name|value</c> that its sessions use by default.</summary>
internal sealed class PhpItems(ByteReader reader)
{
    /// <summary>A reference is the number of an earlier value, from 1 on.</summary>
    private readonly List<Item> _values = [];

    /// <summary>A class with its own format takes an unknown count of those numbers.</summary>
    private bool _hasLostCount;

    public static Item Read(ByteReader reader)
    {
        PhpItems php = new(reader);
        if (reader.Rest is [(byte)'a' or (byte)'O', (byte)':', ..])
        {
            return php.ReadValue();
        }

        // Laravel's cache serializes the text of a session once more. That text can be JSON too.
        if (reader.TrySkip("s:"u8))
        {
            var text = php.ReadQuoted(";"u8);
            return Serializer.Json.TryRead(text, reader) ?? ReadText(text, reader);
        }

        var session = Item.Collection();
        while (!reader.IsAtEnd)
        {
            session.Add(Item.Of(reader.TakeUntil('|')), php.ReadValue());
        }

        return session;
    }

    /// <summary>Returns the bytes of a serialized string.</summary>
    public static ReadOnlyMemory<byte> ReadString(ByteReader reader)
    {
        reader.Skip("s:"u8);
        return new PhpItems(reader).ReadQuoted(";"u8);
    }

    /// <summary>Symfony stores its login as a string with a serialized object.</summary>
    private static Item ReadText(ReadOnlyMemory<byte> text, ByteReader outer) =>
        text.Span is [(byte)'a' or (byte)'O', (byte)':', >= (byte)'0' and <= (byte)'9', .., (byte)'}']
            ? Serializer.Php.TryRead(text, outer) ?? Item.Opaque()
            : Item.Of(text.Span);

    private Item ReadValue() =>
        reader.Nested(() =>
        {
            var type = (char)reader.Byte();
            reader.Skip(type == 'N' ? ";"u8 : ":"u8);
            if (type == 'R')
            {
                return ReadReference(); // the only value that gets no number
            }

            if (type is not ('a' or 'O'))
            {
                var plain = ReadPlain(type);
                _values.Add(plain);
                return plain;
            }

            _ = type == 'O' ? ReadQuoted(":"u8) : default;
            var collection = Item.Collection();
            _values.Add(collection);
            var count = ReadNumber(':');
            for (reader.Skip("{"u8); count > 0; count--)
            {
                collection.Members.Add((ReadName(), ReadValue()));
            }

            reader.Skip("}"u8);
            return collection;
        });

    private Item ReadPlain(char type)
    {
        switch (type)
        {
            case 'N':
                return Item.Null();
            case 'b':
                return ReadNumber(';') == 0 ? Item.Null() : Item.Opaque();
            case 'i' or 'd':
                return Item.Of(reader.TakeUntil(';'));
            case 's':
                return ReadText(ReadQuoted(";"u8), reader);
            case 'r':
                return ReadReference();
            case 'E':
                ReadQuoted(";"u8);
                return Item.Opaque();
            case 'C':
                ReadQuoted(":"u8);
                reader.Take(ReadNumber(':') + "{}".Length);
                _hasLostCount = true;
                return Item.Opaque();
            default:
                throw new FormatException();
        }
    }

    private Item ReadReference() =>
        ReadNumber(';') is var number && _hasLostCount ? Item.Opaque() : ByteReader.At(_values, number - 1);

    /// <summary>A private or protected property has its class or a star before its name, between two zero bytes.</summary>
    private string ReadName()
    {
        if (reader.TrySkip("i:"u8))
        {
            return Item.Of(reader.TakeUntil(';')).Text!;
        }

        reader.Skip("s:"u8);
        var name = ReadQuoted(";"u8).Span;
        return Item.Of(name[(name.LastIndexOf((byte)0) + 1)..]).Text!;
    }

    private ReadOnlyMemory<byte> ReadQuoted(ReadOnlySpan<byte> end)
    {
        var length = ReadNumber(':');
        reader.Skip("\""u8);
        var text = reader.Take(length);
        reader.Skip("\""u8);
        reader.Skip(end);
        return text;
    }

    private long ReadNumber(char end)
    {
        ByteReader.Require(uint.TryParse(reader.TakeUntil(end), CultureInfo.InvariantCulture, out var number));
        return number;
    }
}
