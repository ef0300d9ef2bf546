using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace Holdfast.Hosting;

/// <summary>
/// Accepts a <see cref="BareConnection"/> on one endpoint, and leaves the others to Kestrel. Kestrel's pipes would cost a Redis command more
/// than the command itself.
/// </summary>
internal sealed class BareSockets(IConnectionListenerFactory kestrel, SocketTransportOptions options, Func<EndPoint, bool> isBare)
    : IConnectionListenerFactory
{
    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        if (!isBare(endpoint))
        {
            return kestrel.BindAsync(endpoint, cancellationToken);
        }

        try
        {
            var socket = options.CreateBoundListenSocket(endpoint);
            socket.Listen(options.Backlog);
            return new(new Listener(socket));
        }
        catch (SocketException failure) when (failure.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            throw new AddressInUseException(failure.Message, failure);
        }
    }

    private sealed class Listener(Socket listening) : IConnectionListener
    {
        /// <summary>True until the queue of connections is empty for the first time. systemd keeps that queue through a restart.</summary>
        private bool _isCatchingUp = true;

        public EndPoint EndPoint { get; } = listening.LocalEndPoint!;

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
        {
            while (true)
            {
                Socket? socket = null;
                try
                {
                    _isCatchingUp = _isCatchingUp && listening.Poll(TimeSpan.Zero, SelectMode.SelectRead);
                    socket = await listening.AcceptAsync(cancellationToken);
                    if (socket.AddressFamily != AddressFamily.Unix)
                    {
                        socket.NoDelay = true;
                    }

                    return new BareConnection(socket) { HasWaitedForStart = _isCatchingUp && socket.Available > 0 };
                }
                catch (Exception unbound)
                    when (unbound is ObjectDisposedException or SocketException { SocketErrorCode: SocketError.OperationAborted })
                {
                    return null;
                }
                catch (SocketException)
                {
                    socket?.Dispose(); // the client left while it waited
                }
            }
        }

        public ValueTask UnbindAsync(CancellationToken cancellationToken = default) => DisposeAsync();

        public ValueTask DisposeAsync()
        {
            listening.Dispose();
            return default;
        }
    }
}
