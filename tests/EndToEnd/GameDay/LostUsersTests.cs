using System.Text.Json.Nodes;
using Holdfast.Acceptance.Frameworks;
using Holdfast.Acceptance.GameDay.Stores;
using Holdfast.Acceptance.Move;
using Holdfast.Acceptance.Postgres;
using Holdfast.Acceptance.Programs;
using Holdfast.Acceptance.RealNodes;
using Holdfast.Engines;
using Xunit;

namespace Holdfast.Acceptance.GameDay;

/// <summary>What an operator learns about the users of real frameworks.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class LostUsersTests
{
    [Theory]
    [InlineData("express")]
    [InlineData("php")]
    [InlineData("django")]
    [InlineData("rails")]
    public async Task The_cookie_of_a_framework_leads_to_its_session(string framework)
    {
        await using SingleInstance store = new(holdsPorts: false);
        await store.StartAsync();
        using var application = await StartAsync(framework, store.Instance, workers: 1);
        using Browser browser = new(application.Address);
        await LogInAsync(browser);
        var cookie = Assert.Single(browser.Cookies);

        Assert.Equal("live", (string?)(await AskWhyAsync(store.Instance, cookie.Value))["state"]);
        Assert.Equal("live", (string?)(await AskWhyAsync(store.Instance, $"{cookie.Name}={cookie.Value}"))["state"]);
        await browser.PressAsync("logout");
        Assert.Equal("deleted", (string?)(await AskWhyAsync(store.Instance, cookie.Value))["state"]);
    }

    [Theory]
    [InlineData("laravel", "Laravel has encrypted")]
    [InlineData("aspnetcore", "ASP.NET Core has encrypted")]
    public async Task An_encrypted_cookie_is_called_so(string framework, string summary)
    {
        await using SingleInstance store = new(holdsPorts: false);
        await store.StartAsync();
        using var application = await StartAsync(framework, store.Instance, workers: 1, ("SECRET", new('a', 32)));
        using Browser browser = new(application.Address);
        await LogInAsync(browser);

        var story = await AskWhyAsync(store.Instance, Assert.Single(browser.Cookies).Value);

        Assert.StartsWith(summary, (string?)story["summary"]);
    }

    [Theory]
    [InlineData("express")]
    [InlineData("django")]
    [InlineData("php")]
    [InlineData("symfony")]
    [InlineData("laravel")]
    [InlineData("rails")]
    [InlineData("aspnetcore")]
    public async Task A_flush_raises_the_alarm_before_any_user_returns(string framework)
    {
        using TemporaryFolder folder = new();
        await using Instance instance = new(
            $"storage.embedded.path: {folder.Combine("data")}\nredis.allow_flush: true",
            holdsPorts: false
        );
        await instance.StartAsync();
        using var application = await StartAsync(framework, instance, workers: 1);
        for (var user = 0; user < 12; user++)
        {
            using Browser browser = new(application.Address);
            await LogInAsync(browser);
        }

        await Eventually.TrueAsync(
            async () => (await instance.ReadStatusAsync()).Users!.SessionKeys is [{ Basis: "certain" }],
            "the keys of the sessions"
        );
        Assert.Equal(0, (await instance.ReadStatusAsync()).Users!.Logouts);
        await using var redis = await RedisSocket.ConnectAsync(instance.Process.Redis!);

        await redis.AskAsync("FLUSHALL");

        await Eventually.TrueAsync(async () => (await instance.ReadStatusAsync()).Users!.Loss?.Cause == "flush", "the alarm");
    }

    [Fact]
    public async Task Users_of_Rails_whom_an_outage_logs_out_raise_the_alarm()
    {
        await using var postgres = await RealPostgres.StartPrimaryAsync();
        await using Instance instance = new($"postgres.url: '{RealPostgres.UrlOf(postgres.Address)}'", holdsPorts: false);
        await instance.StartAsync();
        using var rails = await StartAsync("rails", instance, workers: 34);
        Browser[] users = [.. Enumerable.Range(0, 100).Select(_ => new Browser(rails.Address))];
        try
        {
            foreach (var user in users)
            {
                await LogInAsync(user);
            }

            for (var page = 0; page < 4; page++)
            {
                await BrowseAsync(users);
            }

            await LogInAsync(users[0]); // a pause of the machine may have logged this user out
            var oldCookie = Assert.Single(users[0].Cookies).Value;
            Assert.Null((await instance.ReadStatusAsync()).Users!.Loss);

            await postgres.StopAsync();
            Assert.DoesNotContain(Users.Pages.LoggedIn, await Task.WhenAll(users.Select(user => user.LoadAsync())));
            using StallWatch watch = new();
            var lost = RunClock.Now;
            await postgres.StartAsync();
            await instance.Process.WaitUntilReadyAsync();

            await Eventually.TrueAsync(
                async () =>
                {
                    Assert.DoesNotContain(Users.Pages.LoggedIn, await BrowseAsync(users));
                    Assert.True(
                        watch.Stall is not null || RunClock.Now - lost < TimeSpan.FromMinutes(2),
                        "no alarm in two minutes"
                    );
                    return await instance.ReadStatusAsync() is { Health: StatusHealth.Degraded, Users.Loss.IsActive: true };
                },
                "the alarm"
            );
            Assert.Equal("dropped_cookies", (await instance.ReadStatusAsync()).Users!.Loss!.Cause);
            var story = await AskWhyAsync(instance, oldCookie);
            Assert.Equal("live", (string?)story["state"]);
            Assert.NotNull(story["failedAt"]);
        }
        finally
        {
            Array.ForEach(users, user => user.Dispose());
        }
    }

    private static async Task<Application> StartAsync(
        string framework,
        Instance instance,
        int workers,
        params (string, string)[] variables
    )
    {
        var application = await Framework.Named(framework).Create(instance.Process.Redis!);
        try
        {
            (application.Setup, application.Workers, application.Variables) = ("usual", workers, variables);
            await application.StartAsync();
            return application;
        }
        catch
        {
            application.Dispose();
            throw;
        }
    }

    private static Task LogInAsync(Browser user) =>
        Eventually.TrueAsync(
            async () => await user.PressAsync("login") == Users.Pages.LoggedIn && await user.LoadAsync() == Users.Pages.LoggedIn,
            "a login"
        );

    /// <summary>The users load a page in turn, so that a pause of the machine logs only one of them out.</summary>
    private static async Task<List<string>> BrowseAsync(Browser[] users)
    {
        List<string> pages = [];
        foreach (var user in users)
        {
            pages.Add(await user.LoadAsync());
            await RunClock.WaitAsync(0.02);
        }

        return pages;
    }

    private static async Task<JsonNode> AskWhyAsync(Instance instance, string cookie)
    {
        var (_, output) = await instance.Process.RunAsync("sessions", "why", "--json", cookie);
        Assert.DoesNotContain(cookie, output + instance.Process.Output);
        Assert.True(output.StartsWith('{'), output);
        return JsonNode.Parse(output)!;
    }
}
