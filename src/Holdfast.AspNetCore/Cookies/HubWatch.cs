using Holdfast.AspNetCore.Storage;
using Microsoft.AspNetCore.Components.Server.Circuits;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.SignalR;

namespace Holdfast.AspNetCore.Cookies;

/// <summary>Closes a connection of SignalR when its login has ended, or its cookie was replaced.</summary>
internal sealed class HubWatch(CookieSetup setup) : IHubFilter
{
    public Task OnConnectedAsync(HubLifetimeContext context, Func<HubLifetimeContext, Task> next)
    {
        // Blazor's own hub stays connected, and its TabWatch makes the user anonymous.
        var (connection, isOfBlazor) = (context.Context, context.Hub.GetType().Assembly == typeof(Circuit).Assembly);
        if (!isOfBlazor && connection.User is { } user)
        {
            _ = WatchAsync(connection, setup.Store.FindCookie(user, connection.GetHttpContext()));
        }

        return next(context);
    }

    /// <summary>After a requested close, the client may connect again, and then sends its present cookie.</summary>
    private static void Close(HubCallerContext connection)
    {
        if (connection.Features.Get<IConnectionLifetimeNotificationFeature>() is { } lifetime)
        {
            lifetime.RequestClose();
        }
        else
        {
            connection.Abort();
        }
    }

    private async Task WatchAsync(HubCallerContext connection, CookieName? cookie)
    {
        var first = connection.User;
        using PeriodicTimer timer = new(TabWatch.Interval, setup.Store.Index.Time);
        await using var closed = connection.ConnectionAborted.Register(timer.Dispose);
        while (await timer.WaitForNextTickAsync())
        {
            try
            {
                // A refresh gives the connection the user of another request, but leaves this HubCallerContext as it is.
                if (connection.Features.Get<IConnectionUserFeature>()?.User is { } user && user != first)
                {
                    cookie = setup.Store.Names.ReadLabel(user) ?? cookie;
                }

                if (cookie is { } watched && !await setup.Store.IsStillValidAsync(watched))
                {
                    Close(connection);
                }
            }
            catch (Exception failure)
            {
                setup.Store.Index.Connection.Logger.TabNotChecked(failure);
            }
        }
    }
}
