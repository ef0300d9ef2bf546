using System.Globalization;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Storage.Systems;

/// <summary>The system for production.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed partial class LinuxPlatform : UnixPlatform
{
    private const int WorkingDirectory = -100; // AT_FDCWD

    private const int WouldBlock = 11; // EWOULDBLOCK
    private const int CannotSync = 22; // EINVAL, as from a pipe
    private const int NoSpace = 28; // ENOSPC
    private const int QuotaExceeded = 122; // EDQUOT

    // tcp(7), TCP_USER_TIMEOUT
    private const int TcpLevel = 6;
    private const int TcpUserTimeout = 18;

    // The first byte of TCP_INFO is the state of the connection.
    private const int TcpInfo = 11;
    private const byte TcpEstablished = 1;

    // unix(7), SO_PEERCRED: the ids of the process, its user and its group
    private const int SocketLevel = 1;
    private const int PeerCredentials = 17;

    public override StringComparison PathComparison => StringComparison.Ordinal;

    public override bool IsProgramReplaced =>
        new FileInfo("/proc/self/exe").LinkTarget?.EndsWith(" (deleted)", StringComparison.Ordinal) is true;

    /// <summary>glibc raises this threshold by itself, and then keeps the large blocks that RocksDB has freed.</summary>
    public override void PrepareProcess()
    {
        const int MappingThreshold = -3; // M_MMAP_THRESHOLD
        base.PrepareProcess();
        if (!MemoryBudget.OfProcess.IsAmple && !RuntimeInformation.RuntimeIdentifier.Contains("musl", StringComparison.Ordinal))
        {
            _ = TuneAllocator(MappingThreshold, 128 * 1024);
        }
    }

    /// <summary>.NET has raised the soft limit to the hard one by now.</summary>
    public override int? ReadOpenFileLimit()
    {
        const string Limits = "/proc/self/limits";
        const string Name = "Max open files";
        if (!File.Exists(Limits))
        {
            return null;
        }

        string? line = File.ReadLines(Limits).FirstOrDefault(line => line.StartsWith(Name, StringComparison.Ordinal));
        string? soft = line?[Name.Length..].Split(' ', StringSplitOptions.RemoveEmptyEntries)[0];
        return int.TryParse(soft, NumberStyles.None, CultureInfo.InvariantCulture, out int count) ? count : null;
    }

    public override bool CanHideArguments => !FindShownArguments().IsEmpty;

    public override void HideArgumentsAfter(string argument)
    {
        Span<byte> line = FindShownArguments();
        byte[] last = Encoding.UTF8.GetBytes($"\0{argument}\0");
        if (line.IndexOf(last) is >= 0 and var at)
        {
            line[(at + last.Length)..].Clear();
        }
    }

    public override void HideInArguments(string text)
    {
        Span<byte> line = FindShownArguments();
        byte[] end = Encoding.UTF8.GetBytes($"{text}\0"); // the text can follow an option and '='
        if (line.IndexOf(end) is >= 0 and var at)
        {
            line.Slice(at, end.Length - 1).Fill((byte)'*');
        }
    }

    /// <summary>The kernel shows the arguments from this memory of the process. .NET has its own copy.</summary>
    private static unsafe Span<byte> FindShownArguments()
    {
        const int ArgumentsAt = 45; // proc_pid_stat(5): arg_start and arg_end, counted from the field after the name
        string status = File.ReadAllText("/proc/self/stat");
        string[] fields = status[(status.LastIndexOf(')') + 2)..].Split(' ');
        if (fields.Length <= ArgumentsAt + 1)
        {
            return []; // an emulator, such as qemu
        }

        nuint start = nuint.Parse(fields[ArgumentsAt], CultureInfo.InvariantCulture);
        nuint end = nuint.Parse(fields[ArgumentsAt + 1], CultureInfo.InvariantCulture);
        return new((void*)start, (int)(end - start));
    }

    public override Guid ReadBootId()
    {
        try
        {
            return Guid.TryParse(File.ReadAllText("/proc/sys/kernel/random/boot_id"), out Guid id) ? id : Guid.Empty;
        }
        catch (Exception hidden) when (hidden is IOException or UnauthorizedAccessException)
        {
            return Guid.Empty;
        }
    }

    /// <summary>Unlike .NET's error, this one says that it was the sync that failed.</summary>
    public override void SyncFile(FileStream file)
    {
        file.Flush();
        if (Sync(file.SafeFileHandle) != 0 && Marshal.GetLastPInvokeError() is var error and not CannotSync)
        {
            throw new IOException($"{file.Name}: fsync failed: {Marshal.GetPInvokeErrorMessage(error)}.", error);
        }
    }

    public override void SyncData(SafeFileHandle file, string path)
    {
        if (SyncWithoutTimes(file) != 0 && Marshal.GetLastPInvokeError() is var error)
        {
            throw new IOException($"{path}: fdatasync failed: {Marshal.GetPInvokeErrorMessage(error)}.", error);
        }
    }

    public override bool TryBypassCache(SafeFileHandle file, bool bypasses)
    {
        const int SetFlags = 4; // F_SETFL
        int direct = RuntimeInformation.ProcessArchitecture switch // O_DIRECT
        {
            Architecture.X64 => 0x4000,
            Architecture.Arm64 => 0x10000,
            _ => 0,
        };
        return direct != 0 && Control(file, SetFlags, bypasses ? direct : 0) == 0;
    }

    public override void SyncFolder(string path)
    {
        using SafeFileHandle folder = OpenFolder(path);
        if (Sync(folder) != 0)
        {
            throw new IOException($"{path}: fsync failed (errno {Marshal.GetLastPInvokeError()}).");
        }
    }

    public override HeldFolder HoldFolder(string path)
    {
        SafeFileHandle folder = OpenFolder(path);
        return new HeldFolder(folder, $"/proc/self/fd/{folder.DangerousGetHandle()}");
    }

    public override bool Allocate(string path, long bytes)
    {
        using SafeFileHandle file = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write);
        int error = AllocateRange(file, 0, bytes);
        if (error is not (0 or NoSpace or QuotaExceeded))
        {
            throw new IOException($"{path}: no space can be reserved (errno {error}).");
        }

        return error == 0;
    }

    /// <summary>Unlike that of stat(2), the result of statx(2) has one layout on all processors.</summary>
    public override long? ReadAllocatedBytes(string path)
    {
        const uint Blocks = 0x400; // STATX_BLOCKS
        const int BlocksAt = 48; // stx_blocks, in units of 512 bytes
        Span<byte> status = stackalloc byte[256];
        try
        {
            bool isKnown =
                ReadStatus(WorkingDirectory, path, 0, Blocks, status) == 0 && (BitConverter.ToUInt32(status) & Blocks) != 0;
            return isKnown ? BitConverter.ToInt64(status[BlocksAt..]) * 512 : null;
        }
        catch (EntryPointNotFoundException) // an old C library
        {
            return null;
        }
    }

    public override bool CanCountNames => true;

    public override int? CountNames(SafeFileHandle file)
    {
        const uint Links = 0x4; // STATX_NLINK
        const int LinksAt = 16;
        const int EmptyPath = 0x1000; // AT_EMPTY_PATH
        Span<byte> status = stackalloc byte[256];
        try
        {
            bool isKnown =
                ReadStatus((int)file.DangerousGetHandle(), "", EmptyPath, Links, status) == 0
                && (BitConverter.ToUInt32(status) & Links) != 0;
            return isKnown ? BitConverter.ToInt32(status[LinksAt..]) : null;
        }
        catch (EntryPointNotFoundException) // an old C library
        {
            return null;
        }
    }

    public override void CopyOwner(string from, string to)
    {
        const uint Owners = 0x18; // STATX_UID and STATX_GID
        const int UserAt = 20;
        const int GroupAt = 24;
        Span<byte> status = stackalloc byte[256];
        if (
            Environment.IsPrivilegedProcess
            && (
                ReadStatus(WorkingDirectory, from, 0, Owners, status) != 0
                || ChangeOwner(to, BitConverter.ToUInt32(status[UserAt..]), BitConverter.ToUInt32(status[GroupAt..])) != 0
            )
        )
        {
            throw new IOException($"{to}: cannot be given to the owner of {from}. Run the command as that user.");
        }
    }

    public override bool SharesBlocks(string path)
    {
        // linux/fiemap.h: a struct fiemap with room for one extent, in words of four bytes
        const uint MapExtents = 0xC020660B; // FS_IOC_FIEMAP
        const uint Shared = 0x2000; // FIEMAP_EXTENT_SHARED
        const int LengthAt = 2;
        const int ExtentCountAt = 6;
        const int ExtentFlagsAt = 18;
        Span<uint> map = new uint[22];
        (map[LengthAt], map[ExtentCountAt]) = (4096, 1);
        try
        {
            using SafeFileHandle file = File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            return ControlDevice(file, MapExtents, map) == 0 && (map[ExtentFlagsAt] & Shared) != 0;
        }
        catch (Exception unknown) when (unknown is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>
    /// btrfs frees blocks when it commits a transaction, which fsync avoids. Other file systems get no syncfs, because it waits for the
    /// writes of all programs.
    /// </summary>
    public override void CommitFreedSpace(string folder)
    {
        const uint Btrfs = 0x9123683E; // f_type, the first field of struct statfs
        Span<uint> status = stackalloc uint[64];
        if (ReadFileSystem(folder, status) == 0 && status[0] == Btrfs)
        {
            using SafeFileHandle handle = OpenFolder(folder);
            _ = SyncFileSystem(handle); // it also reports the failed writes of other programs
        }
    }

    public override bool IsLockedByOther(IOException failure) => failure.HResult == WouldBlock;

    public override IReadOnlyList<string> DefaultSocketPaths(int port) =>
        [SocketIn("/run/holdfast", port), SocketIn(UserSocketFolder, port)];

    public override Epoll? CreateEpoll() => new();

    public override void LimitUnacknowledgedTime(Socket socket, TimeSpan limit) =>
        socket.SetRawSocketOption(TcpLevel, TcpUserTimeout, BitConverter.GetBytes((int)limit.TotalMilliseconds));

    public override uint? ReadPeerUser(Socket socket)
    {
        Span<uint> ids = stackalloc uint[3];
        socket.GetRawSocketOption(SocketLevel, PeerCredentials, MemoryMarshal.AsBytes(ids));
        return ids[1];
    }

    public override bool HasPeerClosed(Socket socket)
    {
        if (socket.AddressFamily == AddressFamily.Unix)
        {
            return base.HasPeerClosed(socket);
        }

        Span<byte> state = stackalloc byte[1];
        socket.GetRawSocketOption(TcpLevel, TcpInfo, state);
        return state[0] != TcpEstablished;
    }

    public override TcpInput? ReadTcpInput(Socket socket)
    {
        // The kernel counts in ticks of up to 10 ms, and a tick can be late.
        const long MarginMs = 30;
        const int LastDataSent = 11;
        const int LastDataRecv = 13;

        Span<int> info = stackalloc int[39]; // struct tcp_info, up to tcpi_data_segs_in
        var bytes = MemoryMarshal.AsBytes(info);
        var isKnown =
            socket.AddressFamily != AddressFamily.Unix && socket.GetRawSocketOption(TcpLevel, TcpInfo, bytes) == bytes.Length;
        return isKnown
            ? new(
                TimeSpan.FromMilliseconds(Math.Max(info[LastDataRecv] - MarginMs, 0)),
                unchecked((uint)info[^1]),
                TimeSpan.FromMilliseconds(info[LastDataSent])
            )
            : null;
    }

    public override void SendWithSocket(Socket channel, ReadOnlySpan<byte> datagram, Socket attached) =>
        DescriptorPassing.Send(channel, datagram, attached);

    [LibraryImport("libc", EntryPoint = "mallopt")]
    private static partial int TuneAllocator(int option, int value);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int Sync(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    private static partial int SyncWithoutTimes(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "syncfs")]
    private static partial int SyncFileSystem(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int ReadStatus(int folder, string path, int flags, uint fields, Span<byte> status);

    [LibraryImport("libc", EntryPoint = "statfs", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int ReadFileSystem(string path, Span<uint> status);

    [LibraryImport("libc", EntryPoint = "ioctl")]
    private static partial int ControlDevice(SafeFileHandle file, nuint request, Span<uint> argument);

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int Control(SafeFileHandle file, int command, int argument);

    [LibraryImport("libc", EntryPoint = "posix_fallocate")]
    private static partial int AllocateRange(SafeFileHandle file, long offset, long length);
}
