using System.Collections.Concurrent;
using System.Security.Claims;
using Holdfast.Acceptance.Programs;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Components.Authorization;
using Microsoft.AspNetCore.Components.Server.Circuits;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Holdfast.Acceptance.AspNetCore;

/// <summary>ASP.NET Core replaces the user of an open connection, on a site whose transformation of claims builds a new identity.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class RefreshedConnectionTests : IAsyncLifetime
{
    private readonly KillableHoldfast _store = KillableHoldfast.OnEmbeddedStore();
    private readonly Site _site = new(start: TimeProvider.System.GetUtcNow());
    private readonly TaskCompletionSource<AuthenticationStateProvider> _tab = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );

    public async ValueTask InitializeAsync() => await _store.StartAsync();

    public async ValueTask DisposeAsync()
    {
        await _site.DisposeAsync();
        await _store.DisposeAsync();
    }

    [Theory]
    [InlineData("refresh", false)]
    [InlineData("refresh", true)]
    [InlineData("reconnect", false)]
    public async Task A_Blazor_tab_whose_user_was_replaced_ends_with_its_login(string way, bool cachesUsers)
    {
        await StartAsync(cachesUsers);
        var (cookie, other) = (await _site.LogInAsync("ada"), await _site.LogInAsync("ada"));
        using var first = await HubClient.ConnectAsync(new(_site.Address, "_blazor"), cookie);
        var circuit = await first.CallAsync("StartCircuit", $"{_site.Address}", $"{_site.Address}", "[]", "");
        Assert.NotEmpty(circuit);
        Assert.Empty(await first.CallAsync("UpdateRootComponents", """{"batchId":1,"operations":[]}""", ""));
        var tab = await _tab.Task.WithinLimitAsync();
        var before = await tab.GetAuthenticationStateAsync();

        using var second = await HubClient.ConnectAsync(new(_site.Address, "_blazor"), cookie);
        await (way == "refresh" ? first.RefreshAsync(cookie) : second.CallAsync("ConnectCircuit", circuit));
        await Eventually.TrueAsync(async () => await tab.GetAuthenticationStateAsync() != before, "the new user");
        Assert.Equal("member ada", await NameAsync());

        await _site.LogOutAsync(cookie);
        Assert.Equal("member ada", await _site.WhoAsync(other));
        _site.Time.Advance(TimeSpan.FromSeconds(10));

        await Eventually.TrueAsync(async () => await NameAsync() is null, "the logout");

        async Task<string?> NameAsync() => (await tab.GetAuthenticationStateAsync()).User.Identity?.Name;
    }

    [Fact]
    public async Task A_connection_of_SignalR_ends_with_the_login_of_its_last_refresh()
    {
        await StartAsync(cachesUsers: false);
        var (earlier, later) = (await _site.LogInAsync("ada"), await _site.LogInAsync("ada"));
        using var client = await HubClient.ConnectAsync(new(_site.Address, "hub"), earlier);
        Assert.Equal("member ada", await client.CallAsync("Name"));
        await client.RefreshAsync(later);

        await _site.LogOutAsync(later);
        _site.Time.Advance(TimeSpan.FromSeconds(10));

        Assert.True(await client.WaitForCloseAsync());
    }

    [Fact]
    public async Task A_slow_page_that_signs_its_transformed_user_in_undoes_no_logout()
    {
        await StartAsync(cachesUsers: false, namePrefix: "");
        var cookie = await _site.LogInAsync("ada");
        var finish = await _site.BeginSlowPageAsync(cookie, context => context.SignInAsync(context.User));

        await _site.LogOutAsync(cookie);

        Assert.Null((await finish()).Cookie);
    }

    private Task StartAsync(bool cachesUsers, string namePrefix = "member ") =>
        _site.StartAsync(
            services =>
            {
                services.AddHoldfastLogins(_store.Address.Authority).AddAuthorization();
                services.AddSingleton<IClaimsTransformation>(new NewIdentity(cachesUsers, namePrefix));
                services.AddSignalR(hubs => hubs.HandshakeTimeout = Eventually.Limit);
                services
                    .AddRazorComponents(components => components.DetailedErrors = true)
                    .AddInteractiveServerComponents(circuits => circuits.JSInteropDefaultCallTimeout = Eventually.Limit)
                    .AddHubOptions(hub => hub.SupportedProtocols = ["json"]);
                services.AddScoped<CircuitHandler>(scope => new TabFinder(
                    _tab,
                    scope.GetRequiredService<AuthenticationStateProvider>()
                ));
            },
            app =>
            {
                app.MapBlazorHub();
                app.MapHub<NameHub>("/hub", hub => hub.EnableAuthenticationRefresh = true);
            }
        );

    private sealed class NewIdentity(bool cachesUsers, string namePrefix) : IClaimsTransformation
    {
        private readonly ConcurrentDictionary<string, ClaimsPrincipal> _users = new();

        public Task<ClaimsPrincipal> TransformAsync(ClaimsPrincipal principal)
        {
            var name = namePrefix + principal.Identity!.Name;
            var user = Site.User(name, new Claim(ClaimTypes.NameIdentifier, name));
            return Task.FromResult(cachesUsers ? _users.GetOrAdd(name, user) : user);
        }
    }

    /// <summary>It runs after the package's own handler.</summary>
    private sealed class TabFinder(TaskCompletionSource<AuthenticationStateProvider> tab, AuthenticationStateProvider states)
        : CircuitHandler
    {
        public override int Order => 1;

        public override Task OnConnectionUpAsync(Circuit circuit, CancellationToken cancellationToken)
        {
            tab.TrySetResult(states);
            return Task.CompletedTask;
        }
    }
}
