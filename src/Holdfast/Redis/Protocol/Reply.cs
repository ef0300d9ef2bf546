using System.Text;
using Holdfast.Sessions;

namespace Holdfast.Redis.Protocol;

internal enum ReplyKind
{
    Null,
    Status,
    Error,
    Integer,
    String,
    Array,

    /// <summary>Names and values in turn. Version 2 of the protocol sends them as an array.</summary>
    Map,
}

/// <summary>What a command answers, in no version of the protocol yet.</summary>
internal readonly struct Reply
{
    private readonly object? _content;

    private Reply(ReplyKind kind, long number = 0, ReadOnlyMemory<byte> bytes = default, object? content = null)
    {
        Kind = kind;
        Number = number;
        Bytes = bytes;
        _content = content;
    }

    public static Reply Null => default;

    public static Reply Ok { get; } = Status("OK");

    public ReplyKind Kind { get; }

    public long Number { get; }

    public ReadOnlyMemory<byte> Bytes { get; }

    /// <summary>A string that is still in the store's memory. It stands in place of <see cref="Bytes"/>.</summary>
    public SessionValue? Stored => _content as SessionValue;

    public Reply[] Items => _content as Reply[] ?? [];

    /// <summary>About as many bytes as the reply has on the wire.</summary>
    public long Size => _content is Reply[] items ? items.Sum(item => item.Size + 8) : Stored?.Length ?? Bytes.Length;

    public static Reply Status(string text) => new(ReplyKind.Status, bytes: Encoding.Latin1.GetBytes(text));

    /// <param name="message">Starts with a code, such as <c>ERR</c>. It never contains a key or a value.</param>
    public static Reply Error(string message) => new(ReplyKind.Error, bytes: Encoding.Latin1.GetBytes(message));

    public static Reply Integer(long number) => new(ReplyKind.Integer, number);

    public static Reply Integer(bool isTrue) => Integer(isTrue ? 1 : 0);

    public static Reply String(ReadOnlyMemory<byte> bytes) => new(ReplyKind.String, bytes: bytes);

    public static Reply String(string text) => String(Encoding.Latin1.GetBytes(text));

    public static Reply StringOrNull(SessionValue? value) => value is null ? Null : new(ReplyKind.String, content: value);

    public static Reply Array(params Reply[] items) => new(ReplyKind.Array, content: items);

    public static Reply Map(params Reply[] namesAndValues) => new(ReplyKind.Map, content: namesAndValues);
}
