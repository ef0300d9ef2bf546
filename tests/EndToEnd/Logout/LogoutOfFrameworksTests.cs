using Holdfast.Acceptance.Frameworks;
using Holdfast.Acceptance.MediaWiki;
using Xunit;

namespace Holdfast.Acceptance.Logout;

/// <summary>The applications in examples/, with their prefixes in <c>sessions.final_logout_prefixes</c>. Each user can log in again at once.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class LogoutOfFrameworksTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    [Fact]
    public Task A_logout_of_Express_is_final() => AssertAsync(ExampleApplication.StartExpressAsync, "sess:", "nobody");

    [Fact]
    public Task A_logout_of_PHP_is_final() => AssertAsync(ExampleApplication.StartPhpAsync, "PHPREDIS_SESSION:", "nobody");

    [Fact]
    public Task A_logout_of_Django_is_final() =>
        AssertAsync(ExampleApplication.StartDjangoAsync, ":1:django.contrib.sessions.cache", "nobody");

    /// <summary>Its keys are GUIDs without a prefix.</summary>
    [Fact]
    public Task A_logout_of_ASPNET_Core_is_no_delete_and_can_still_be_undone() =>
        AssertAsync(ExampleApplication.StartAspNetCoreAsync, string.Join(',', "0123456789abcdef".ToCharArray()), "ada 1");

    [Fact]
    public async Task A_logout_of_MediaWiki_is_final_with_only_its_name()
    {
        await Wiki.SkipUnlessInstalledAsync();
        await using HoldfastProcess store = await StartAsync([
            ("HOLDFAST__REDIS__LISTEN_PORT", "0"),
            ("HOLDFAST__SESSIONS__FRAMEWORKS", "mediawiki"),
        ]);
        using Wiki wiki = await Wiki.StartAsync(store.Sessions, ["Ada"]);
        using Editor editor = new(wiki.Address, "Ada");
        await editor.LogInAsync();
        await using RedisSocket client = await ConnectAsync(store);
        Dictionary<string, string> sessions = await ReadSessionsAsync(client);

        await editor.LogOutAsync();
        Assert.NotEqual("Ada", await editor.WhoAmIAsync());
        Assert.True((await editor.LogInAndEditAsync(1)).IsOk);
        Assert.Equal(0, await FinalLogout.CountDroppedAsync(store));

        await WriteAsync(client, sessions);
        Assert.Equal(":0\r\n", await client.AskAsync(["EXISTS", .. sessions.Keys]));
    }

    public void Dispose() => _folder.Dispose();

    /// <param name="afterLateWrite">What the old cookie shows when the session has been written again after the logout.</param>
    private async Task AssertAsync(Func<Uri, Task<ExampleApplication>> start, string prefixes, string afterLateWrite)
    {
        await using HoldfastProcess store = await StartAsync(FinalLogout.For(prefixes));
        using ExampleApplication application = await start(store.Redis!);
        using Browser browser = new(application.Address);
        Assert.Equal("ada 0", await browser.PressAsync("login"));
        Assert.Equal("ada 1", await browser.PressAsync("add"));
        await using RedisSocket client = await ConnectAsync(store);
        Dictionary<string, string> sessions = await ReadSessionsAsync(client);
        using Browser oldCookie = browser.Copy();

        Assert.Equal("nobody", await browser.PressAsync("logout"));
        Assert.Equal("ada 0", await browser.PressAsync("login"));
        Assert.Equal("ada 1", await browser.PressAsync("add"));
        Assert.Equal("nobody", await browser.PressAsync("logout"));
        Assert.Equal(0, await FinalLogout.CountDroppedAsync(store));

        await WriteAsync(client, sessions);
        Assert.Equal(afterLateWrite, await oldCookie.LoadAsync());
    }

    private Task<HoldfastProcess> StartAsync((string, string)[] settings)
    {
        _folder.Write("listing.key", new string('k', 32));
        return HoldfastProcess.StartAsync(
            _folder.Combine("data"),
            environment: [.. settings, ("HOLDFAST__LISTING__KEY_FILE", _folder.Combine("listing.key"))]
        );
    }

    private static async Task<RedisSocket> ConnectAsync(HoldfastProcess store)
    {
        // django-redis takes database 1, and Django's own client database 0.
        RedisSocket client = await RedisSocket.ConnectAsync(store.Redis!);
        if (await client.AskAsync("DBSIZE") == ":0\r\n")
        {
            await client.AskAsync("SELECT", "1");
        }

        return client;
    }

    private static async Task<Dictionary<string, string>> ReadSessionsAsync(RedisSocket client)
    {
        Dictionary<string, string> sessions = [];
        foreach (string[] key in (await client.AskAsync("KEYS", "*")).Split("\r\n")[1..^1].Chunk(2))
        {
            sessions[key[1]] = (await client.AskAsync("GET", key[1])).Split("\r\n", 2)[1][..^2];
        }

        Assert.NotEmpty(sessions);
        return sessions;
    }

    /// <summary>Stands for requests that read their sessions before the logout.</summary>
    private static async Task WriteAsync(RedisSocket client, Dictionary<string, string> sessions)
    {
        foreach ((string key, string value) in sessions)
        {
            Assert.Equal("+OK\r\n", await client.AskAsync("SET", key, value));
        }
    }
}
