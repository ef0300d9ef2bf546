using System.Buffers;
using System.Text;

namespace Holdfast.Telemetry;

/// <summary>
/// Escapes text like Go's encoding/json, because Kask's error documents have this format. Besides the characters that JSON requires, this
/// escapes <c>&lt; &gt; &amp;</c> and the two Unicode line separators.
/// </summary>
public static class GoJsonEscaping
{
    private static readonly SearchValues<byte> s_escaped = SearchValues.Create([
        .. Enumerable.Range(0, 0x20).Select(value => (byte)value),
        (byte)'"',
        (byte)'\\',
        (byte)'<',
        (byte)'>',
        (byte)'&',
        0xE2,
    ]);

    /// <summary>Returns the text as it stands in a JSON string: the same bytes if nothing must be escaped.</summary>
    public static ReadOnlySpan<byte> Escape(ReadOnlySpan<byte> utf8)
    {
        if (utf8.IndexOfAny(s_escaped) < 0)
        {
            return utf8;
        }

        ArrayBufferWriter<byte> output = new(utf8.Length * 2);
        Span<byte> encoded = stackalloc byte[4];
        while (!utf8.IsEmpty)
        {
            var status = Rune.DecodeFromUtf8(utf8, out var rune, out var consumed);
            if (status != OperationStatus.Done)
            {
                output.Write("\\ufffd"u8);
            }
            else if (ShortEscape(rune.Value) is { IsEmpty: false } escape)
            {
                output.Write(escape);
            }
            else if (rune.Value < 0x20 || rune.Value is '<' or '>' or '&' or 0x2028 or 0x2029)
            {
                output.Write(Encoding.ASCII.GetBytes($"\\u{rune.Value:x4}"));
            }
            else
            {
                output.Write(encoded[..rune.EncodeToUtf8(encoded)]);
            }

            utf8 = utf8[consumed..];
        }

        return output.WrittenSpan;
    }

    private static ReadOnlySpan<byte> ShortEscape(int value) =>
        value switch
        {
            '"' => "\\\""u8,
            '\\' => "\\\\"u8,
            '\b' => "\\b"u8,
            '\f' => "\\f"u8,
            '\n' => "\\n"u8,
            '\r' => "\\r"u8,
            '\t' => "\\t"u8,
            _ => [],
        };
}
