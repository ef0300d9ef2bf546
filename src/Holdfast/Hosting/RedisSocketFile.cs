using System.Net.Sockets;
using Holdfast.Systems;

namespace Holdfast.Hosting;

/// <summary>The Unix socket of <c>redis.socket</c>.</summary>
internal static class RedisSocketFile
{
    /// <summary>Binds the socket, and gives it its mode before it listens. A socket unit of systemd has set the mode itself.</summary>
    /// <exception cref="IOException">The path cannot be had.</exception>
    public static Socket Bind(UnixDomainSocketEndPoint address, UnixFileMode mode)
    {
        var path = address.ToString();
        if (InheritedSockets.Find(address) is { } ofUnit)
        {
            return ofUnit;
        }

        if (!Directory.Exists(Path.GetDirectoryName(Path.GetFullPath(path))))
        {
            throw new IOException(
                $"redis.socket: the folder of {path} does not exist: create it, so that the clients may enter it."
            );
        }

        try
        {
            if (StoredSockets.Current?.Has(address) is not true && File.Exists(path) && !AdminSocket.TryRemoveStale(path))
            {
                throw new IOException($"redis.socket: {path} belongs to another process, or is no socket: choose another path.");
            }

            var socket = ListeningSockets.Bind(address);
            Platform.Current.SetSocketMode(path, mode);
            return socket;
        }
        catch (Exception failure) when (failure is SocketException or UnauthorizedAccessException)
        {
            throw new IOException($"redis.socket: {path} cannot be created: {failure.Message}", failure);
        }
    }
}
