using System.Collections.Concurrent;
using System.Security.Claims;
using Holdfast.Acceptance.Programs;
using Holdfast.AspNetCore;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Components.Authorization;
using Microsoft.AspNetCore.Components.Server;
using Microsoft.AspNetCore.Components.Server.Circuits;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Holdfast.Acceptance.AspNetCore;

/// <summary>Holdfast.AspNetCore beside what a site has already: a ticket store, further schemes, Blazor, and a limit on TTLs.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class ExistingSiteTests : IAsyncLifetime
{
    private readonly KillableHoldfast _store = KillableHoldfast.OnEmbeddedStore(("HOLDFAST__LIMITS__MAX_TTL", "400d"));
    private readonly Site _site = new();

    private string Address => _store.Address.Authority;

    public async ValueTask InitializeAsync() => await _store.StartAsync();

    public async ValueTask DisposeAsync()
    {
        await _site.DisposeAsync();
        await _store.DisposeAsync();
    }

    [Fact]
    public async Task The_logins_of_its_own_ticket_store_are_taken_over()
    {
        MemoryTickets tickets = new();
        await _site.StartAsync(services => AddTickets(services));
        var (ada, bob) = (await _site.LogInAsync("ada"), await _site.LogInAsync("bob"));
        await _site.LogOutAsync(bob);

        await _site.StartAsync(services => AddTickets(services).AddHoldfastLogins(Address));

        Assert.Equal("ada nobody", await _site.WhoAsync(ada, bob));
        await _site.Logins.EndAllAsync("ada");
        Assert.Equal("nobody", await _site.WhoAsync(ada));

        IServiceCollection AddTickets(IServiceCollection services) =>
            services.Configure<CookieAuthenticationOptions>("Cookies", options => options.SessionStore = tickets);
    }

    [Fact]
    public async Task Old_cookies_are_taken_over_until_one_cookie_age_after_the_first_start()
    {
        var old = await LogInForAYearAsync("ada", "bob", "eve");
        _site.Time.Advance(TimeSpan.FromDays(30));
        await StartWithPackageAsync();
        Assert.Equal("ada", await _site.WhoAsync(old[0]));

        _site.Time.Advance(TimeSpan.FromDays(13));
        await StartWithPackageAsync();
        Assert.Equal("bob", await _site.WhoAsync(old[1]));

        _site.Time.Advance(TimeSpan.FromDays(2));
        await StartWithPackageAsync();
        Assert.Equal("ada bob nobody", await _site.WhoAsync(old));

        await _site.StartAsync(services =>
            services.AddHoldfastLogins(Address, options => options.TakeOverCookiesUntil = DateTimeOffset.MaxValue)
        );
        Assert.Equal("eve", await _site.WhoAsync(old[2]));
    }

    [Fact]
    public async Task An_emptied_store_brings_no_old_cookie_back()
    {
        var old = await LogInForAYearAsync("ada");
        await StartWithPackageAsync();
        Assert.Equal("ada", await _site.WhoAsync(old));
        await _site.LogOutAsync(old[0]);

        await _store.AskAsync(0, "FLUSHDB");

        Assert.Equal("nobody", await _site.WhoAsync(old));
        await StartWithPackageAsync();
        Assert.Equal("nobody ada", await _site.WhoAsync(old[0], await _site.LogInAsync("ada")));
    }

    [Fact]
    public async Task The_sessions_of_Microsofts_cache_are_taken_over_and_their_logout_holds()
    {
        await _site.StartAsync(services =>
            services.AddStackExchangeRedisCache(options =>
                (options.Configuration, options.InstanceName) = ($"{Address},asyncTimeout=60000,connectTimeout=60000", "shop:")
            )
        );
        var (_, cookie) = await _site.VisitAsync(null, SaveAda);
        await Eventually.TrueAsync(async () => await _site.WhoAsync(cookie) == "ada", "the save after the response");

        await _site.StartAsync(services => services.AddHoldfastSession(Address, "shop:"));

        Assert.Equal("ada", await _site.WhoAsync(cookie));
        var finish = await _site.BeginSlowPageAsync(cookie, SaveAda);
        await _site.VisitAsync(cookie, context => Task.Run(context.Session.Clear));
        await finish();
        Assert.Equal("nobody", await _site.WhoAsync(cookie));

        static Task SaveAda(HttpContext context) => Task.Run(() => context.Session.SetString("user", "ada"));
    }

    [Fact]
    public async Task Each_scheme_has_its_own_logins()
    {
        await _site.StartAsync(services =>
        {
            services.AddAuthentication("Cookies").AddCookie("Admin");
            services.AddHoldfastLogins(Address).AddHoldfastLogins(Address, options => options.Scheme = "Admin");
        });
        var admins = _site.Services.GetRequiredKeyedService<Logins>("Admin");
        var user = await _site.LogInAsync("ada");
        var (_, admin) = await _site.VisitAsync(null, context => context.SignInAsync("Admin", Site.User("ada")));
        Assert.Equal("ada", await WhoIsAdminAsync());

        await admins.EndAllAsync("ada");

        Assert.Equal(("nobody", "ada"), (await WhoIsAdminAsync(), await _site.WhoAsync(user)));

        async Task<string> WhoIsAdminAsync() =>
            (
                await _site.VisitAsync(admin, async context =>
                    context.User = (await context.AuthenticateAsync("Admin")).Principal ?? new()
                )
            ).User;
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_Blazor_tab_is_anonymous_ten_seconds_after_its_cookie_has_ended(bool isReplaced)
    {
        await _site.StartAsync(services =>
            services.AddHoldfastLogins(Address).AddScoped<AuthenticationStateProvider, ServerAuthenticationStateProvider>()
        );
        var cookie = await _site.LogInAsync("ada");
        ClaimsPrincipal? user = null;
        await _site.VisitAsync(cookie, context => Task.Run(() =>
            {
                user = context.User;
            }));
        await using var tab = _site.Services.CreateAsyncScope();
        var states = (ServerAuthenticationStateProvider)tab.ServiceProvider.GetRequiredService<AuthenticationStateProvider>();
        states.SetAuthenticationState(Task.FromResult(new AuthenticationState(user!)));
        await tab.ServiceProvider.GetRequiredService<CircuitHandler>().OnCircuitOpenedAsync(null!, default);

        var (_, next) = await _site.VisitAsync(cookie, context =>
            isReplaced ? _site.Logins.EndOthersAsync(context.User) : context.SignOutAsync()
        );
        Assert.Equal(isReplaced ? "ada" : "nobody", await _site.WhoAsync(next));
        _site.Time.Advance(TimeSpan.FromSeconds(10));

        await Eventually.TrueAsync(
            async () => (await states.GetAuthenticationStateAsync()).User.Identity?.Name is null,
            "the logout"
        );
    }

    [Fact]
    public async Task The_start_names_a_limit_that_is_below_its_TTLs()
    {
        Exception? refusal = null;

        // On a machine that stands still, the check times out and only warns.
        await Eventually.TrueAsync(
            async () =>
                (
                    refusal = await Record.ExceptionAsync(() =>
                        _site.StartAsync(services =>
                            services
                                .AddHoldfastSession(Address)
                                .AddSession(options => options.IdleTimeout = TimeSpan.FromDays(500))
                        )
                    )
                )
                    is not null,
            "a refused start"
        );

        Assert.Contains("500 days. Raise limits.max_ttl", refusal!.Message, StringComparison.Ordinal);
    }

    private Task StartWithPackageAsync() => _site.StartAsync(services => services.AddHoldfastLogins(Address));

    /// <summary>Starts the site without the package, and returns the cookies that it issues.</summary>
    private async Task<string?[]> LogInForAYearAsync(params string[] names)
    {
        await _site.StartAsync(_ => { });
        var visits = names.Select(name =>
            _site.VisitAsync(null, context =>
                context.SignInAsync(Site.User(name), new() { ExpiresUtc = _site.Time.GetUtcNow().AddYears(1) })
            )
        );
        return [.. (await Task.WhenAll(visits)).Select(visit => visit.Cookie)];
    }

    private sealed class MemoryTickets : ITicketStore
    {
        private readonly ConcurrentDictionary<string, AuthenticationTicket> _tickets = new();

        public async Task<string> StoreAsync(AuthenticationTicket ticket)
        {
            var key = ticket.Principal.Identity!.Name!;
            await RenewAsync(key, ticket);
            return key;
        }

        public Task RenewAsync(string key, AuthenticationTicket ticket) => Task.FromResult(_tickets[key] = ticket);

        public Task<AuthenticationTicket?> RetrieveAsync(string key) => Task.FromResult(_tickets.GetValueOrDefault(key));

        public Task RemoveAsync(string key) => Task.FromResult(_tickets.TryRemove(key, out _));
    }
}
