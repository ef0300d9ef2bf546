using System.Buffers.Binary;
using System.Text.Json;

namespace Holdfast.Frameworks.Serializers;

/// <summary>A format in which frameworks store their sessions.</summary>
/// <param name="Name">For the manual.</param>
/// <param name="Read">Returns null if the value begins as another format does. It throws a <see cref="FormatException"/> if it cannot go on.</param>
public sealed record Serializer(string Name, Func<ByteReader, Item?> Read)
{
    /// <summary>Whether it also reads compressed sessions.</summary>
    public bool Inflates { get; private init; }

    public static Serializer Json { get; } = new("JSON", JsonItems.Read);

    public static Serializer Php { get; } = new("PHP's `serialize`", PhpItems.Read);

    public static Serializer Pickle { get; } = new("pickle", PickleItems.Read);

    public static Serializer Marshal { get; } = new("Marshal", MarshalItems.Read);

    public static Serializer RailsCache { get; } =
        new("Marshal, also compressed", MarshalItems.ReadCacheEntry) { Inflates = true };

    public static Serializer Java { get; } = new("Java's serialization", JavaItems.Read);

    public static Serializer MessagePack { get; } = new("MessagePack", MessagePackItems.Read);

    public static Serializer Gob { get; } = new("gob", GobItems.Read);

    public static Serializer AspNetCore { get; } = new("the format of `ISession`", ReadAspNetCore);

    /// <summary>RESTBagOStuff puts the format's name and a signature before the value.</summary>
    public static Serializer MediaWiki { get; } = new("JSON", reader =>
        {
            var inner =
                reader.TrySkip("JSON."u8) ? Json
                : reader.TrySkip("PHP."u8) ? Php
                : null;
            _ = inner is null ? default : reader.TakeUntil('.');
            return reader.IsAtEnd ? null : inner?.Read(reader);
        });

    /// <summary>Magento's handler puts <c>:gz:</c> before a compressed session.</summary>
    public static Serializer Magento { get; } =
        new("PHP's `serialize`, also with gzip", reader => ReadPhp(reader, isCompressed: reader.TrySkip(":gz:"u8)))
        {
            Inflates = true,
        };

    /// <summary>phpredis serializes the text of Moodle's session once more.</summary>
    public static Serializer Moodle { get; } = new("PHP's `serialize`, also with gzip", reader =>
        {
            ByteReader text = new(PhpItems.ReadString(reader), reader);
            return ReadPhp(text, isCompressed: text.Rest.StartsWith(ByteReader.GzipStart));
        }) { Inflates = true };

    /// <summary>Returns null unless all of the value has this format, and the budget suffices to read it.</summary>
    /// <param name="outer">The reader of the value that contains this one. Without it, the value gets its own budget.</param>
    public Item? TryRead(ReadOnlyMemory<byte> value, ByteReader? outer = null) =>
        TryRead(value, outer?.Budget ?? new(value.Length));

    /// <summary>Reads within the budget of a key, which its other fields and the other serializers share.</summary>
    public Item? TryRead(ReadOnlyMemory<byte> value, ReadBudget budget)
    {
        if (!budget.TrySpend(ReadBudget.PerItem))
        {
            return null;
        }

        var depth = budget.Depth;
        try
        {
            ByteReader reader = new(value, budget);
            return Read(reader) is { } item && reader.IsAtEnd ? item : null;
        }
        catch (Exception other) when (other is FormatException or JsonException)
        {
            budget.Unwind(depth);
            return null;
        }
    }

    private static Item ReadPhp(ByteReader reader, bool isCompressed) => PhpItems.Read(isCompressed ? reader.Inflate() : reader);

    private static Item? ReadAspNetCore(ByteReader reader)
    {
        const byte Revision = 2;
        const int IdBytes = 16;
        if (!reader.TrySkip([Revision]))
        {
            return null;
        }

        var (session, count) = (Item.Collection(), reader.BigEndian(3));
        for (reader.Take(IdBytes); count > 0; count--)
        {
            reader.CountItem();
            var name = Item.Of(reader.Take(reader.BigEndian(2)).Span);
            var value = reader.Take(reader.BigEndian(4));
            session.Add(name, Item.Of(value.Span));

            // The format does not say whether SetString or SetInt32 has written four bytes.
            if (value.Length == sizeof(int))
            {
                reader.CountItem();
                session.Add(name, Item.Of(BinaryPrimitives.ReadInt32BigEndian(value.Span)));
            }
        }

        return session;
    }
}
