using Holdfast.Acceptance.Cluster;
using Holdfast.Acceptance.Programs;
using Holdfast.Testing.Incidents.Plans;
using Xunit;

namespace Holdfast.Acceptance.Frameworks;

/// <summary>The applications in examples/ keep their sessions in Holdfast.</summary>
public sealed class FrameworkTests
{
    private const string Blind = "eqiad-2";
    private const string RedisPort = "HOLDFAST__REDIS__LISTEN_PORT";

    [Fact]
    public Task Users_of_PHP_stay_logged_in_when_the_store_is_killed() => StayLoggedInAsync(ExampleApplication.StartPhpAsync);

    /// <summary>phpredis then throws, and PHP has already made a new id.</summary>
    [Fact]
    public async Task Users_of_PHP_stay_logged_in_when_the_store_answers_with_errors()
    {
        await using KillableRedis store = new();
        await store.StartAsync();
        using ExampleApplication application = await ExampleApplication.StartPhpAsync(store.Address);
        using Browser browser = new(application.Address);
        Assert.Equal("ada 0", await browser.PressAsync("login"));

        await store.AskAsync(0, "ACL", "SETUSER", "default", "resetkeys");
        Assert.Equal("503", await browser.LoadAsync());
        await store.AskAsync(0, "ACL", "SETUSER", "default", "allkeys");

        Assert.Equal("ada 0", await browser.LoadAsync());
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public Task Users_of_Express_stay_logged_in_when_the_store_is_killed() => StayLoggedInAsync(ExampleApplication.StartExpressAsync);

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public Task Users_of_Django_stay_logged_in_when_the_store_is_killed() => StayLoggedInAsync(ExampleApplication.StartDjangoAsync);

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public Task Users_of_a_current_Django_stay_logged_in_when_the_store_is_killed() => StayLoggedInAsync(ExampleApplication.StartCurrentDjangoAsync);

    /// <summary>ASP.NET Core cannot give a session a new id.</summary>
    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public Task Users_of_ASPNET_Core_stay_logged_in_when_the_store_is_killed() =>
        StayLoggedInAsync(ExampleApplication.StartAspNetCoreAsync, renewsId: false);

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public Task Users_of_PHP_stay_logged_in_when_a_coordinator_is_blind() => StayLoggedInOnClusterAsync(ExampleApplication.StartPhpAsync);

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public Task Users_of_Express_stay_logged_in_when_a_coordinator_is_blind() => StayLoggedInOnClusterAsync(ExampleApplication.StartExpressAsync);

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public Task Users_of_Django_stay_logged_in_when_a_coordinator_is_blind() => StayLoggedInOnClusterAsync(ExampleApplication.StartDjangoAsync);

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public Task Users_of_ASPNET_Core_stay_logged_in_when_a_coordinator_is_blind() => StayLoggedInOnClusterAsync(ExampleApplication.StartAspNetCoreAsync);

    private static async Task StayLoggedInOnClusterAsync(Func<Uri, Task<ExampleApplication>> start)
    {
        await using ClusterOnSockets cluster = await ClusterOnSockets.StartAsync(16);
        await using HoldfastProcess store = await HoldfastProcess.StartOnClusterAsync(cluster, protection: true, (RedisPort, "0"));
        using ExampleApplication application = await start(store.Redis!);
        using Browser browser = new(application.Address);
        Assert.Equal("ada 0", await browser.PressAsync("login"));

        await cluster.BeginAsync(FaultPlan.Of(new PlannedFault(TimeSpan.Zero, "rejoin-blind", Blind, "down=1s", "stuck=true")));
        int items = 0;
        for (int whileBlind = 0; whileBlind < 30; whileBlind += await cluster.IsBlindAsync(Blind) ? 1 : 0)
        {
            items++;
            Assert.Equal($"ada {items}", await browser.PressAsync("add"));
            Assert.Equal($"ada {items}", await browser.LoadAsync());
        }

        using Browser copy = browser.Copy();
        Assert.Equal("nobody", await browser.PressAsync("logout"));
        Assert.Equal("nobody", await copy.LoadAsync());
    }

    /// <param name="start">Starts the application with the store's address.</param>
    /// <param name="renewsId">Whether a login gives the session a new id.</param>
    private static async Task StayLoggedInAsync(Func<Uri, Task<ExampleApplication>> start, bool renewsId = true)
    {
        await using KillableHoldfast store = KillableHoldfast.OnEmbeddedStore();
        await store.StartAsync();
        using ExampleApplication application = await start(store.Address);
        using Browser browser = new(application.Address);
        Assert.Equal("nobody", await browser.LoadAsync());
        Assert.Equal("ada 0", await browser.PressAsync("login"));
        Assert.Equal("ada 1", await browser.PressAsync("add"));
        Assert.Equal("ada 1", await browser.LoadAsync());

        await store.KillAsync();
        Task<string> withoutStore = browser.LoadAsync();
        await store.StartAsync();
        Assert.NotEqual("nobody", await withoutStore);
        Assert.Equal("ada 1", await LoadWithStoreAsync());
        using Browser beforeRenewal = browser.Copy();
        Assert.Equal("ada 0", await browser.PressAsync("login"));
        Assert.Equal(renewsId ? "nobody" : "ada 0", await beforeRenewal.LoadAsync());
        Assert.Equal("ada 1", await browser.PressAsync("add"));

        using Browser beforeLogout = browser.Copy();
        Assert.Equal("nobody", await browser.PressAsync("logout"));
        await store.KillAndStartAsync();
        Assert.Equal("nobody", await LoadWithStoreAsync());
        Assert.Equal("nobody", await beforeLogout.LoadAsync());
        await store.AssertNothingRefusedAsync();

        // An error is possible until the application's client has connected again. A wrong page is not.
        async Task<string> LoadWithStoreAsync()
        {
            string page = "";
            await Eventually.TrueAsync(async () => (page = await browser.LoadAsync()) is not ("500" or "503"), "a page");
            return page;
        }
    }
}
