using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Storage.Systems;

/// <summary>
/// All that Holdfast needs of an operating system and that .NET does not do alike on each. Calls on files throw
/// <see cref="IOException"/> or <see cref="UnauthorizedAccessException"/>. Thread-safe.
/// </summary>
public abstract class Platform
{
    public static Platform Current { get; } = Choose();

    public abstract Hints Hints { get; }

    /// <summary>How the usual file systems compare names.</summary>
    public abstract StringComparison PathComparison { get; }

    /// <summary>Whether a stop or a reload can be asked for with SIGTERM and SIGHUP.</summary>
    public abstract bool HasSignals { get; }

    /// <summary>Whether a waiting receive ends when its socket is shut down for input.</summary>
    public abstract bool ShutdownEndsReceive { get; }

    /// <summary>The longest path of the admin socket.</summary>
    public abstract int MaxSocketPathBytes { get; }

    /// <summary>Call this before any file is created, and before the first output.</summary>
    public abstract void PrepareProcess();

    /// <summary>Lets a write beyond the limit for files fail, instead of ending the process. Null without such a limit.</summary>
    public abstract PosixSignalRegistration? SurviveFileSizeLimit();

    /// <summary>Call this just before handling SIGHUP. .NET installs no handler for an ignored signal.</summary>
    /// <returns>Whether the process was started with SIGHUP ignored, as by <c>nohup</c>.</returns>
    public virtual bool StopIgnoringHangUp() => false;

    /// <summary>How many files and sockets the process may open; null if there is no limit, or it is unknown.</summary>
    public virtual int? ReadOpenFileLimit() => null;

    /// <summary>Removes the rest of the command line from the list of processes, where the system allows that.</summary>
    public virtual void HideArgumentsAfter(string argument) { }

    /// <summary>Replaces a text of the command line with asterisks in the list of processes, where the system allows that.</summary>
    public virtual void HideInArguments(string text) { }

    /// <summary>Whether the system lets a process change its command line in the list of processes.</summary>
    public virtual bool CanHideArguments => false;

    /// <summary>An id that changes at each boot; empty if it is unknown.</summary>
    public virtual Guid ReadBootId() => Guid.Empty;

    /// <summary>Opens a file for writing. If it is new, only its owner can open it.</summary>
    public abstract FileStream OpenPrivateFile(string path, FileStreamOptions options);

    /// <summary>Creates a folder that only its owner can open. An existing one stays as it is.</summary>
    public abstract void CreatePrivateFolder(string path);

    /// <summary>Removes the rights of other accounts from a file or folder.</summary>
    /// <returns>True if other accounts had rights before the call, and have none now.</returns>
    public abstract bool Restrict(string path);

    /// <summary>Whether every account can read one of these files of the folder.</summary>
    public abstract bool IsAnyReadableByAll(string folder, IEnumerable<string> files);

    /// <summary>Lets other accounts read a new file that has no secret.</summary>
    public abstract void LetOthersRead(SafeFileHandle file);

    /// <summary>Says who may open a Unix socket. On Windows, it has the rights of its folder.</summary>
    public virtual void SetSocketMode(string path, UnixFileMode mode) { }

    /// <summary>Gives a Unix socket to the group with this name or number.</summary>
    /// <exception cref="IOException">There is no such group, or this user may not give files to it.</exception>
    public virtual void SetSocketGroup(string path, string group) => throw new IOException("this system has no such groups");

    /// <summary>Creates a folder that every account may enter.</summary>
    public virtual void CreateOpenFolder(string path) => Directory.CreateDirectory(path);

    /// <summary>Whether it is known that only its owner may enter a folder.</summary>
    public virtual bool IsPrivateFolder(string path) => false;

    /// <summary>Renames a file in one step, and replaces the target. Sync the folder afterwards.</summary>
    public virtual void Rename(string from, string to) => File.Move(from, to, overwrite: true);

    /// <summary>Puts all that was written to a file on the disk.</summary>
    public virtual void SyncFile(FileStream file) => file.Flush(flushToDisk: true);

    /// <summary>The same, but the times of the file may stay behind. That saves a write if its blocks exist.</summary>
    /// <param name="path">For the message of a failure.</param>
    public virtual void SyncData(SafeFileHandle file, string path) => RandomAccess.FlushToDisk(file);

    /// <summary>Lets writes of aligned pages go past the page cache, or ends that. They still need a sync.</summary>
    /// <returns>False if the system or the file system cannot.</returns>
    public virtual bool TryBypassCache(SafeFileHandle file, bool bypasses) => false;

    /// <summary>Syncs the list of names in a folder to disk.</summary>
    public abstract void SyncFolder(string path);

    /// <summary>Opens a folder, so that files can be written to it even if somebody puts a link in its place.</summary>
    public abstract HeldFolder HoldFolder(string path);

    /// <summary>Makes a file this long, with space on the disk for all of it. On a full disk, the file may stay shorter.</summary>
    /// <returns>False if the disk is too full.</returns>
    public virtual bool Allocate(string path, long bytes)
    {
        // .NET allocates only for a file that it creates or empties.
        using SafeFileHandle file = File.OpenHandle(path, FileMode.Create, FileAccess.Write, preallocationSize: bytes);
        RandomAccess.SetLength(file, bytes);
        return true;
    }

    /// <summary>The space that a file takes on the disk, which is less than its length if it has holes. Null if that is unknown.</summary>
    public virtual long? ReadAllocatedBytes(string path) => null;

    public virtual bool CanCountNames => false;

