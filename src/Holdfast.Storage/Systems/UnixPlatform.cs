using System.Globalization;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Storage.Systems;

/// <summary>What Linux and macOS have in common.</summary>
[UnsupportedOSPlatform("windows")]
internal abstract partial class UnixPlatform : Platform
{
    private const UnixFileMode OwnerFile = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const UnixFileMode OwnerOnly = OwnerFile | UnixFileMode.UserExecute;
    private const UnixFileMode OthersEnter = UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;
    private const PosixSignal FileTooLarge = (PosixSignal)25; // SIGXFSZ, which has no name in .NET
    private const int MaxPathBytes = 4096; // PATH_MAX of Linux; macOS has 1,024

    public override Hints Hints { get; } =
        new()
        {
            Curl = "curl",
            Quote = '\'',
            ListPorts = "ss -ltnp",
            ForbiddenPort = "ports below 1024 need the capability CAP_NET_BIND_SERVICE",
            SocketPermission = "run the command as root or as the user of the server.",
            CloseFolder = path => $"Run as root: chown -R {Environment.UserName} {path} && chmod -R go= {path}",
        };

    public override bool HasSignals => true;

    public override bool ShutdownEndsReceive => true;

    public override int MaxSocketPathBytes => 107;

    /// <summary>The folder for admin sockets in the user's home.</summary>
    protected static string UserSocketFolder =>
        Path.Combine(
            Environment.GetFolderPath(
                Environment.SpecialFolder.LocalApplicationData,
                Environment.SpecialFolderOption.DoNotVerify
            ),
            "holdfast"
        );

