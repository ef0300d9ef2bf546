using System.Net.Sockets;
using Holdfast.Options;
using Holdfast.Storage.Systems;

namespace Holdfast.Hosting;

/// <summary>The Unix socket of <c>redis.socket</c>.</summary>
internal static class RedisSocketFile
{
    /// <summary>
    /// Creates the socket's folder if it is absent. Call this before the admin socket is bound, which would create the same folder as
    /// a private one.
    /// </summary>
    /// <exception cref="IOException">The folder cannot be had.</exception>
    public static void PrepareFolder(string path)
    {
        var folder = FolderOf(path);
        try
        {
            if (!Directory.Exists(folder) && Directory.Exists(FolderOf(folder)))
            {
                Platform.Current.CreateOpenFolder(folder);
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw NoFolder(path, failure);
        }
    }

    /// <summary>Binds the socket, and gives it its group and mode before it listens. A socket unit of systemd has set both itself.</summary>
    /// <exception cref="IOException">The path cannot be had.</exception>
    public static Socket Bind(UnixDomainSocketEndPoint address, RedisOptions options)
    {
        if (InheritedSockets.Find(address) is { } ofUnit)
        {
            return ofUnit;
        }

        var path = address.ToString();
        CheckFolder(path, isForOthers: options.SocketGroup is not null || options.SocketMode.HasFlag(UnixFileMode.OtherWrite));
        try
        {
            if (StoredSockets.Current?.Has(address) is not true && File.Exists(path) && !AdminSocket.TryRemoveStale(path))
            {
                throw new IOException($"redis.socket: {path} belongs to another process, or is no socket: choose another path.");
            }

            var socket = ListeningSockets.Bind(address);
            SetGroup(socket, path, options.SocketGroup);
            Platform.Current.SetSocketMode(path, options.SocketMode);
            return socket;
        }
        catch (Exception failure) when (failure is SocketException or UnauthorizedAccessException)
        {
            throw new IOException($"redis.socket: {path} cannot be created: {failure.Message}", failure);
        }
    }

    private static string FolderOf(string path) => Path.GetDirectoryName(Path.GetFullPath(path)) ?? path;

    private static IOException NoFolder(string path, Exception? cause = null) =>
        new($"redis.socket: the folder of {path} does not exist: create it, so that the clients may enter it.", cause);

    /// <summary>Holdfast never hears of a client that may not enter the folder.</summary>
    private static void CheckFolder(string path, bool isForOthers)
    {
        var folder = FolderOf(path);
        if (!Directory.Exists(folder))
        {
            throw NoFolder(path);
        }

        if (isForOthers && Platform.Current.IsPrivateFolder(folder))
        {
            throw new IOException(
                $"redis.socket: only its owner may enter {folder}, so other users cannot open the socket: "
                    + $"run 'chmod 755 {folder}', or choose another folder."
            );
        }
    }

    private static void SetGroup(Socket socket, string path, string? group)
    {
        try
        {
            if (group is not null)
            {
                Platform.Current.SetSocketGroup(path, group);
            }
        }
        catch (IOException failure)
        {
            socket.Dispose();
            throw new IOException(
                $"redis.socket_group: {path} cannot be given to {group} ({failure.Message}): name a group that the server's user is in. "
                    + "Under systemd, let a socket unit make the socket.",
                failure
            );
        }
    }
}
