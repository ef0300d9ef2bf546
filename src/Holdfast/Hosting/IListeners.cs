using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace Holdfast.Hosting;

/// <summary>Tells Kestrel where and how an instance or a proxy listens.</summary>
internal interface IListeners
{
    void Configure(KestrelServerOptions kestrel);

    void Configure(SocketTransportOptions sockets);

    IConnectionListenerFactory CreateSockets(IServiceProvider services);
}
