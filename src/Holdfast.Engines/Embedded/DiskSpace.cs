using System.Globalization;

namespace Holdfast.Engines.Embedded;

/// <summary>Free space of the filesystem that holds a folder.</summary>
internal static class DiskSpace
{
    /// <summary>Bytes that an ordinary user may still write. Returns <see cref="long.MaxValue"/> if this is unknown.</summary>
    public static long FreeBytes(string folder) => Ask(folder, drive => drive.AvailableFreeSpace);

    /// <summary>Used and free bytes for ordinary users, without the space that is reserved for root.</summary>
    public static long SizeBytes(string folder) =>
        Ask(folder, drive => drive.TotalSize - (drive.TotalFreeSpace - drive.AvailableFreeSpace));

    /// <summary>Whether two folders may share free space: their filesystems have the same size, or the size is unknown.</summary>
    public static bool IsShared(string folder, string other) =>
        Ask(other, drive => drive.TotalSize) is var size && (size == long.MaxValue || size == Ask(folder, drive => drive.TotalSize));

    /// <summary>The folder, or its nearest existing parent if the folder does not exist.</summary>
    public static string NearestExisting(string folder)
    {
        string existing = folder;
        while (!Directory.Exists(existing) && Path.GetDirectoryName(existing) is { Length: > 0 } parent)
        {
            existing = parent;
        }

        return existing;
    }

    /// <summary>Returns null if the copy fits, or else how much space is missing.</summary>
    /// <param name="keptBytes">Bytes that must stay free: <c>storage.embedded.min_free_bytes</c> if the sessions are on the same
    /// filesystem.</param>
    public static string? FindShortage(long neededBytes, long freeBytes, long keptBytes)
    {
        if (neededBytes <= freeBytes - keptBytes)
        {
            return null;
        }

        string kept = keptBytes == 0 ? "" : $", of which {Mebibytes(keptBytes)} are kept for sessions (storage.embedded.min_free_bytes)";
        return $"the copy takes {Mebibytes(neededBytes)} and {Mebibytes(freeBytes)} are free{kept}";
    }

    private static string Mebibytes(long bytes) => string.Create(CultureInfo.InvariantCulture, $"{bytes / (1024.0 * 1024.0):0.0} MiB");

    private static long Ask(string folder, Func<DriveInfo, long> what)
    {
        try
        {
            return what(new DriveInfo(folder));
        }
        catch (Exception unknown) when (unknown is IOException or UnauthorizedAccessException or ArgumentException) // Windows: no drive letter
        {
            return long.MaxValue;
        }
    }
}
