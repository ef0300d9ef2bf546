using System.Buffers;
using System.Text;

namespace Holdfast.Protocols.Resp.Protocol;

/// <summary>A command as one line of text, as people and health checks send it.</summary>
internal static class InlineCommand
{
    public const int MaxBytes = 16 * 1024;

    /// <summary>Whether the words are of an HTTP request. A web page can send one to any port, with commands in its later lines.</summary>
    public static bool IsHttp(List<ReadOnlyMemory<byte>> words) =>
        (words.Count > 2 && words[^1].Span.StartsWith("HTTP/"u8))
        || (
            words.Count > 0
            && (Ascii.EqualsIgnoreCase(words[0].Span, "POST"u8) || Ascii.EqualsIgnoreCase(words[0].Span, "Host:"u8))
        );

    /// <summary>Splits at spaces. Double quotes allow the escapes of C, and single quotes only that of a quote.</summary>
    /// <returns>Null if a quote is not closed, or is closed in the middle of a word.</returns>
    public static List<ReadOnlyMemory<byte>>? Split(ReadOnlySpan<byte> line)
    {
        List<ReadOnlyMemory<byte>> words = [];
        while (!(line = line[Ascii.TrimStart(line)]).IsEmpty)
        {
            List<byte> word = [];
            while (line is [not ((byte)' ' or (byte)'\t' or (byte)'\r') and var letter, .. var rest])
            {
                line = rest;
                if (letter is not ((byte)'"' or (byte)'\''))
                {
                    word.Add(letter);
                }
                else if (!TryReadQuoted(ref line, letter, word))
                {
                    return null;
                }
            }

            words.Add(word.ToArray());
        }

        return words;
    }

    private static bool TryReadQuoted(ref ReadOnlySpan<byte> line, byte quote, List<byte> word)
    {
        Span<byte> decoded = stackalloc byte[1];
        while (!line.IsEmpty && line[0] != quote)
        {
            var (letter, length) = (line[0], 1);
            if (
                quote == '"'
                && line is [(byte)'\\', (byte)'x', _, _, ..]
                && Convert.FromHexString(line[2..4], decoded, out _, out _) == OperationStatus.Done
            )
            {
                (letter, length) = (decoded[0], 4);
            }
            else if (line is [(byte)'\\', var escaped, ..] && (quote == '"' || escaped == quote))
            {
                (letter, length) = ("nrtba"u8.IndexOf(escaped) is >= 0 and var known ? "\n\r\t\b\a"u8[known] : escaped, 2);
            }

            word.Add(letter);
            line = line[length..];
        }

        var isClosed = line is [_] or [_, (byte)' ' or (byte)'\t' or (byte)'\r', ..];
        line = isClosed ? line[1..] : line;
        return isClosed;
    }
}
