using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Embedded.Files;

/// <summary>Writes files so that a power cut leaves the old file or the new file, and never a part of a file.</summary>
internal static partial class AtomicFile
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
                stream.Flush(flushToDisk: true);
            }

            File.Move(temporary, path, overwrite: true);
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
    public static FileStream CreatePrivate(string path, int bufferSize = 4096, bool useAsync = false) => new(path, new FileStreamOptions
    {
        Mode = FileMode.CreateNew,
        Access = FileAccess.Write,
        Share = FileShare.None,
        BufferSize = bufferSize,
        Options = useAsync ? FileOptions.Asynchronous : FileOptions.None,
        UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
    });

    /// <summary>
    /// Creates a folder that only its owner can open, because the folder will hold credentials. Also syncs the parent folders. Otherwise a
    /// power cut could remove the new folder with all its files.
    /// </summary>
    public static void MakePrivateFolder(string path)
    {
        string existing = DiskSpace.NearestExisting(path);
        Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        for (string made = path; made.Length > existing.Length; made = Path.GetDirectoryName(made)!)
        {
            SyncFolder(Path.GetDirectoryName(made)!);
        }
    }

    /// <summary>Syncs the list of names in a folder to disk.</summary>
    public static void SyncFolder(string path)
    {
        using SafeFileHandle folder = OpenFolder(path);
        if (Sync(folder) != 0)
        {
            throw new IOException($"{path}: fsync failed (errno {Marshal.GetLastPInvokeError()}).");
        }
    }

    /// <summary>Opens a folder, for which .NET has no method.</summary>
    public static SafeFileHandle OpenFolder(string path)
    {
        int descriptor = Open(path, 0);
        return descriptor >= 0
            ? new SafeFileHandle(descriptor, ownsHandle: true)
            : throw new IOException($"{path}: the folder cannot be opened (errno {Marshal.GetLastPInvokeError()}).");
    }

    /// <summary>The path of a folder without symbolic links.</summary>
    public static string RealPath(string folder)
    {
        using SafeFileHandle opened = OpenFolder(folder);
        return File.ResolveLinkTarget($"/proc/self/fd/{opened.DangerousGetHandle()}", returnFinalTarget: false)!.FullName;
    }

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int Sync(SafeFileHandle file);
}

/// <summary>Keeps other accounts of this machine out of the files that hold sessions.</summary>
public static partial class PrivateFiles
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>From now on, only the current user can open files that this process creates.</summary>
    public static void SetUmask() => _ = SetMask(0b000_111_111);

    /// <summary>Removes the rights of group and others from one existing file or folder.</summary>
    /// <returns>True if the path had such rights and they were removed.</returns>
    private static bool Restrict(string path)
    {
        if ((File.GetUnixFileMode(path) & ~OwnerOnly) == 0)
        {
            return false;
        }

        try
        {
            File.SetUnixFileMode(path, File.GetUnixFileMode(path) & OwnerOnly);
            return (File.GetUnixFileMode(path) & ~OwnerOnly) == 0; // some file systems accept the call and change nothing
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false; // it belongs to another user
        }
    }

    /// <summary>Removes the rights of group and others from a folder and all its files and folders.</summary>
    /// <param name="folder">Symbolic links in it are not followed.</param>
    /// <returns>How many files and folders had such rights, and whether every account can still read a file in it.</returns>
    internal static (int Restricted, bool IsReadable) RestrictAll(string folder)
    {
        EnumerationOptions everything = new() { RecurseSubdirectories = true, IgnoreInaccessible = false, AttributesToSkip = FileAttributes.ReparsePoint };
        int restricted = Directory.EnumerateFileSystemEntries(folder, "*", everything).Prepend(folder).Count(Restrict);
        return (restricted, IsReachable(folder) && Directory.EnumerateFiles(folder, "*", everything).Any(file => Allows(file, UnixFileMode.OtherRead)));
    }

    /// <summary>Whether every account can enter a folder and all folders above it.</summary>
    private static bool IsReachable(string folder)
    {
        for (string? above = AtomicFile.RealPath(folder); above is not null; above = Path.GetDirectoryName(above))
        {
            if (!Allows(above, UnixFileMode.OtherExecute))
            {
                return false;
            }
        }

        return true;
    }

    private static bool Allows(string path, UnixFileMode right) => (File.GetUnixFileMode(path) & right) != 0;

    [LibraryImport("libc", EntryPoint = "umask")]
    private static partial uint SetMask(uint mask);
}
