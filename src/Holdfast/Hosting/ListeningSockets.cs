using System.Net;
using System.Net.Sockets;
using Holdfast.Limiting;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Options;

namespace Holdfast.Hosting;

/// <summary>How an instance and a proxy get their listening sockets.</summary>
internal static class ListeningSockets
{
    private const int SendBufferBytes = 64 * 1024;

    /// <summary>Sets the buffers and the backlog of Kestrel's sockets.</summary>
    /// <param name="runsInline">Whether a request is handled on the thread that received it.</param>
    /// <param name="takeBound">Returns a socket that is bound already, or null.</param>
    public static void Configure(SocketTransportOptions sockets, bool runsInline, Func<EndPoint, Socket?> takeBound)
    {
        // An idle connection keeps a buffer of 4 KiB. Otherwise each request would need a further system call.
        sockets.WaitForDataBeforeAllocatingBuffer = false;

        // If thousands of clients connect at once, Linux drops those that exceed this queue. They try again after 1, 3 and 7 seconds.
        sockets.Backlog = 4096;

        // The bytes that a connection may buffer without using the budget. Larger bodies and answers pass through in parts.
        sockets.MaxReadBufferSize = BufferBudget.ExemptBytes;
        sockets.MaxWriteBufferSize = BufferBudget.ExemptBytes;

        // Accepted sockets inherit this size. Without it, Linux keeps up to 4 MiB of an answer for each client that does not read.
        sockets.CreateBoundListenSocket = endpoint =>
        {
            var socket = takeBound(endpoint) ?? Bind(endpoint);
            socket.SendBufferSize = SendBufferBytes;
            return socket;
        };
        sockets.UnsafePreferInlineScheduling = runsInline;
    }

    /// <summary>Returns the socket that systemd holds for an address, or else binds one.</summary>
    public static Socket Bind(EndPoint endpoint) =>
        InheritedSockets.Find(endpoint) ?? StoredSockets.Current?.Open(endpoint) ?? IPv6OnlyEndPoint.Bind(endpoint);

    /// <param name="isBare">True for the listeners of Redis clients.</param>
    public static BareSockets CreateFactory(IServiceProvider services, Func<EndPoint, bool> isBare)
    {
        var options = services.GetRequiredService<IOptions<SocketTransportOptions>>();
        return new(new SocketTransportFactory(options, services.GetRequiredService<ILoggerFactory>()), options.Value, isBare);
    }

    /// <summary>For a port that another program may have. Returns its socket, or why it cannot be had.</summary>
    public static (Socket? Socket, string? Problem) TryListen(IPEndPoint address)
    {
        Socket? socket = null;
        try
        {
            socket = SocketTransportOptions.CreateDefaultBoundListenSocket(address);
            socket.Listen(); // Linux lets two programs bind a port until one of them listens
            return (socket, null);
        }
        catch (SocketException failure) when (failure.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            socket?.Dispose();
            return (null, $"{address}: {failure.Message}");
        }
    }
}
