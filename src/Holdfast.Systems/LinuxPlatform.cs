using System.Globalization;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Systems;

/// <summary>The system for production.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed partial class LinuxPlatform : UnixPlatform
{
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

    /// <summary>.NET 10 does not report a failed fsync.</summary>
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

    public override void Allocate(string path, long bytes)
    {
        using SafeFileHandle file = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write);
        int error = AllocateRange(file, 0, bytes);
        if (error is not (0 or NoSpace or QuotaExceeded))
        {
            throw new IOException($"{path}: no space can be reserved (errno {error}).");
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

    public override void SendWithSocket(Socket channel, ReadOnlySpan<byte> datagram, Socket attached) =>
        DescriptorPassing.Send(channel, datagram, attached);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int Sync(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    private static partial int SyncWithoutTimes(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int Control(SafeFileHandle file, int command, int argument);

    [LibraryImport("libc", EntryPoint = "posix_fallocate")]
    private static partial int AllocateRange(SafeFileHandle file, long offset, long length);
}
