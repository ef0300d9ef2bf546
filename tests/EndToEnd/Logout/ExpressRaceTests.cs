using Holdfast.Acceptance.Frameworks;
using Holdfast.Acceptance.Redis.Comparison;
using Xunit;

namespace Holdfast.Acceptance.Logout;

/// <summary>A request of Express reads the session, the user logs out, and then the request saves the session.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class ExpressRaceTests
{
    private const string SlowPage = """

        let begin, finish;
        const begun = new Promise((resolve) => (begin = resolve));
        const gate = new Promise((resolve) => (finish = resolve));
        app.post('/slow', async (request, response) => {
          begin();
          await gate;
          request.session.items++;
          response.redirect('/');
        });
        app.get('/begun', async (request, response) => response.send(await begun));
        app.get('/finish', (request, response) => response.send(finish()));
        """;

    [Fact]
    public async Task On_Redis_the_slow_request_logs_the_user_in_again()
    {
        using RealRedis redis = await RealRedis.StartAsync();

        Assert.Equal("ada 1", await RaceAsync(redis.Address));
    }

    [Fact]
    public async Task On_Holdfast_the_user_stays_logged_out()
    {
        using TemporaryFolder folder = new();
        await using HoldfastProcess store = await HoldfastProcess.StartAsync(folder.Path, environment: FinalLogout.For("sess:"));

        Assert.Equal("nobody", await RaceAsync(store.Redis!));
        Assert.Equal(1, await FinalLogout.CountDroppedAsync(store));
    }

    /// <returns>The page that the user sees afterwards.</returns>
    private static async Task<string> RaceAsync(Uri store)
    {
        using ExampleApplication application = await ExampleApplication.StartExpressWithAsync(store, SlowPage);
        using HttpClient gate = new() { BaseAddress = application.Address };
        using Browser browser = new(application.Address);
        Assert.Equal("ada 0", await browser.PressAsync("login"));

        Task<string> slow = browser.PressAsync("slow");
        await gate.GetStringAsync("begun");
        Assert.Equal("nobody", await browser.PressAsync("logout"));
        await gate.GetStringAsync("finish");
        await slow;

        return await browser.LoadAsync();
    }
}
