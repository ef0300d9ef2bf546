using System.IO.Pipes;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Storage.Systems;

/// <summary>Windows, for development. The admin socket is a named pipe, which only the user of the server can open.</summary>
[SupportedOSPlatform("windows")]
public sealed class WindowsPlatform : Platform
{
    private const string Pipes = @"\\.\pipe\";
    private const int PipePatienceMs = 5000;
    private const int MaxPathChars = 32_768;

    /// <summary>ERROR_INVALID_FUNCTION, ERROR_ACCESS_DENIED, ERROR_NOT_SUPPORTED and ERROR_INVALID_PARAMETER.</summary>
    private static readonly int[] s_cannotFlushFolders = [1, 5, 50, 87];

    public override Hints Hints { get; } =
        new()
        {
            Curl = "curl.exe", // in Windows PowerShell, curl is another command
            Quote = '"',
            ListPorts = "netstat -ano",
            ForbiddenPort =
                "another program has the port, or Windows has reserved it "
                + "('netsh interface ipv4 show excludedportrange tcp' lists those)",
            SocketPermission = "run the command as the user of the server, and as administrator only if the server runs so.",
            CloseFolder = _ => "Name a folder of your own on an NTFS drive in storage.embedded.path.",
            IoErrors =
            [
                ("No space left on device", "Its drive is full: make room and start again."),
                ("not enough space on the disk", "Its drive is full: make room and start again."),
                ("is denied", "The user who runs Holdfast needs full control of the folder and all that is in it."),
                ("used by another process", "Another program, such as a virus scanner, has a file open: end it and start again."),
            ],
        };

    public override StringComparison PathComparison => StringComparison.OrdinalIgnoreCase;

    public override bool HasSignals => false;

    public override bool ShutdownEndsReceive => false;

    public override int MaxSocketPathBytes => 1024;

    /// <summary>The name that .NET wants for the pipe at this path.</summary>
    public static string PipeName(string path) =>
        path.StartsWith(Pipes, StringComparison.OrdinalIgnoreCase) ? path[Pipes.Length..] : path;

    /// <summary>The log is UTF-8. Files need nothing here, because they inherit the rights of their folder.</summary>
    public override void PrepareProcess() => _ = Kernel32.SetConsoleOutputCP(65001);

    public override PosixSignalRegistration? SurviveFileSizeLimit() => null;

    public override FileStream OpenPrivateFile(string path, FileStreamOptions options) =>
        new FileInfo(path).Create(
            options.Mode,
            FileSystemRights.Write
                | FileSystemRights.Synchronize
                | (options.Access.HasFlag(FileAccess.Read) ? FileSystemRights.Read : FileSystemRights.ReadAttributes),
            options.Share,
            Math.Max(options.BufferSize, 1), // this method refuses 0, and 1 also means no buffer
            options.Options,
            WindowsAcl.ForFile()
        );

    public override void CreatePrivateFolder(string path) => new DirectoryInfo(path).Create(WindowsAcl.ForFolder());

