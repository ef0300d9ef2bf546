using System.Security.Cryptography;
using Holdfast.Storage.Systems;

namespace Holdfast.Hosting.Reloading;

/// <summary>Differs whenever a file has changed, or its path leads to another one.</summary>
/// <param name="Hash">Null for a file that is missing or unreadable. A copy can keep the size and the time, so these do not suffice.</param>
/// <param name="EndsLine">False if the writer may have paused within a line.</param>
internal readonly record struct FileStamp(string? Hash, DateTime Written, bool EndsLine)
{
    /// <summary>No credential has more.</summary>
    private const long MaxBytes = 4 * 1024 * 1024;

    public static FileStamp Read(string path)
    {
        try
        {
            if (new FileInfo(Platform.Current.RealPath(path)) is not { Exists: true, LinkTarget: null, Length: <= MaxBytes } file)
            {
                return default;
            }

            // A pipe or a device has no length. Opening it could block, or take away another reader's bytes.
            if (file.Length == 0)
            {
                return new(Hash: "", Written: default, EndsLine: false);
            }

            using FileStream stream = new(file.FullName, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            var hash = Convert.ToHexString(SHA256.HashData(stream));
            stream.Seek(-1, SeekOrigin.Current);
            return new(hash, file.LastWriteTimeUtc, EndsLine: stream.ReadByte() == '\n');
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return default; // the reload names the reason
        }
    }
}