    /// <summary>The number of names that an open file has, which is 0 once it is deleted. Null if the system does not tell.</summary>
    public virtual int? CountNames(SafeFileHandle file) => null;

    /// <summary>If root runs this process on Linux, gives a file or folder the owner and the group of another.</summary>
    public virtual void CopyOwner(string from, string to) { }

    /// <summary>Whether a snapshot or a copy is known to use the first blocks of a file too. Shortening the file does not free those.</summary>
    public virtual bool SharesBlocks(string path) => false;

    /// <summary>Makes the space of deleted and shortened files available now, on a file system that would do so later.</summary>
    public virtual void CommitFreedSpace(string folder) { }

    /// <summary>Whether opening with <see cref="FileShare.None"/> failed because another process has the file.</summary>
    public abstract bool IsLockedByOther(IOException failure);

    /// <summary>The one name of a file or folder: absolute, and without links. One that is absent keeps its absolute path.</summary>
    public string RealPath(string path)
    {
        string full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        return Resolve(full) ?? full;
    }

    /// <summary>Whether the file of the running program was deleted or replaced. False if the system does not tell.</summary>
    public virtual bool IsProgramReplaced => false;

    /// <summary>The absolute path that the system reaches, which follows each link before a <c>..</c>. Null if nothing is there.</summary>
    public string? FollowLinks(string path) => Resolve(path);

    /// <summary>The paths that match a pattern of the shell, sorted by their bytes. It fails for a folder that it cannot list.</summary>
    /// <param name="folder">Where a relative pattern begins. It is no pattern itself. Empty for the working folder.</param>
    /// <exception cref="NotSupportedException">The system has no such patterns. The message names the remedy.</exception>
    public virtual string[] FindPaths(string folder, string pattern)
    {
        if (pattern.Contains('[', StringComparison.Ordinal) || Path.GetDirectoryName(pattern.AsSpan()).ContainsAny('*', '?'))
        {
            throw new NotSupportedException(
                "on this system, a pattern can only have * and ? in its last part: name each file instead"
            );
        }

        var path = Path.GetFullPath(Path.Combine(folder, pattern));
        return [.. Directory.GetFiles(Path.GetDirectoryName(path)!, Path.GetFileName(path)).Order(StringComparer.Ordinal)];
    }

    /// <summary>Whether a path is a folder or lies below it. Both must be absolute. Links are not followed.</summary>
    public bool IsWithin(string path, string folder) => WithSeparator(path).StartsWith(WithSeparator(folder), PathComparison);

    /// <summary>Where the admin socket of the server on this port may be, in the order of the search.</summary>
    public abstract IReadOnlyList<string> DefaultSocketPaths(int port);

    /// <summary>Where the admin socket is that <c>admin.socket</c> names.</summary>
    public abstract string SocketPathOf(string setting);

    /// <summary>Whether a process answers at an admin socket.</summary>
    public abstract SocketError ProbeSocket(string path);

    public abstract ValueTask<Stream> ConnectSocketAsync(string path, CancellationToken cancellationToken);

    /// <summary>Two connected sockets; null if the system has no such pairs, or the process may open no more files.</summary>
    public virtual (Socket, Socket)? CreateSocketPair() => null;

    /// <summary>Null if the system has no epoll.</summary>
    public virtual Epoll? CreateEpoll() => null;

    /// <summary>Ends a TCP connection after so many unanswered keep-alive probes, if the system can.</summary>
    public virtual void LimitKeepAliveProbes(Socket socket, int count) =>
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, count);

    /// <summary>Ends a TCP connection whose sent bytes stay unacknowledged for so long, if the system can.</summary>
    public virtual void LimitUnacknowledgedTime(Socket socket, TimeSpan limit) { }

    /// <summary>Whether the peer has closed its side of a TCP connection. Not every system can see that behind unread bytes.</summary>
    /// <exception cref="SocketException">The connection is broken.</exception>
    public virtual bool HasPeerClosed(Socket socket) => socket.Poll(0, SelectMode.SelectRead) && socket.Available == 0;

    /// <summary>Returns null if the system does not tell.</summary>
    /// <exception cref="SocketException">The connection is broken.</exception>
    public virtual TcpInput? ReadTcpInput(Socket socket) => null;

    /// <summary>The id of the user who has connected to a Unix socket; null if it is unknown.</summary>
    /// <exception cref="SocketException">The connection is broken.</exception>
    public virtual uint? ReadPeerUser(Socket socket) => null;

    /// <summary>Sends a datagram on a connected Unix socket. The receiver gets a copy of the attached socket with it.</summary>
    /// <exception cref="IOException">It was not sent.</exception>
    public virtual void SendWithSocket(Socket channel, ReadOnlySpan<byte> datagram, Socket attached) =>
        throw new IOException("Holdfast passes sockets only on Linux");

    /// <summary>Reads a certificate with its key from PEM files, for TLS.</summary>
    /// <param name="keyPath">Null if the key is in the certificate's file.</param>
    public virtual X509Certificate2 ReadCertificate(string path, string? keyPath) =>
        X509Certificate2.CreateFromPemFile(path, keyPath);

    /// <summary>Returns null if the system cannot follow the path.</summary>
    protected abstract string? Resolve(string fullPath);

    private static string WithSeparator(string path) =>
        Path.EndsInDirectorySeparator(path) ? path : path + Path.DirectorySeparatorChar;

    private static Platform Choose()
    {
        if (OperatingSystem.IsWindows())
        {
            return new WindowsPlatform();
        }

        return OperatingSystem.IsMacOS() ? new MacPlatform() : new LinuxPlatform();
    }
}
