using System.Net.Sockets;
using System.Runtime.Versioning;
using Holdfast.Configuration;
using Holdfast.Engines.Features;
using Holdfast.Storage.Systems;
using Holdfast.Telemetry;

namespace Holdfast.Hosting;

/// <summary>The Unix socket for commands that change something. Only root and the user of the server can open it.</summary>
/// <remarks>On Windows it is a named pipe.</remarks>
internal static class AdminSocket
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>The paths that are tried in this order, by the server and by the command line. Empty if the configuration names none.</summary>
    public static IReadOnlyList<string> Paths(HoldfastOptions options)
    {
        if (options.Admin.Socket is { } path)
        {
            return [Platform.Current.SocketPathOf(path)];
        }

        return options.Service.ListenPort == 0
            ? [] // no command could know the port
            : Platform.Current.DefaultSocketPaths(options.Service.ListenPort);
    }

    /// <summary>Listens on the first path that works. Returns null and the reason if none does.</summary>
    /// <returns><c>Taken</c> is a path that may become free, because it may belong to a predecessor that is stopping.</returns>
    [UnsupportedOSPlatform("windows")]
    public static (Socket? Socket, string? Problem, string? Taken) Listen(IReadOnlyList<string> paths)
    {
        string? problem = null;
        foreach (var path in paths)
        {
            Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            try
            {
                Platform.Current.CreatePrivateFolder(Path.GetDirectoryName(path)!);
                if (File.Exists(path) && !TryRemoveStale(path))
                {
                    socket.Dispose();
                    return (null, $"{path} belongs to another process", path);
                }

                socket.Bind(new UnixDomainSocketEndPoint(path));
                File.SetUnixFileMode(path, OwnerOnly); // before it listens, so that nobody else can connect
                socket.Listen();
                return (socket, null, null);
            }
            catch (Exception failure) when (failure is SocketException or IOException or UnauthorizedAccessException)
            {
                socket.Dispose();
                problem = $"{path}: {failure.Message}";
            }
        }

        return (null, problem, null);
    }

    /// <summary>Notes the socket in the data folder, if the engine has one. Sessions are served without the note too.</summary>
    public static void Note(string? path, IDataFolder? data, ILogger logger)
    {
        try
        {
            data?.NoteSocket(path);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            logger.SocketNotNoted(data!.SocketNote, failure.Message);
        }
    }

    /// <summary>Whether a process answers at this path.</summary>
    public static SocketError Connect(string path) => Platform.Current.ProbeSocket(path);

    /// <summary>Removes the socket of a process that has ended. Other files stay: a socket has no bytes.</summary>
    public static bool TryRemoveStale(string path)
    {
        if (new FileInfo(path).Length > 0 || Connect(path) != SocketError.ConnectionRefused)
        {
            return false;
        }

        File.Delete(path);
        return true;
    }
}
