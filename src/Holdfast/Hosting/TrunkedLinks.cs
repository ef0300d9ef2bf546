using Holdfast.Limiting;
using Holdfast.Protocols.Resp.Connections;
using Holdfast.Protocols.Resp.Trunks;
using Holdfast.Telemetry;
using Microsoft.AspNetCore.Connections;

namespace Holdfast.Hosting;

/// <summary>Serves the links that a proxy's trunk carries. Each counts against the limits of the listener, as a connection does.</summary>
internal sealed class TrunkedLinks(Func<ClientConnection, Task> serve, ConnectionLimits limits, TimeProvider time, ILogger logger)
{
    public Task ServeAsync(ClientConnection trunk)
    {
        HashSet<ClientConnection> links = [];
        var hasHadLogin = false;
        trunk.HasLoggedInLink = () =>
        {
            lock (links)
            {
                return hasHadLogin = hasHadLogin || links.Any(link => link.IsLoggedIn);
            }
        };

        return new TrunkServer(trunk, wire => AdmitAsync(wire, ServeLinkAsync), time).RunAsync();

        async Task ServeLinkAsync(ClientConnection link)
        {
            lock (links)
            {
                links.Add(link);
            }

            try
            {
                await serve(link);
            }
            finally
            {
                lock (links)
                {
                    links.Remove(link);
                    hasHadLogin |= link.IsLoggedIn;
                }
            }
        }
    }

    private async Task AdmitAsync(ClientWire wire, Func<ClientConnection, Task> serveLink)
    {
        await using DefaultConnectionContext context = new(id: "link") { RemoteEndPoint = wire.Remote };
        try
        {
            await limits.AdmitAndCount(_ => ClientConnection.RunAsync(wire, time, link =>
                {
                    context.Features.Get<ConnectionLogin>()?.IsComplete = () => link.IsLoggedIn;
                    return serveLink(link);
                }))(context);
        }
        catch (Exception bug)
        {
            logger.LinkFailed(bug);
        }
    }
}
