using System.Text;

namespace Holdfast.Options;

/// <summary>The text of a file that a person saved, in UTF-8 or in the encoding that its byte order mark names.</summary>
/// <param name="Text">Without the byte order mark. If the file is not valid, the part before the first wrong byte.</param>
/// <param name="Encoding">How the file is written.</param>
/// <param name="IsValid">Whether all bytes belong to the encoding.</param>
public sealed record TextFile(string Text, Encoding Encoding, bool IsValid)
{
    /// <summary>The error of a file that is not valid. It belongs to <see cref="LastLine"/>.</summary>
    public const string Problem = "not valid UTF-8: save the file as UTF-8";

    /// <summary>Stands for a wrong byte. Unicode has reserved it, so no text has it.</summary>
    private const char WrongByte = '\uFFFF';

    private static readonly Encoding s_utf8 = Encoding.GetEncoding(
        "utf-8",
        EncoderFallback.ReplacementFallback,
        new DecoderReplacementFallback($"{WrongByte}")
    );

    public int LastLine => 1 + Text.AsSpan().Count('\n');

    /// <summary>Returns null if the stream has more bytes than the limit.</summary>
    public static TextFile? Read(Stream stream, int maxBytes)
    {
        var buffer = new byte[maxBytes + 1]; // the length of a device is unknown
        var length = stream.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false);
        if (length > maxBytes)
        {
            return null;
        }

        using StreamReader reader = new(new MemoryStream(buffer, 0, length), s_utf8, detectEncodingFromByteOrderMarks: true);
        var parts = reader.ReadToEnd().Split([WrongByte, '\0'], count: 2); // UTF-16 without a byte order mark is full of NULs
        return new TextFile(parts[0], reader.CurrentEncoding, IsValid: parts.Length == 1);
    }
}
