using Holdfast.Acceptance.Frameworks;
using Xunit;

namespace Holdfast.Acceptance.Programs;

/// <summary>Real programs that need more than plain sessions work through a kill of the store. Each engine inherits these tests.</summary>
public abstract class ProgramContract : IAsyncLifetime
{
    private const int ParallelRequests = 8;

    private readonly IKillableStore _store;

    private protected ProgramContract(IKillableStore store) => _store = store;

    public async ValueTask InitializeAsync() => await _store.StartAsync();

    public virtual async ValueTask DisposeAsync()
    {
        await _store.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    protected virtual async Task AssertDatabase0IsEmptyAsync() => Assert.Equal(":0\r\n", await _store.AskAsync(0, "DBSIZE"));

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Phpredis_with_locking_loses_no_change_of_parallel_requests()
    {
        using Application application = await Application.PhpRedisAsync(_store.Address);
        await application.StartAsync();
        using Browser browser = new(application.Address);
        Assert.Equal("ada 0", await browser.PressAsync("login"));
        await AddInParallelAsync(browser, itemsBefore: 0);

        await _store.KillAndStartAsync();

        await AddInParallelAsync(browser, itemsBefore: ParallelRequests);
        await AssertDatabase0IsEmptyAsync(); // the application uses database 2
        await LogOutAsync(browser);
        await _store.AssertNothingRefusedAsync();
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Laravel_limits_logins_and_blocks_parallel_requests()
    {
        using Application application = await Application.LaravelAsync(_store.Address);
        await application.StartAsync();
        using Browser browser = new(application.Address);
        using Browser other = new(application.Address);
        Assert.Equal("ada 0", await browser.PressAsync("login"));
        Assert.Equal("ada 0", await other.PressAsync("login"));
        await AddInParallelAsync(browser, itemsBefore: 0);

        await _store.KillAndStartAsync();

        await AddInParallelAsync(browser, itemsBefore: ParallelRequests);
        foreach (string expected in (string[])["ada 0", "ada 0", "ada 0", "429", "429"]) // the limit is five
        {
            Assert.Equal(expected, await other.PressAsync("login"));
        }

        // The limiter is in the cache, and the sessions are in another database.
        Assert.Equal(":2\r\n", await _store.AskAsync(1, "DBSIZE"));
        Assert.Equal("ada 0", await other.PressAsync("clear-cache"));
        Assert.Equal("ada 0", await other.PressAsync("login"));
        Assert.Equal($"ada {2 * ParallelRequests}", await browser.LoadAsync());
        await LogOutAsync(browser);
        await _store.AssertNothingRefusedAsync();
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task Django_redis_keeps_its_sessions_in_database_1()
    {
        using Application application = await Application.DjangoAsync(_store.Address);
        await application.StartAsync();
        using Browser browser = new(application.Address);
        Assert.Equal("ada 0", await browser.PressAsync("login"));
        Assert.Equal("ada 1", await browser.PressAsync("add"));

        await _store.KillAndStartAsync();

        Assert.Equal("ada 2", await browser.PressAsync("add"));
        await AssertDatabase0IsEmptyAsync();
        Assert.Equal(":1\r\n", await _store.AskAsync(1, "DBSIZE"));
        await LogOutAsync(browser);
        await _store.AssertNothingRefusedAsync();
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task ASPNET_Core_keeps_its_key_ring_and_the_sessions_of_package_8()
    {
        using Application application = await Application.AspNetCoreAsync(_store.Address);
        await application.StartAsync();
        using Browser browser = new(application.Address);
        Assert.Equal("ada 0", await browser.PressAsync("login"));
        Assert.Equal("ada 1", await browser.PressAsync("add"));

        await _store.KillAndStartAsync();

        Assert.Equal("ada 1", await LoadWhenConnectedAsync(browser));
        Assert.Equal("ada 2", await browser.PressAsync("add"));

        // A new process can read the cookie only with the key ring from the store.
        await application.StartAsync();
        Assert.Equal("ada 3", await browser.PressAsync("add"));
        Assert.Equal(":1\r\n", await _store.AskAsync(0, "LLEN", "DataProtection-Keys"));
        Assert.Equal(":-1\r\n", await _store.AskAsync(0, "TTL", "DataProtection-Keys"));
        Assert.Contains(
            "<encryptedSecret",
            await _store.AskAsync(0, "LINDEX", "DataProtection-Keys", "0"),
            StringComparison.Ordinal
        );
        await LogOutAsync(browser);
        await _store.AssertNothingRefusedAsync();
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task Oauth2_proxy_refreshes_its_tokens()
    {
        await using IdentityProvider provider = new();
        await provider.StartAsync();
        using Application proxy = await Application.OAuth2ProxyAsync(_store.Address, provider.Address);
        await proxy.StartAsync();
        using ProxyVisitor visitor = new(proxy.Address);
        await visitor.LogInAsync();
        await RefreshAsync();

        await _store.KillAndStartAsync();

        await RefreshAsync();
        using ProxyVisitor beforeLogout = visitor.Copy();
        Assert.NotNull(await beforeLogout.ReadTokenAsync());
        await visitor.LogOutAsync();
        await _store.KillAndStartAsync();
        Assert.Null(await beforeLogout.ReadTokenAsync());
        await _store.AssertNothingRefusedAsync();

        async Task RefreshAsync()
        {
            int before = await ReadTokenAsync();
            await Eventually.TrueAsync(async () => await ReadTokenAsync() > before, "a new access token");
        }

        async Task<int> ReadTokenAsync()
        {
            int token = Assert.NotNull(await visitor.ReadTokenAsync());
            Assert.Equal(0, provider.ReusedTokens); // it would use a token again if the store had lost a refresh
            return token;
        }
    }

    /// <summary>Each request must see the change of the one that had the lock before it.</summary>
    private static async Task AddInParallelAsync(Browser browser, int itemsBefore)
    {
        int[] items = [.. Enumerable.Range(itemsBefore + 1, ParallelRequests)];
        string[] pages = await Task.WhenAll(items.Select(_ => browser.PressAsync("add")));
        Assert.Equivalent(items.Select(count => $"ada {count}"), pages, strict: true);
    }

    /// <summary>An error is possible until the application's client has connected again. A wrong page is not.</summary>
    private static async Task<string> LoadWhenConnectedAsync(Browser browser)
    {
        string page = "";
        await Eventually.TrueAsync(async () => (page = await browser.LoadAsync()) != "500", "a page");
        return page;
    }

    /// <summary>The logout holds for a copy of the cookie, also after a kill.</summary>
    private async Task LogOutAsync(Browser browser)
    {
        using Browser beforeLogout = browser.Copy();
        Assert.StartsWith("ada ", await beforeLogout.LoadAsync(), StringComparison.Ordinal);
        Assert.Equal("nobody", await browser.PressAsync("logout"));
        await _store.KillAndStartAsync();
        Assert.Equal("nobody", await LoadWhenConnectedAsync(beforeLogout));
    }
}
