using Xunit;

namespace Holdfast.Acceptance.GameDay;

/// <summary>
/// A page reads its session, the user logs out, and the page then saves a change. Its response reaches the browser last.
/// Holdfast has no setting about frameworks or logouts.
/// </summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class SlowPageTests
{
    /// <summary>Its logout deletes nothing, but saves an empty session under the same id.</summary>
    private const string NeverFinal = "aspnetcore";

    private static readonly string[] s_storages = [Site.Embedded, Site.Postgres];
    private static readonly string[] s_ofEachRun = ["php"];
    private static readonly string[] s_ofCi = ["php-strict", "express-prefix"];

    /// <summary>In the versions of a long run, these check for themselves that the session still exists when they save it.</summary>
    private static readonly string[] s_finalOnRedis = ["django", "symfony", "rails", "fastify", "aspnetcore-logins"];

    public static MatrixTheoryData<string, string> OfEachRun => new(s_ofEachRun, s_storages);

    public static MatrixTheoryData<string, string> OfCi => new(s_ofCi, s_storages);

    public static MatrixTheoryData<string, string> OfLongRun =>
        new(Names.Except([NeverFinal, .. s_ofEachRun, .. s_ofCi]), s_storages);

    public static MatrixTheoryData<string, string> OfPhp => new(["php", "php-strict", "laravel"], s_storages);

    public static TheoryData<string> UndoneOnRedis => [.. Names.Except(s_finalOnRedis)];

    private static IEnumerable<string> Names => Framework.OfWholeDay.Concat(Framework.OutsideWholeDay).Select(one => one.Name);

    private static int Logouts => TestRun.Count(usual: 5, whenLong: 100);

    [Theory]
    [MemberData(nameof(OfEachRun))]
    public async Task With_the_defaults_of_PHP_a_slow_page_undoes_no_logout(string application, string storage) =>
        Assert.Equal(0, await CountUndoneAsync(application, storage, Logouts));

    [Theory]
    [MemberData(nameof(OfCi))]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task With_settings_of_its_own_a_slow_page_undoes_no_logout(string application, string storage) =>
        Assert.Equal(0, await CountUndoneAsync(application, storage, Logouts));

    [Theory]
    [MemberData(nameof(OfLongRun))]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_slow_page_undoes_no_logout(string application, string storage) =>
        Assert.Equal(0, await CountUndoneAsync(application, storage, Logouts));

    /// <summary>The instance that gets the save has not seen the page's read. The second time, it has not seen the logout either.</summary>
    [Theory]
    [MemberData(nameof(OfPhp))]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_slow_page_undoes_no_logout_if_each_instance_restarts_during_the_page(string application, string storage)
    {
        await using var site = await Site.StartAsync(application, storage);

        Assert.False(await IsUndoneAsync(site, beforeLogout: RestartAsync));
        Assert.False(await IsUndoneAsync(site, afterLogout: RestartAsync));

        async Task RestartAsync()
        {
            foreach (var instance in site.Store.Instances)
            {
                await instance.StopAsync();
                await instance.StartAsync();
                await site.Store.AfterLoginsAsync(); // until the proxy uses it again
            }
        }
    }

    [Theory]
    [InlineData(Site.Embedded)]
    [InlineData(Site.Postgres)]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task The_own_session_of_ASP_NET_Core_has_no_final_logout_but_each_login_works(string storage) =>
        Assert.Equal(Logouts, await CountUndoneAsync(NeverFinal, storage, Logouts));

    /// <summary>Shows that these slow pages do save after the logout.</summary>
    [Theory]
    [MemberData(nameof(UndoneOnRedis))]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task On_the_real_Redis_a_slow_page_undoes_each_logout(string application) =>
        Assert.Equal(3, await CountUndoneAsync(application, Site.Redis, logouts: 3));

    private static async Task<int> CountUndoneAsync(string application, string storage, int logouts)
    {
        await using var site = await Site.StartAsync(application, storage);
        var undone = 0;
        for (var round = 0; round < logouts; round++)
        {
            undone += await IsUndoneAsync(site) ? 1 : 0;
        }

        return undone;
    }

    /// <summary>Also checks three logins: after the slow page, right after a plain logout, and with the cookie of the ended session.</summary>
    private static async Task<bool> IsUndoneAsync(Site site, Func<Task>? beforeLogout = null, Func<Task>? afterLogout = null)
    {
        using var browser = site.OpenBrowser();
        await Site.LogInAsync(browser);
        using var thief = site.OpenBrowser(withCookiesOf: browser);
        await site.LoadSlowPageAsync(browser, async () =>
        {
            await (beforeLogout?.Invoke() ?? Task.CompletedTask);
            await Site.LogOutAsync(browser);
            await (afterLogout?.Invoke() ?? Task.CompletedTask);
        });
        string[] pages = [await thief.LoadAsync(), await browser.LoadAsync()];
        Assert.All(pages, page => Assert.Contains(page, (string[])[Users.Pages.Nobody, Users.Pages.LoggedIn]));

        await Site.LogInAsync(browser);
        await Site.LogOutAsync(browser);
        await Site.LogInAsync(browser);
        using var withEndedCookie = site.OpenBrowser(withCookiesOf: browser);
        await Site.LogOutAsync(browser);
        await Site.LogInAsync(withEndedCookie);
        await Site.LogOutAsync(withEndedCookie);
        return pages.Contains(Users.Pages.LoggedIn);
    }
}
