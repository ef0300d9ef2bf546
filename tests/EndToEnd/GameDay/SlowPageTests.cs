using System.Net;
using System.Net.Sockets;
using Holdfast.Acceptance.Frameworks;
using Holdfast.Acceptance.GameDay.Stores;
using Xunit;

namespace Holdfast.Acceptance.GameDay;

/// <summary>A page reads its session, the user logs out, and the page then saves a change. Its response reaches the browser last.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class SlowPageTests
{
    private const int Logouts = 100;

    /// <summary>Each is set up as the start of Holdfast asks: PHP with strict mode, and ASP.NET Core with the package.</summary>
    [Theory]
    [InlineData("express", "usual")]
    [InlineData("django", "usual")]
    [InlineData("php", "strict")]
    [InlineData("symfony", "usual")]
    [InlineData("laravel", "usual")]
    [InlineData("rails", "usual")]
    [InlineData("aspnetcore-logins", "usual")]
    public async Task With_its_framework_named_a_slow_page_undoes_no_logout(string framework, string setup) =>
        Assert.Equal(0, await CountUndoneAsync(framework, setup, Framework.Named(framework).NameInHoldfast, Logouts));

    /// <summary>These use the id again, so that a final logout would drop the next login.</summary>
    [Theory]
    [InlineData("php")]
    [InlineData("aspnetcore")]
    public async Task Without_what_the_start_asks_for_logouts_are_not_final_but_each_login_works(string framework) =>
        Assert.Equal(Logouts, await CountUndoneAsync(framework, "usual", framework, Logouts));

    [Theory]
    [InlineData("express", "usual")]
    [InlineData("php", "strict")]
    [InlineData("laravel", "usual")]
    public async Task With_another_name_a_slow_page_undoes_the_logout(string framework, string setup) =>
        Assert.Equal(1, await CountUndoneAsync(framework, setup, named: "flask", logouts: 1));

    /// <summary>Each round also checks a login right after the slow page, and one right after a plain logout.</summary>
    private static async Task<int> CountUndoneAsync(string framework, string setup, string named, int logouts)
    {
        using TemporaryFolder folder = new();
        await using Instance instance = new($"storage.embedded.path: {folder.Combine("data")}", holdsPorts: false)
        {
            Frameworks = named,
        };
        await instance.StartAsync();
        using var application = await Framework.Named(framework).Create(instance.Process.Redis!);
        (application.Setup, application.Workers) = (setup, 3);
        using TcpListener gate = new(IPAddress.Loopback, 0);
        gate.Start();
        application.Variables = [("GATE", $"{((IPEndPoint)gate.LocalEndpoint).Port}")];
        await application.StartAsync();
        using Browser browser = new(application.Address);
        browser.DisableKeepAlive();
        var undone = 0;
        for (var round = 0; round < logouts; round++)
        {
            await LogInAsync(browser);
            using var stolen = browser.Copy();
            var slow = browser.PressAsync("slow");
            using (await gate.AcceptTcpClientAsync(TestContext.Current.CancellationToken).AsTask().WithinLimitAsync())
            {
                Assert.Equal("nobody", await browser.PressAsync("logout"));
            }

            await slow;
            undone += await browser.LoadAsync() == "nobody" && await stolen.LoadAsync() == "nobody" ? 0 : 1;
            await LogInAsync(browser);
            Assert.Equal("nobody", await browser.PressAsync("logout"));
        }

        return undone;
    }

    private static async Task LogInAsync(Browser browser) =>
        Assert.Equal(
            (Users.Pages.LoggedIn, Users.Pages.LoggedIn),
            (await browser.PressAsync("login"), await browser.LoadAsync())
        );
}
