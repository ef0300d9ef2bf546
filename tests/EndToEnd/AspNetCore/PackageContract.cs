using System.Security.Claims;
using Holdfast.Acceptance.Programs;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Holdfast.Acceptance.AspNetCore;

/// <summary>The promises of Holdfast.AspNetCore. Each engine inherits these tests.</summary>
public abstract class PackageContract : IAsyncLifetime
{
    /// <summary>More than half of a cookie's fourteen days, so the next page renews it.</summary>
    private protected static readonly TimeSpan UntilRenewal = TimeSpan.FromDays(8);

    private protected PackageContract(IKillableStore store) => Store = store;

    private protected IKillableStore Store { get; }

    private protected Site Site { get; } = new();

    private protected string Address => Store.Address.Authority;

    public async ValueTask InitializeAsync()
    {
        await Store.StartAsync();
        await StartSiteAsync();
    }

    public virtual async ValueTask DisposeAsync()
    {
        await Site.DisposeAsync();
        await Store.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task No_slow_renewal_undoes_a_logout_or_replaces_the_next_cookie()
    {
        foreach (
            var rest in (RequestDelegate[])
                [
                    _ => Task.CompletedTask,
                    context => context.SignInAsync(context.User),
                    Refresh(),
                    Refresh(new Claim("stamp", "2")),
                ]
        )
        {
            var first = await Site.LogInAsync("ada");
            Site.Time.Advance(UntilRenewal);
            var renewed = (await Site.VisitAsync(first)).Cookie;
            Site.Time.Advance(UntilRenewal);
            var finish = await Site.BeginSlowPageAsync(renewed, rest);

            await Site.LogOutAsync(renewed);

            Assert.Equal(("ada", null), await finish());
            Assert.Equal("nobody nobody", await Site.WhoAsync(first, renewed));
            Assert.Empty(await Site.Logins.ListAsync("ada"));
        }

        await Store.AssertNothingRefusedAsync();
    }

    [Fact]
    public async Task A_new_login_always_works_and_only_for_its_own_cookie()
    {
        var first = await Site.LogInAsync("ada");
        var (_, second) = await Site.VisitAsync(first, async context =>
        {
            await context.SignOutAsync();
            await context.SignInAsync(Site.User("ada"));
        });
        await Site.VisitAsync(second, Refresh());
        Assert.Equal("nobody ada", await Site.WhoAsync(first, second));

        var (_, stamped) = await Site.VisitAsync(second, Refresh(new Claim("stamp", "2")));
        Assert.Equal(("ada", "nobody"), (await Site.WhoAsync(stamped), await Site.WhoAsync(second)));

        var (_, other) = await Site.VisitAsync(stamped, context => context.SignInAsync(Site.User("bob")));
        Assert.Equal("nobody bob", await Site.WhoAsync(stamped, other));

        var finish = await Site.BeginSlowPageAsync(other, context => context.SignInAsync(Site.User("bob")));
        await Site.Logins.EndAllAsync("bob");
        Assert.Equal("bob nobody", await Site.WhoAsync((await finish()).Cookie, other));
    }

    [Fact]
    public async Task A_cookie_from_before_changed_claims_cannot_renew_but_can_log_out()
    {
        var before = await Site.LogInAsync("ada");
        var finish = await Site.BeginSlowPageAsync(before, Refresh());
        var (_, after) = await Site.VisitAsync(before, Refresh(new Claim("stamp", "2")));
        Assert.Equal("ada", await Site.WhoAsync(after));
        Assert.Null((await finish()).Cookie);
        Assert.Equal("nobody ada", await Site.WhoAsync(before, after));

        await Site.LogOutAsync(before);

        Assert.Equal("nobody", await Site.WhoAsync(after));
    }

    [Fact]
    public async Task A_browser_that_misses_a_new_cookie_stays_logged_in_with_its_earlier_claims()
    {
        var before = await Site.LogInAsync("ada");
        var (_, missed) = await Site.VisitAsync(before, Refresh(new Claim("stamp", "2")));

        // A parallel response must not overwrite the new cookie, which the browser may have got.
        Assert.Equal(("ada", null), await Site.VisitAsync(before, Refresh()));
        Assert.Equal(("ada", null), await Site.VisitAsync(before, HasStamp(null)));

        Site.Time.Advance(TimeSpan.FromSeconds(10));
        var (_, received) = await Site.VisitAsync(before, Refresh(new Claim("stamp", "4")));
        Assert.Equal(("ada", null), await Site.VisitAsync(received, HasStamp("4")));
        Assert.Equal("nobody nobody ada", await Site.WhoAsync(before, missed, received));
        Assert.Single(await Site.Logins.ListAsync("ada"));

        static RequestDelegate HasStamp(string? stamp) =>
            context => Task.Run(() => Assert.Equal(stamp, context.User.FindFirstValue("stamp")));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Each_response_of_a_double_click_has_a_cookie_that_ends_the_copies(int firstUsed)
    {
        var before = await Site.LogInAsync("ada");
        List<string?> clicks = [];
        foreach (var stamp in (string[])["2", "3"])
        {
            var (_, cookie) = await Site.VisitAsync(before, async context =>
            {
                await Site.Logins.EndOthersAsync(context.User);
                await Refresh(new Claim("stamp", stamp))(context);
            });
            clicks.Add(Assert.IsType<string>(cookie));
            Site.Time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.Equal("ada", await Site.WhoAsync(clicks[firstUsed]));
        Assert.Equal("nobody nobody ada", await Site.WhoAsync(before, clicks[1 - firstUsed], clicks[firstUsed]));
    }

    [Fact]
    public async Task A_page_that_began_before_a_new_cookie_overwrites_it_only_with_another_new_one()
    {
        var before = await Site.LogInAsync("ada");
        var finishRenewal = await Site.BeginSlowPageAsync(before, Refresh());
        var finishChange = await Site.BeginSlowPageAsync(before, Refresh(new Claim("stamp", "3")));
        var (_, after) = await Site.VisitAsync(before, Refresh(new Claim("stamp", "2")));
        Site.Time.Advance(TimeSpan.FromSeconds(30));

        Assert.Null((await finishRenewal()).Cookie);
        var (_, late) = await finishChange();

        Assert.Equal("ada", await Site.WhoAsync(late));
        Assert.Equal("nobody nobody ada", await Site.WhoAsync(before, after, late));
    }

    [Fact]
    public async Task A_site_lists_the_logins_and_ends_one_all_others_or_all()
    {
        var began = Site.Time.GetUtcNow();
        var cookies = await Task.WhenAll("17 17 17 170".Split(' ').Select(Site.LogInAsync));
        Site.Time.Advance(TimeSpan.FromHours(1));
        await Site.VisitAsync(cookies[0]);
        await Eventually.TrueAsync(async () => (await Site.Logins.ListAsync("17"))[0].LastUsed > began, "the last use");
        var logins = await Site.Logins.ListAsync("17");
        Assert.Equal([1, 0, 0], logins.Select(login => (login.LastUsed - began).Hours));
        Assert.All(logins, login => Assert.Equal((began, "Lynx"), (login.Started, login.Browser)));

        await Site.Logins.EndAsync("170", logins[1].Id);
        await Site.Logins.EndAsync("17", logins[0].Id);
        Assert.Equal("nobody 17 17 170", await Site.WhoAsync(cookies));
        var copy = cookies[1];
        (_, cookies[1]) = await Site.VisitAsync(copy, context => Site.Logins.EndOthersAsync(Site.User("17")));
        Assert.Equal("nobody 17 nobody 170", await Site.WhoAsync(cookies));
        Assert.Equal("nobody", await Site.WhoAsync(copy));
        await Site.Logins.EndAllAsync("17");
        Assert.Equal("nobody nobody nobody 170", await Site.WhoAsync(cookies));
    }

    [Fact]
    public async Task A_login_that_races_with_the_end_of_all_is_ended_or_listed()
    {
        var logins = Enumerable.Repeat("ada", 20).Select(Site.LogInAsync).ToList();
        await Task.WhenAny(logins);
        await Site.Logins.EndAllAsync("ada");

        var cookies = await Task.WhenAll(logins);

        Assert.All(cookies, Assert.NotNull);
        var live = (await Site.WhoAsync(cookies)).Split(' ').Count("ada");
        Assert.InRange(live, 0, 19);
        Assert.Equal(live, (await Site.Logins.ListAsync("ada")).Count);
    }

    [Fact]
    public async Task Old_cookies_are_taken_over_once_and_until_the_site_ends_that()
    {
        await Site.StartAsync(_ => { });
        var old = await Task.WhenAll("ada ada bob eve".Split(' ').Select(Site.LogInAsync));
        await StartSiteAsync();
        Assert.Equal("ada ada ada", await Site.WhoAsync(old[0], old[0], old[0]));
        Assert.Single(await Site.Logins.ListAsync("ada"));

        await Site.LogOutAsync(old[0]);
        await Site.Logins.EndAllAsync("bob");
        Site.Time.Advance(TimeSpan.FromDays(1));
        var fresh = await Site.LogInAsync("ada");
        Assert.Equal("nobody nobody ada nobody", await Site.WhoAsync(old[0], $"{old[0]}%20%20%20%20", old[1], old[2]));

        await Site.StartAsync(services =>
            services.AddHoldfastLogins(Address, options => options.TakeOverCookiesUntil = Site.Time.GetUtcNow())
        );
        Assert.Equal("ada ada nobody", await Site.WhoAsync(fresh, old[1], old[3]));
        await Site.StartAsync(_ => { });
        Assert.Equal(
            "nobody",
            (await Site.VisitAsync(fresh, async context => Assert.False((await context.AuthenticateAsync()).Succeeded))).User
        );
    }

    [Fact]
    public async Task No_slow_page_undoes_the_clearing_of_a_session()
    {
        var (_, cookie) = await Site.VisitAsync(null, SetUser("ada"));
        Assert.Equal("ada", await Site.WhoAsync(cookie));
        var finishFirst = await Site.BeginSlowPageAsync(cookie, SetUser("ada"));
        var finishSecond = await Site.BeginSlowPageAsync(cookie, context =>
        {
            context.Session.Clear();
            return SetUser("ada")(context);
        });

        await Site.VisitAsync(cookie, context => Task.Run(context.Session.Clear));

        Assert.Equal(("ada", "nobody"), ((await finishFirst()).User, await Site.WhoAsync(cookie)));
        await Site.VisitAsync(cookie, SetUser("bob"));
        Assert.Equal(("ada", "bob"), ((await finishSecond()).User, await Site.WhoAsync(cookie)));
    }

    [Fact]
    public async Task No_slow_page_saves_into_a_session_that_has_ended_and_begun_again()
    {
        var (_, cookie) = await Site.VisitAsync(null, SetUser("ada"));
        var finish = await Site.BeginSlowPageAsync(cookie, SetUser("ada"));
        Assert.Equal(":1\r\n", await Store.AskAsync(0, "DEL", $"shop:{Site.SessionKeyOf(cookie!)}"));
        await Site.VisitAsync(cookie, context => Task.Run(() => context.Session.SetString("cart", "empty")));

        await finish();

        Assert.Equal("nobody", await Site.WhoAsync(cookie));
    }

    private protected static RequestDelegate SetUser(string name) =>
        context => Task.Run(() => context.Session.SetString("user", name));

    private protected Task StartSiteAsync(string options = "") =>
        Site.StartAsync(services => services.AddHoldfastLogins(Address + options).AddHoldfastSession(Address + options, "shop:"));

    /// <summary>As Identity's <c>RefreshSignInAsync</c>.</summary>
    private protected static RequestDelegate Refresh(params Claim[] claims) =>
        async context => await context.SignInAsync(Site.User("ada", claims), (await context.AuthenticateAsync()).Properties);
}
