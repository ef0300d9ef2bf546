using Holdfast.Storage.Systems;

namespace Holdfast.Engines.Embedded.Files;

/// <summary>Writes files so that a power cut leaves the old file or the new file, and never a part of a file.</summary>
internal static class AtomicFile
{
    /// <summary>Writes a temporary file, syncs it, renames it, and syncs the folder.</summary>
    public static void Write(string path, ReadOnlySpan<byte> content)
    {
        string temporary = path + ".tmp";
        try
        {
            File.Delete(temporary);
            using (FileStream stream = CreatePrivate(temporary))
            {
                stream.Write(content);
                Platform.Current.SyncFile(stream);
            }

            Platform.Current.Rename(temporary, path);
        }
        catch
        {
            File.Delete(temporary);
            throw;
        }

        SyncFolder(Path.GetDirectoryName(path)!);
    }

    /// <summary>
    /// Creates a file that only its owner can open. Fails if the name exists, because another user may have put a link there.
    /// </summary>
    public static FileStream CreatePrivate(string path, int bufferSize = 4096, bool useAsync = false) => Platform.Current.OpenPrivateFile(path, new FileStreamOptions
    {
        Mode = FileMode.CreateNew,
        Access = FileAccess.Write,
        Share = FileShare.None,
        BufferSize = bufferSize,
        Options = useAsync ? FileOptions.Asynchronous : FileOptions.None,
    });

    /// <summary>
    /// Creates a folder that only its owner can open, because the folder will hold credentials. Also syncs the parent folders. Otherwise a
    /// power cut could remove the new folder with all its files.
    /// </summary>
    public static void MakePrivateFolder(string path)
    {
        string existing = DiskSpace.NearestExisting(path);
        Platform.Current.CreatePrivateFolder(path);
        for (string made = path; made.Length > existing.Length; made = Path.GetDirectoryName(made)!)
        {
            SyncFolder(Path.GetDirectoryName(made)!);
        }
    }

    /// <summary>
    /// Whether a file exists. Unlike File.Exists, this throws if the answer is unknown: an unreadable folder must not count as empty.
    /// </summary>
    public static bool IsThere(string file)
    {
        try
        {
            _ = File.GetAttributes(file);
            return true;
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            return false;
        }
    }

    /// <summary>Syncs the list of names in a folder to disk.</summary>
    public static void SyncFolder(string path) => Platform.Current.SyncFolder(path);
}
