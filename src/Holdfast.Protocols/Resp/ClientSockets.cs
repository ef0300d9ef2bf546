using System.Net.Sockets;
using Holdfast.Storage.Systems;

namespace Holdfast.Protocols.Resp;

/// <summary>What an instance and a proxy do with the socket of a Redis client.</summary>
public static class ClientSockets
{
    /// <summary>Clients keep connections open for days. TCP finds out which clients are gone.</summary>
    public static void KeepAlive(Socket socket, int idleSeconds = 300)
    {
        if (socket.AddressFamily != AddressFamily.Unix)
        {
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, idleSeconds);
        }
    }

    /// <summary>The user of the client's process. Null for TCP, and if the system does not tell.</summary>
    public static uint? UserOf(Socket? socket)
    {
        try
        {
            return socket?.AddressFamily == AddressFamily.Unix ? Platform.Current.ReadPeerUser(socket) : null;
        }
        catch (Exception gone) when (gone is SocketException or ObjectDisposedException)
        {
            return null;
        }
    }

    /// <summary>Whether the client has closed its side, or the connection has ended.</summary>
    public static bool HasClosed(Socket socket)
    {
        try
        {
            return Platform.Current.HasPeerClosed(socket);
        }
        catch (Exception gone) when (gone is SocketException or ObjectDisposedException)
        {
            return true;
        }
    }

    /// <summary>Receives then return what has arrived, and after that the end. So the client gets the replies to all its commands.</summary>
    public static void EndInput(Socket socket)
    {
        try
        {
            socket.Shutdown(SocketShutdown.Receive);
        }
        catch (Exception gone) when (gone is SocketException or ObjectDisposedException)
        {
            // The connection has ended by itself.
        }
    }
}
