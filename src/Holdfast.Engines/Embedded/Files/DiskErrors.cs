using Holdfast.Engines.Embedded.RocksDb;

namespace Holdfast.Engines.Embedded.Files;

/// <summary>The failures of RocksDB, and those of the store's own files.</summary>
internal static class DiskErrors
{
    // Windows: ERROR_DISK_FULL and ERROR_HANDLE_DISK_FULL
    private const int DiskFull = unchecked((int)0x80070070);
    private const int HandleDiskFull = unchecked((int)0x80070027);

    private static readonly string[] s_noSpaceWords = ["No space left on device", "NoSpace", "quota exceeded"];

    public static bool IsDiskError(this Exception error) =>
        error is RocksDbException or IOException or UnauthorizedAccessException;

    /// <summary>True when the cause is a full disk or quota.</summary>
    public static bool IsNoSpace(this Exception error) =>
        error.IsDiskError()
        && (
            error.HResult is DiskFull or HandleDiskFull
            || s_noSpaceWords.Any(words => error.Message.Contains(words, StringComparison.OrdinalIgnoreCase))
        );

    /// <summary>The message without keys, for logs.</summary>
    public static string SafeReason(this Exception error) => error is RocksDbException rocks ? rocks.SafeMessage : error.Message;
}
