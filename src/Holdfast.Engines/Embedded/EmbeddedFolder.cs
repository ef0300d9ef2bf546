using System.Text;
using Holdfast.Engines.Features;
using Holdfast.Storage.Systems;

namespace Holdfast.Engines.Embedded;

/// <summary>The folder of the embedded store. Its file <c>SOCKET</c> has the path of the server's Unix socket.</summary>
internal sealed class EmbeddedFolder(string path) : IDataFolder
{
    public string Folder => Directory.Exists(path) ? Platform.Current.RealPath(path) : Path.GetFullPath(path);

    public string SocketNote => Path.GetFullPath(Path.Combine(path, "SOCKET"));

    public string? OwnSecret =>
        Holdfast.Engines.Embedded.Files.OwnSecret.PathIn(Folder) is var file && File.Exists(file) ? file : null;

    public void NoteSocket(string? socket)
    {
        // A note that is right stays, because the disk may be full.
        if (File.Exists(SocketNote) && ReadSocket() == socket)
        {
            return;
        }

        File.Delete(SocketNote);
        if (socket is not null)
        {
            File.WriteAllText(SocketNote, $"{socket}\n");
        }
    }

    public string? ReadSocket()
    {
        var bytes = new byte[Platform.Current.MaxSocketPathBytes + 1];
        try
        {
            using var note = File.OpenRead(SocketNote);
            var text = Encoding.UTF8.GetString(bytes, 0, note.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false));
            var isValid =
                text is [.., '\n'] && Path.IsPathFullyQualified(text) && Encoding.UTF8.GetByteCount(text) <= bytes.Length;
            return isValid ? text[..^1] : null;
        }
        catch (IOException absent) when (absent is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }
}
