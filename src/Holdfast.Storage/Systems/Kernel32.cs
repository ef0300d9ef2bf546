using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Security.AccessControl;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Storage.Systems;

/// <summary>The calls of Windows for which .NET has no method.</summary>
[SupportedOSPlatform("windows")]
internal static partial class Kernel32
{
    public const int FileNotFound = 2;
    public const int SharingViolation = 32;

    private const string Library = "kernel32.dll";
    private const uint BackupSemantics = 0x02000000; // without it, a folder cannot be opened

    /// <summary>Opens an existing file or folder. The handle is invalid if that fails.</summary>
    public static SafeFileHandle Open(string path, FileSystemRights rights, FileShare share) =>
        CreateFileW(path, (uint)rights, share, 0, FileMode.Open, BackupSemantics, 0);

    /// <summary>The error of the last call.</summary>
    public static IOException Failure(string what) => new($"{what}: {Marshal.GetLastPInvokeErrorMessage()}");

    [LibraryImport(Library, SetLastError = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    public static partial bool FlushFileBuffers(SafeFileHandle file);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf16, SetLastError = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    public static partial bool MoveFileExW(string from, string to, uint flags);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf16)]
    public static partial uint GetFinalPathNameByHandleW(SafeFileHandle file, Span<char> path, uint length, uint flags);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf16, SetLastError = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    public static partial bool WaitNamedPipeW(string path, uint milliseconds);

    [LibraryImport(Library)]
    [return: MarshalAs(UnmanagedType.Bool)]
    public static partial bool SetConsoleOutputCP(uint codePage);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf16, SetLastError = true)]
    private static partial SafeFileHandle CreateFileW(
        string path,
        uint access,
        FileShare share,
        nint security,
        FileMode mode,
        uint flags,
        nint template
    );
}
