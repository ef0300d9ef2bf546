using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Storage.Systems;

/// <summary>macOS, for development. No test runs on macOS, so this class prefers .NET's methods to system calls.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed partial class MacPlatform : UnixPlatform
{
    private const int WouldBlock = 35; // EWOULDBLOCK
    private const int FullSync = 51; // F_FULLFSYNC
    private const int OpenFiles = 8; // RLIMIT_NOFILE

    public override Hints Hints =>
        base.Hints with
        {
            ListPorts = "lsof -nP -iTCP -sTCP:LISTEN",
            ForbiddenPort = "choose a port above 1023",
        };

    public override StringComparison PathComparison => StringComparison.OrdinalIgnoreCase;

    public override int? ReadOpenFileLimit()
    {
        Span<ulong> softAndHard = stackalloc ulong[2];
        return GetLimit(OpenFiles, softAndHard) == 0 && softAndHard[0] <= int.MaxValue ? (int)softAndHard[0] : null;
    }

    /// <summary>fsync leaves the data in the cache of the drive. .NET uses F_FULLFSYNC instead, and so does RocksDB.</summary>
    public override void SyncFolder(string path)
    {
        using SafeFileHandle folder = OpenFolder(path);
        RandomAccess.FlushToDisk(folder);
    }

    /// <summary>Unlike .NET's error, this one says that it was the sync that failed.</summary>
    public override void SyncData(SafeFileHandle file, string path)
    {
        if (Control(file, FullSync) != 0 && Marshal.GetLastPInvokeError() is var error)
        {
            throw new IOException($"{path}: F_FULLFSYNC failed: {Marshal.GetPInvokeErrorMessage(error)}.", error);
        }
    }

    /// <summary>No path leads through an open folder here, so only the links of this moment are resolved.</summary>
    public override HeldFolder HoldFolder(string path) => new(OpenFolder(path), RealPath(path));

    public override bool IsLockedByOther(IOException failure) => failure.HResult == WouldBlock;

    public override IReadOnlyList<string> DefaultSocketPaths(int port) => [SocketIn(UserSocketFolder, port)];

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Control(SafeFileHandle file, int command);

    [LibraryImport("libc", EntryPoint = "getrlimit")]
    private static partial int GetLimit(int resource, Span<ulong> softAndHard);
}
