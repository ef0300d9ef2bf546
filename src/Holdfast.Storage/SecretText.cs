using System.Text;

namespace Holdfast.Storage;

/// <summary>Editors and secret stores change the line ends of a file, or add a byte order mark. The secret stays the same.</summary>
public static class SecretText
{
    /// <summary>The one spelling that all copies of a file share.</summary>
    public static byte[] Normalize(ReadOnlySpan<byte> file) =>
        Encoding.Latin1.GetBytes(UnixSpelling(Bare(Encoding.Latin1.GetString(file))));

    /// <summary>The spellings that an earlier copy of a file may have had.</summary>
    /// <param name="file">A character is a byte.</param>
    public static string[] Spellings(string file)
    {
        string bare = Bare(file);
        string unix = UnixSpelling(bare);
        string windows = unix.Replace("\n", "\r\n", StringComparison.Ordinal);
        return [file, bare, $"{bare}\n", $"{bare}\r\n", unix, $"{unix}\n", windows, $"{windows}\r\n"];
    }

    private static string Bare(string file)
    {
        const string ByteOrderMark = "\u00EF\u00BB\u00BF";
        return (file.StartsWith(ByteOrderMark, StringComparison.Ordinal) ? file[ByteOrderMark.Length..] : file).TrimEnd(
            '\r',
            '\n'
        );
    }

    private static string UnixSpelling(string text) => text.Replace("\r\n", "\n", StringComparison.Ordinal);
}
