using Holdfast.Values;

namespace Holdfast.Protocols.Resp.Protocol;

/// <summary>Finds the end of a reply, in both versions of the protocol. It remembers how far it got in an incomplete one.</summary>
public struct ReplyScanner
{
    private int _position;

    /// <summary>The items that are still to come, beside the one at the position.</summary>
    private long _itemsLeft;

    /// <summary>The content of a reply that is a string; null for any other.</summary>
    public static ReadOnlyMemory<byte>? StringIn(ReadOnlyMemory<byte> reply) =>
        reply.Span is [(byte)'$', not (byte)'-', ..]
            ? reply[(reply.Span.IndexOf((byte)'\n') + 1)..^2]
            : (ReadOnlyMemory<byte>?)null;

    /// <summary>The items of a complete array or push message; none for any other reply.</summary>
    public static List<ReadOnlyMemory<byte>> ItemsOf(ReadOnlyMemory<byte> reply)
    {
        List<ReadOnlyMemory<byte>> items = [];
        var rest = reply.Span[0] is (byte)'*' or (byte)'>' ? reply[(reply.Span.IndexOf((byte)'\n') + 1)..] : default;
        for (ReplyScanner scanner = default; scanner.Scan(rest.Span) is > 0 and var length; rest = rest[length..])
        {
            items.Add(rest[..length]);
        }

        return items;
    }

    /// <summary>Returns the length of the first reply, or 0 while it is incomplete. Pass the same bytes again with those that follow.</summary>
    /// <exception cref="IOException">The bytes are no reply.</exception>
    public int Scan(ReadOnlySpan<byte> bytes)
    {
        while (bytes[_position..].IndexOf((byte)'\n') is >= 0 and var lineEnd)
        {
            var line = lineEnd >= 2 ? bytes.Slice(_position, lineEnd - 1) : throw NoReply();
            var (stringBytes, items) = line[0] switch
            {
                (byte)'+' or (byte)'-' or (byte)':' or (byte)'_' or (byte)'#' or (byte)',' or (byte)'(' => (0, 0),
                (byte)'$' or (byte)'=' or (byte)'!' => (NumberIn(line) is >= 0 and var length ? length + 2 : 0, 0),
                (byte)'*' or (byte)'~' or (byte)'>' => (0, Math.Max(NumberIn(line), 0)),
                (byte)'%' => (0L, 2 * Math.Max(NumberIn(line), 0)),
                _ => throw NoReply(),
            };
            var end = _position + lineEnd + 1 + stringBytes;
            if (end > bytes.Length)
            {
                break;
            }

            (_position, _itemsLeft) = ((int)end, _itemsLeft + items - 1);
            if (_itemsLeft < 0)
            {
                this = default;
                return (int)end;
            }
        }

        return 0;
    }

    private static long NumberIn(ReadOnlySpan<byte> line) =>
        Integers.Parse(line[1..]) is >= -1 and <= int.MaxValue and var number ? number : throw NoReply();

    private static IOException NoReply() => new("it does not answer in the Redis protocol");
}
