using System.Security.Claims;
using Holdfast.AspNetCore.Storage;
using Microsoft.AspNetCore.Components.Authorization;
using Microsoft.AspNetCore.Components.Server.Circuits;

namespace Holdfast.AspNetCore.Cookies;

/// <summary>Makes the user of a Blazor Server tab anonymous when its login has ended, or its cookie was replaced. Such a tab sends no further cookie.</summary>
internal sealed class TabWatch(TicketStore store, AuthenticationStateProvider states) : CircuitHandler, IDisposable
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly PeriodicTimer _timer = new(Interval, store.Index.Time);

    public override Task OnCircuitOpenedAsync(Circuit circuit, CancellationToken cancellationToken)
    {
        _ = WatchAsync();
        return Task.CompletedTask;
    }

    /// <summary>Restores a label that the site's own provider or middleware has dropped, while the request is still known.</summary>
    public override async Task OnConnectionUpAsync(Circuit circuit, CancellationToken cancellationToken)
    {
        var user = (await states.GetAuthenticationStateAsync()).User;
        if (store.Names.ReadLabel(user) is null && store.FindCookie(user) is { } cookie)
        {
            store.Names.WriteLabel(user, cookie);
        }
    }

    public void Dispose() => _timer.Dispose();

    private async Task WatchAsync()
    {
        do
        {
            try
            {
                await CheckAsync();
            }
            catch (Exception failure)
            {
                store.Index.Connection.Logger.TabNotChecked(failure);
            }
        } while (await _timer.WaitForNextTickAsync());
    }

    private async Task CheckAsync()
    {
        if (await FindCookieAsync() is not { } cookie || await store.IsStillValidAsync(cookie))
        {
            return;
        }

        if (states is not IHostEnvironmentAuthenticationStateProvider host)
        {
            store.Index.Connection.Logger.TabNotEnded();
        }
        else if (await FindCookieAsync() == cookie) // the tab may have reconnected with a new login
        {
            host.SetAuthenticationState(Task.FromResult(new AuthenticationState(new(new ClaimsIdentity()))));
        }
    }

    private async Task<CookieName?> FindCookieAsync() => store.Names.ReadLabel((await states.GetAuthenticationStateAsync()).User);
}
