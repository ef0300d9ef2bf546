using System.Text;

namespace Holdfast.Protocols.Resp.Protocol;

public enum ReplyKind
{
    Null,

    /// <summary>Version 2 of the protocol has a second way to say nothing, for commands that otherwise answer an array.</summary>
    NullArray,
    Status,
    Error,
    Integer,
    String,
    Array,

    /// <summary>Names and values in turn. Version 2 of the protocol sends them as an array.</summary>
    Map,

    /// <summary>Version 2 of the protocol sends it as an array.</summary>
    Set,

    /// <summary>Version 2 of the protocol sends it as an integer.</summary>
    Boolean,

    /// <summary>Version 2 of the protocol sends it as a string, as it does the next two.</summary>
    Double,
    BigNumber,

    /// <summary>Three letters for the format, a colon, and the text. Version 2 of the protocol sends only the text.</summary>
    Verbatim,

    /// <summary>What a subscriber gets. Version 2 of the protocol sends it as an array.</summary>
    Push,

    /// <summary>Several replies to one command, one after the other.</summary>
    Sequence,
}

/// <summary>What a command answers, in no version of the protocol yet.</summary>
public readonly struct Reply
{
    /// <summary>The memory of a reply that is an item of another.</summary>
    public const int OverheadBytes = 48;

    private readonly Reply[]? _items;

    private Reply(ReplyKind kind, long number = 0, ReadOnlyMemory<byte> bytes = default, Reply[]? items = null)
    {
        Kind = kind;
        Number = number;
        Bytes = bytes;
        _items = items;
    }

    public static Reply Null => default;

    public static Reply NullArray => new(ReplyKind.NullArray);

    public static Reply Ok { get; } = Status("OK");

    public ReplyKind Kind { get; }

    public long Number { get; }

    public ReadOnlyMemory<byte> Bytes { get; }

    public Reply[] Items => _items ?? [];

    /// <summary>About as many bytes as the reply takes, in memory and on the wire.</summary>
    public long Size => _items?.Sum(item => item.Size + OverheadBytes) ?? Bytes.Length;

    /// <summary>The same reply in memory of its own.</summary>
    public Reply Copy() =>
        new(Kind, Number, Bytes.ToArray(), _items is null ? null : System.Array.ConvertAll(_items, item => item.Copy()));

    public static Reply Status(string text) => new(ReplyKind.Status, bytes: Encoding.Latin1.GetBytes(text));

    /// <param name="message">Starts with a code, such as <c>ERR</c>. It never contains a key or a value.</param>
    public static Reply Error(string message) => new(ReplyKind.Error, bytes: Encoding.Latin1.GetBytes(message));

    public static Reply Integer(long number) => new(ReplyKind.Integer, number);

    public static Reply Integer(bool isTrue) => Integer(isTrue ? 1 : 0);

    public static Reply String(ReadOnlyMemory<byte> bytes) => new(ReplyKind.String, bytes: bytes);

    public static Reply String(string text) => String(Encoding.Latin1.GetBytes(text));

    public static Reply Boolean(bool isTrue) => new(ReplyKind.Boolean, isTrue ? 1 : 0);

    /// <summary>For any kind that has only bytes.</summary>
    public static Reply Text(ReplyKind kind, ReadOnlyMemory<byte> bytes) => new(kind, bytes: bytes);

    /// <summary>Lines for people to read, which a tool prints as they are.</summary>
    public static Reply Verbatim(string lines) => Text(ReplyKind.Verbatim, Encoding.Latin1.GetBytes($"txt:{lines}"));

    public static Reply StringOrNull(ReadOnlyMemory<byte>? bytes) => bytes is { } found ? String(found) : Null;

    public static Reply Array(params Reply[] items) => new(ReplyKind.Array, items: items);

    public static Reply Strings(IEnumerable<ReadOnlyMemory<byte>> strings, ReplyKind kind = ReplyKind.Array) =>
        new(kind, items: [.. strings.Select(String)]);

    public static Reply Push(params Reply[] items) => new(ReplyKind.Push, items: items);

    public static Reply Sequence(params Reply[] replies) => new(ReplyKind.Sequence, items: replies);

    public static Reply Map(params Reply[] namesAndValues) => new(ReplyKind.Map, items: namesAndValues);

    public static Reply Set(params Reply[] members) => new(ReplyKind.Set, items: members);
}
