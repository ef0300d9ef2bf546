using System.Security.Claims;
using Holdfast.AspNetCore.Storage;
using Microsoft.AspNetCore.Components.Authorization;
using Microsoft.AspNetCore.Components.Server.Circuits;

namespace Holdfast.AspNetCore.Cookies;

/// <summary>Makes the user of a Blazor Server tab anonymous when the login has ended. Such a tab sends no further cookie.</summary>
internal sealed class TabWatch(TicketStore store, AuthenticationStateProvider states) : CircuitHandler, IDisposable
{
    private readonly PeriodicTimer _timer = new(TimeSpan.FromSeconds(10), store.Index.Time);

    public override Task OnCircuitOpenedAsync(Circuit circuit, CancellationToken cancellationToken)
    {
        _ = WatchAsync();
        return Task.CompletedTask;
    }

    /// <summary>Restores a label that the site has dropped, while the request is still known.</summary>
    public override async Task OnConnectionUpAsync(Circuit circuit, CancellationToken cancellationToken)
    {
        var user = (await states.GetAuthenticationStateAsync()).User;
        if (store.Names.ReadLabel(user) is null && store.FindLogin(user) is { } login)
        {
            store.Names.WriteLabel(user, login);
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
        if (await FindLoginAsync() is not { } login)
        {
            return;
        }

        if (await store.Index.FindAsync(login, CancellationToken.None) is { } record)
        {
            store.Index.NoteUse(login, record, isTab: true);
        }
        else if (states is not IHostEnvironmentAuthenticationStateProvider host)
        {
            store.Index.Connection.Logger.TabNotEnded();
        }
        else if (await FindLoginAsync() == login) // the tab may have reconnected with a new login
        {
            host.SetAuthenticationState(Task.FromResult(new AuthenticationState(new(new ClaimsIdentity()))));
        }
    }

    private async Task<LoginAddress?> FindLoginAsync() =>
        store.Names.ReadLabel((await states.GetAuthenticationStateAsync()).User);
}
