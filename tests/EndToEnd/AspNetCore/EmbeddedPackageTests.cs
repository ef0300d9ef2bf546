using Holdfast.Acceptance.Programs;
using Microsoft.AspNetCore.Authentication;
using Xunit;

namespace Holdfast.Acceptance.AspNetCore;

[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class EmbeddedPackageTests() : PackageContract(KillableHoldfast.OnEmbeddedStore())
{
    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task Pages_wait_through_an_outage_of_45_seconds()
    {
        var (login, leaver, (_, session)) = (
            await Site.LogInAsync("ada"),
            await Site.LogInAsync("eve"),
            await Site.VisitAsync(null, SetUser("bob"))
        );
        await Store.KillAsync();
        var (pages, newcomer, logout) = (Site.WhoAsync(login, session), Site.LogInAsync("joe"), Site.LogOutAsync(leaver));

        await Task.Delay(TimeSpan.FromSeconds(45), TimeProvider.System);
        await Store.StartAsync();

        Assert.Equal(("ada bob", "eve"), (await pages, (await logout).User));
        Assert.Equal("joe nobody", await Site.WhoAsync(await newcomer, leaver));
    }

    [Fact]
    public async Task A_failure_is_no_anonymous_page_and_changes_no_cookie()
    {
        var (login, (_, session)) = (await Site.LogInAsync("ada"), await Site.VisitAsync(null, SetUser("bob")));
        await Store.KillAsync();
        await StartSiteAsync(",asyncTimeout=300,connectTimeout=300");

        var pages = await Task.WhenAll(
            Site.VisitAsync(login),
            Site.LogOutAsync(login),
            Site.VisitAsync(null, context => context.SignInAsync(Site.User("eve"))),
            Site.VisitAsync(session, context => Task.Run(context.Session.Clear)),
            Site.VisitAsync(null, SetUser("eve"))
        );

        Assert.All(pages, page => Assert.Equal(("500", null), page));
        await Store.StartAsync();
        await StartSiteAsync();
        Assert.Equal("ada bob", await Site.WhoAsync(login, session));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_user_with_too_many_logins_loses_the_least_recently_used()
    {
        List<string?> cookies = [];
        while (cookies.Count <= 1000)
        {
            cookies.Add(await Site.LogInAsync("ada"));
            Site.Time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.Equal("nobody ada ada", await Site.WhoAsync(cookies[0], cookies[1], cookies[^1]));
    }
}
