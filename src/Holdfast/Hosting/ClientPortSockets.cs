using System.Net;
using Microsoft.AspNetCore.Connections;

namespace Holdfast.Hosting;

/// <summary>Lets each <see cref="ClientPort"/> bind its own addresses.</summary>
internal sealed class ClientPortSockets(LimitedSockets sockets, IEnumerable<ClientPort> ports, ILoggerFactory loggers)
    : IConnectionListenerFactory,
        IConnectionListenerFactorySelector
{
    public bool CanBind(EndPoint endpoint) => sockets.CanBind(endpoint);

    public async ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        ports.FirstOrDefault(one => one.Includes(endpoint)) is { } port
            ? await port.TryBindAsync((IPEndPoint)endpoint, sockets, loggers.CreateLogger("Holdfast"), cancellationToken)
                ?? new ClosedListener(endpoint)
            : await sockets.BindAsync(endpoint, cancellationToken);

    /// <summary>Kestrel needs a listener for each address.</summary>
    private sealed class ClosedListener(EndPoint address) : IConnectionListener
    {
        public EndPoint EndPoint => address;

        public ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default) => default;

        public ValueTask UnbindAsync(CancellationToken cancellationToken = default) => default;

        public ValueTask DisposeAsync() => default;
    }
}
