using System.Globalization;
using System.Text;
using Holdfast.Engines.Embedded.Files;

namespace Holdfast.Engines.Embedded.Logouts;

/// <summary>The file <c>LIST-POSITION</c> of a backup. The backup lacks the logouts that its store has listed from this position on.</summary>
internal readonly record struct ListPosition(string ListId, long Position)
{
    private const string FileName = "LIST-POSITION";

    /// <summary>Returns null for a backup of version 0.7 or earlier.</summary>
    public static ListPosition? Read(string backup)
    {
        string path = Path.Combine(backup, FileName);
        return
            File.Exists(path)
            && File.ReadAllText(path).TrimEnd().Split(' ') is [var id, var text]
            && id.All(char.IsAsciiHexDigit)
            && long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long position)
            ? new(id, position)
            : null;
    }

    public void Write(string backup) =>
        AtomicFile.Write(
            Path.Combine(backup, FileName),
            Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{ListId} {Position}\n"))
        );
}