    public override bool Restrict(string path)
    {
        try
        {
            if (!WindowsAcl.AllowsOthers(path))
            {
                return false;
            }

            WindowsAcl.Apply(path);
            return !WindowsAcl.AllowsOthers(path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException || HasNoLists(error))
        {
            return false; // it belongs to another user, or its file system has no rights
        }
    }

    /// <summary>The rights of the folder do not matter: Windows lets every account pass through a closed folder.</summary>
    public override bool IsAnyReadableByAll(string folder, IEnumerable<string> files)
    {
        try
        {
            return files.Any(WindowsAcl.LetsAllRead);
        }
        catch (Exception error) when (HasNoLists(error))
        {
            return true;
        }
    }

    /// <summary>The file has the rights of its folder.</summary>
    public override void LetOthersRead(SafeFileHandle file) { }

    public override void Rename(string from, string to)
    {
        const uint ReplaceExisting = 1;
        const uint WriteThrough = 8;
        if (!Kernel32.MoveFileExW(from, to, ReplaceExisting | WriteThrough))
        {
            throw Kernel32.Failure($"{from} cannot be renamed");
        }
    }

    /// <summary>Does nothing where Windows cannot flush a folder, as on a network drive.</summary>
    public override void SyncFolder(string path)
    {
        // A flush needs a right to write. This one is given even for the root of a drive.
        using SafeFileHandle folder = Kernel32.Open(
            path,
            FileSystemRights.CreateDirectories,
            FileShare.ReadWrite | FileShare.Delete
        );
        bool isFlushed = !folder.IsInvalid && Kernel32.FlushFileBuffers(folder);
        if (!isFlushed && !s_cannotFlushFolders.Contains(Marshal.GetLastPInvokeError()))
        {
            throw Kernel32.Failure($"{path}: the folder cannot be flushed");
        }
    }

    /// <summary>Without <see cref="FileShare.Delete"/>, nobody can rename or delete the folder while it is open.</summary>
    public override HeldFolder HoldFolder(string path)
    {
        SafeFileHandle folder = Kernel32.Open(path, FileSystemRights.ListDirectory, FileShare.ReadWrite);
        return folder.IsInvalid
            ? throw Kernel32.Failure($"{path}: the folder cannot be opened")
            : new HeldFolder(folder, PathOf(folder) ?? path);
    }

    public override bool IsLockedByOther(IOException failure) => (failure.HResult & 0xFFFF) == Kernel32.SharingViolation;

    public override IReadOnlyList<string> DefaultSocketPaths(int port) => [$"{Pipes}holdfast-{port}"];

    /// <summary>The path of a file gives its name to a pipe, so that one configuration works on all systems.</summary>
    public override string SocketPathOf(string setting)
    {
        string full = Path.GetFullPath(setting);
        return full.StartsWith(Pipes, StringComparison.OrdinalIgnoreCase)
            ? full
            : $"{Pipes}holdfast-{full.Replace('\\', '-').Replace(':', '-')}";
    }

    public override SocketError ProbeSocket(string path)
    {
        // .NET would wait for a pipe that does not exist.
        if (!Kernel32.WaitNamedPipeW(path, PipePatienceMs) && Marshal.GetLastPInvokeError() == Kernel32.FileNotFound)
        {
            return SocketError.ConnectionRefused;
        }

        try
        {
            using NamedPipeClientStream probe = ClientOf(path);
            probe.Connect(PipePatienceMs);
            return SocketError.Success;
        }
        catch (UnauthorizedAccessException)
        {
            return SocketError.AccessDenied;
        }
        catch (Exception failure) when (failure is IOException or TimeoutException)
        {
            return SocketError.ConnectionRefused;
        }
    }

    public override async ValueTask<Stream> ConnectSocketAsync(string path, CancellationToken cancellationToken)
    {
        if (ProbeSocket(path) is var error and not SocketError.Success)
        {
            throw new SocketException((int)error);
        }

        NamedPipeClientStream pipe = ClientOf(path);
        await pipe.ConnectAsync(PipePatienceMs, cancellationToken);
        return pipe;
    }

    /// <summary>Keeps the default, because Wine and older versions of Windows refuse the option.</summary>
    public override void LimitKeepAliveProbes(Socket socket, int count) { }

    /// <summary>The TLS of Windows cannot use a key that is only in memory. A key from PKCS #12 is in the user's key store.</summary>
    public override X509Certificate2 ReadCertificate(string path, string? keyPath)
    {
        using X509Certificate2 inMemory = base.ReadCertificate(path, keyPath);
        return X509CertificateLoader.LoadPkcs12(inMemory.Export(X509ContentType.Pkcs12), password: null);
    }

    protected override string? Resolve(string fullPath)
    {
        using SafeFileHandle file = Kernel32.Open(
            fullPath,
            FileSystemRights.ReadAttributes,
            FileShare.ReadWrite | FileShare.Delete
        );
        return file.IsInvalid ? null : PathOf(file);
    }

    /// <summary>The path without links, in the case that the disk has.</summary>
    private static string? PathOf(SafeFileHandle file)
    {
        const string Local = @"\\?\";
        const string Remote = @"\\?\UNC\";
        char[] buffer = new char[MaxPathChars];
        uint length = Kernel32.GetFinalPathNameByHandleW(file, buffer, MaxPathChars, 0);
        if (length is 0 or >= MaxPathChars)
        {
            return null;
        }

        string path = new(buffer, 0, (int)length);
        return path.StartsWith(Remote, StringComparison.Ordinal) ? $@"\\{path[Remote.Length..]}" : path[Local.Length..];
    }

    /// <summary>How .NET reports a file system without access control lists.</summary>
    private static bool HasNoLists(Exception error) => error is NotSupportedException or InvalidOperationException;

    /// <summary>The client refuses a pipe of another user, who may have taken the name first.</summary>
    private static NamedPipeClientStream ClientOf(string path) =>
        new(".", PipeName(path), PipeDirection.InOut, PipeOptions.Asynchronous | PipeOptions.CurrentUserOnly);
}
