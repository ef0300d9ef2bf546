using System.Text;

namespace Holdfast.Options;

/// <summary>The text of a file that a person saved, in UTF-8 or UTF-16.</summary>
/// <param name="Text">Without the byte order mark. If the file is not valid, the part before the first wrong byte.</param>
/// <param name="Encoding">How the file is written.</param>
/// <param name="IsValid">Whether all bytes belong to the encoding.</param>
public sealed record TextFile(string Text, Encoding Encoding, bool IsValid)
{
    private static readonly UTF8Encoding s_utf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);
    private static readonly UnicodeEncoding s_littleEndian = new(
        bigEndian: false,
        byteOrderMark: false,
        throwOnInvalidBytes: true
    );
    private static readonly UnicodeEncoding s_bigEndian = new(bigEndian: true, byteOrderMark: false, throwOnInvalidBytes: true);

    /// <summary>The error of a file that is not valid. It belongs to <see cref="LastLine"/>.</summary>
    public string Problem => $"not valid {(Encoding is UTF8Encoding ? "UTF-8" : "UTF-16")}: save the file as UTF-8";

    public int LastLine => 1 + Text.AsSpan().Count('\n');

    /// <summary>Returns null if the stream has more bytes than the limit.</summary>
    public static TextFile? Read(Stream stream, int maxBytes)
    {
        var buffer = new byte[maxBytes + 1]; // the length of a device is unknown
        var length = stream.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false);
        return length > maxBytes ? null : Decode(buffer.AsSpan(0, length));
    }

    private static TextFile Decode(ReadOnlySpan<byte> bytes)
    {
        // Without a byte order mark, the zero byte of the first ASCII character shows UTF-16, as YAML defines it.
        Encoding encoding = bytes switch
        {
            [0xFF, 0xFE, ..] or [not 0, 0, ..] => s_littleEndian,
            [0xFE, 0xFF, ..] or [0, not 0, ..] => s_bigEndian,
            _ => s_utf8,
        };
        try
        {
            return new TextFile(encoding.GetString(bytes).TrimStart('\uFEFF'), encoding, IsValid: true);
        }
        catch (DecoderFallbackException invalid)
        {
            var start = Encoding.GetEncoding(encoding.CodePage).GetString(bytes[..Math.Clamp(invalid.Index, 0, bytes.Length)]);
            return new TextFile(start, encoding, IsValid: false);
        }
    }
}