    public override void PrepareProcess()
    {
        _ = SetMask(0b000_111_111);

        // TLS in .NET throws for a user without a home, although it needs no file there. All other paths fall back to the root anyway.
        if (string.IsNullOrEmpty(Environment.GetEnvironmentVariable("HOME")) && !HasHomeInUserDatabase())
        {
            Environment.SetEnvironmentVariable("HOME", "/");
        }

        static bool HasHomeInUserDatabase() =>
            Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify)
                is not ("" or "/");
    }

    public override PosixSignalRegistration SurviveFileSizeLimit() =>
        PosixSignalRegistration.Create(FileTooLarge, context => context.Cancel = true);

    public override bool StopIgnoringHangUp()
    {
        const int HangUp = 1; // SIGHUP
        const nint Default = 0; // SIG_DFL
        const nint Ignore = 1; // SIG_IGN

        // On both systems, 'struct sigaction' begins with the handler, and has at most 152 bytes.
        Span<nint> action = stackalloc nint[64];
        return ReadSignalAction(HangUp, 0, action) == 0 && action[0] == Ignore && SetSignalHandler(HangUp, Default) == Ignore;
    }

    public override FileStream OpenPrivateFile(string path, FileStreamOptions options)
    {
        options.UnixCreateMode = OwnerFile;
        return new FileStream(path, options);
    }

    public override void CreatePrivateFolder(string path) => Directory.CreateDirectory(path, OwnerOnly);

    public override void SetSocketMode(string path, UnixFileMode mode) => File.SetUnixFileMode(path, mode);

    public override void SetSocketGroup(string path, string group)
    {
        if (ChangeOwner(path, user: uint.MaxValue, NumberOfGroup(group)) != 0) // that user leaves the owner as it is
        {
            throw new IOException(Marshal.GetLastPInvokeErrorMessage());
        }
    }

    public override void CreateOpenFolder(string path)
    {
        Directory.CreateDirectory(path);
        File.SetUnixFileMode(path, OwnerOnly | OthersEnter | UnixFileMode.GroupRead | UnixFileMode.OtherRead);
    }

    public override bool IsPrivateFolder(string path) => !Allows(path, OthersEnter);

    public override bool Restrict(string path)
    {
        if (!Allows(path, ~OwnerOnly))
        {
            return false;
        }

        try
        {
            File.SetUnixFileMode(path, File.GetUnixFileMode(path) & OwnerOnly);
            return !Allows(path, ~OwnerOnly); // some file systems accept the call and change nothing
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false; // it belongs to another user
        }
    }

    public override bool IsAnyReadableByAll(string folder, IEnumerable<string> files)
    {
        for (string? above = RealPath(folder); above is not null; above = Path.GetDirectoryName(above))
        {
            if (!Allows(above, UnixFileMode.OtherExecute))
            {
                return false;
            }
        }

        return files.Any(file => Allows(file, UnixFileMode.OtherRead));
    }

    public override void LetOthersRead(SafeFileHandle file) =>
        File.SetUnixFileMode(file, OwnerFile | UnixFileMode.GroupRead | UnixFileMode.OtherRead);

    public override string SocketPathOf(string setting) => Path.GetFullPath(setting);

    public override SocketError ProbeSocket(string path)
    {
        using Socket probe = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            probe.Connect(new UnixDomainSocketEndPoint(path));
            return SocketError.Success;
        }
        catch (SocketException failure)
        {
            return failure.SocketErrorCode;
        }
    }

    public override async ValueTask<Stream> ConnectSocketAsync(string path, CancellationToken cancellationToken)
    {
        Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellationToken);
        return new NetworkStream(socket, ownsSocket: true);
    }

    public override (Socket, Socket)? CreateSocketPair()
    {
        const int Unix = 1; // AF_UNIX
        const int Stream = 1; // SOCK_STREAM
        Span<int> pair = stackalloc int[2];
        return MakeSocketPair(Unix, Stream, 0, pair) == 0
            ? (
                new Socket(new SafeSocketHandle(pair[0], ownsHandle: true)),
                new Socket(new SafeSocketHandle(pair[1], ownsHandle: true))
            )
            : null;
    }

    public override string[] FindPaths(string folder, string pattern) =>
        FileGlob.Find(
            Path.Combine(
                string.Concat(folder.Select(letter => letter is '*' or '?' or '[' or '\\' ? $"\\{letter}" : $"{letter}")),
                pattern
            )
        );

    protected static string SocketIn(string folder, int port) => Path.GetFullPath($"{folder}/{port}.sock");

    /// <summary>Opens a folder, for which .NET has no method. As with .NET's files, a child process does not inherit it.</summary>
    protected static SafeFileHandle OpenFolder(string path)
    {
        int closeOnExec = OperatingSystem.IsMacOS() ? 0x1000000 : 0x80000; // O_CLOEXEC
        int descriptor = Open(path, closeOnExec);
        return descriptor >= 0
            ? new SafeFileHandle(descriptor, ownsHandle: true)
            : throw new IOException($"{path}: the folder cannot be opened (errno {Marshal.GetLastPInvokeError()}).");
    }

    protected override string? Resolve(string fullPath)
    {
        byte[] resolved = new byte[MaxPathBytes];
        return ResolvePath(fullPath, resolved) == 0 ? null : Encoding.UTF8.GetString(resolved, 0, resolved.IndexOf((byte)0));
    }

    private static bool Allows(string path, UnixFileMode rights) => (File.GetUnixFileMode(path) & rights) != 0;

    private static uint NumberOfGroup(string group)
    {
        if (uint.TryParse(group, NumberStyles.None, CultureInfo.InvariantCulture, out uint number))
        {
            return number;
        }

        // In 'struct group', the number follows the pointers to the name and the password.
        nint entry = FindGroup(group);
        return entry != 0 ? (uint)Marshal.ReadInt32(entry, 2 * nint.Size) : throw new IOException("there is no such group");
    }

    [LibraryImport("libc", EntryPoint = "getgrnam", StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint FindGroup(string name);

    [LibraryImport("libc", EntryPoint = "lchown", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    protected static partial int ChangeOwner(string path, uint user, uint group);

    // Do not add the argument 'mode'. On Apple's arm64, open reads variadic arguments from the stack, but .NET uses registers.
    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "realpath", StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint ResolvePath(string path, Span<byte> resolved);

    [LibraryImport("libc", EntryPoint = "sigaction")]
    private static partial int ReadSignalAction(int signal, nint noChange, Span<nint> action);

    [LibraryImport("libc", EntryPoint = "signal")]
    private static partial nint SetSignalHandler(int signal, nint handler);

    [LibraryImport("libc", EntryPoint = "socketpair")]
    private static partial int MakeSocketPair(int domain, int type, int protocol, Span<int> pair);

    [LibraryImport("libc", EntryPoint = "umask")]
    private static partial uint SetMask(uint mask);
}
