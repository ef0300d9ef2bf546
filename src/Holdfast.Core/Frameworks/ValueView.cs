using System.Buffers;
using Holdfast.Storage;
using Holdfast.Values;

namespace Holdfast.Frameworks;

[Flags]
public enum ValueShape : byte
{
    /// <summary>A set, a list or a sorted set. No framework stores a session as one.</summary>
    Items = 0,
    Text = 1,
    Hash = 2,

    /// <summary>The caller has not read the value. The recognizer then judges by the key alone.</summary>
    Unknown = Text | Hash,
}

/// <summary>As much of a value as the caller has in memory. It borrows the value's bytes.</summary>
/// <param name="Text">Empty unless the value is a string.</param>
/// <param name="Fields">Null unless the value is a hash that is in memory. A large hash lies in pages, which are read on demand.</param>
public readonly record struct ValueView(ValueShape Shape, ReadOnlyMemory<byte> Text = default, HashValue? Fields = null)
{
    public static ValueView Unknown => new(ValueShape.Unknown);

    public ReadOnlySpan<byte> Bytes => Text.Span;

    /// <summary>Whether the value is a counter, a set, a list or a sorted set, or a string with a list in JSON or PHP's format.</summary>
    public bool IsCounterOrList => Shape == ValueShape.Items || IsNumber(Bytes) || IsList(Bytes);

    public static ValueView Of(ReadOnlyMemory<byte> text) => new(ValueShape.Text, text);

    public static ValueView Of(in ReadOnlySequence<byte> body) => Of(body.IsSingleSegment ? body.First : body.ToArray());

    /// <param name="stored">The bytes of an entry. They do not matter if its kind is a paged one.</param>
    public static ValueView Of(EntryKind kind, ReadOnlyMemory<byte> stored) =>
        kind.IsPaged()
            ? new(kind == EntryKind.PagedHash ? ValueShape.Hash : ValueShape.Items)
            : Of(EntryValue.Decode(kind, stored, IMemoryMeter.None));

    public static ValueView OfUnread(EntryKind kind) =>
        kind.ToPacked() is EntryKind.Bytes or EntryKind.Hash ? Unknown : new(ValueShape.Items);

    /// <param name="value">Null for one that was not read.</param>
    public static ValueView Of(EntryValue? value) =>
        value switch
        {
            null => Unknown,
            StringValue text => Of(text.Bytes),

            // .NET's distributed cache sends a hash, which is stored as a string.
            HashValue { Kind: EntryKind.Bytes } entry => Of(entry.Encode()),
            HashValue hash => new(ValueShape.Hash, Fields: hash),
            IHashValue => new(ValueShape.Hash),
            _ => new(ValueShape.Items),
        };

    public bool Contains(ReadOnlySpan<byte> part) => Bytes.IndexOf(part) >= 0;

    public bool HasField(ReadOnlyMemory<byte> name) => Fields?.Find(name) is not null;

    private static bool IsNumber(ReadOnlySpan<byte> text) =>
        text is [(>= (byte)'0' and <= (byte)'9') or (byte)'-', ..] && text.Length < 32 && double.TryParse(text, out _);

    private static bool IsList(ReadOnlySpan<byte> text) =>
        text is [(byte)'[', .., (byte)']']
        || (text.StartsWith("a:"u8) && text[2..].TrimStart("0123456789"u8).StartsWith(":{i:0;"u8));
}
