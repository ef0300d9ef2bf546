using System.Net;
using System.Net.Sockets;
using Holdfast.Acceptance.Frameworks;
using Holdfast.Acceptance.GameDay.Stores;
using Holdfast.Acceptance.Programs;
using Xunit;

namespace Holdfast.Acceptance.GameDay;

/// <summary>One application with a store of its own, and the gate at which its slow pages wait.</summary>
internal sealed class Site : IAsyncDisposable
{
    /// <summary>One instance on the embedded store, behind the proxy.</summary>
    public const string Embedded = "embedded";

    /// <summary>Two instances on PostgreSQL, behind the proxy.</summary>
    public const string Postgres = "postgres";

    /// <summary>Two instances on the lab's Cassandra, behind the proxy.</summary>
    public const string Cassandra = "cassandra";

    /// <summary>The real Redis.</summary>
    public const string Redis = "redis";

    private readonly Application _application;
    private readonly TcpListener _gate = new(IPAddress.Loopback, 0);

    private Site(Application application, IStore store) => (_application, Store) = (application, store);

    public IStore Store { get; }

    /// <param name="name">The application's name in the game day.</param>
    /// <param name="storage">One of the constants of this class.</param>
    /// <param name="settings">For each instance.</param>
    public static async Task<Site> StartAsync(string name, string storage, string settings = "")
    {
        var framework = Framework.Named(name);
        Site site = new(await framework.Create(new Uri("redis://127.0.0.1:0")), CreateStore(storage, settings));
        try
        {
            await site.StartAsync(framework.Setup);
            return site;
        }
        catch
        {
            await site.DisposeAsync();
            throw;
        }
    }

    /// <summary>Checks the login with the next page.</summary>
    public static async Task LogInAsync(Browser browser) =>
        Assert.Equal(
            (Users.Pages.LoggedIn, Users.Pages.LoggedIn),
            (await browser.PressAsync("login"), await browser.LoadAsync())
        );

    public static async Task LogOutAsync(Browser browser) => Assert.Equal(Users.Pages.Nobody, await browser.PressAsync("logout"));

    /// <summary>A worker that waits at the gate must not hold the connection of the next request, so each request gets its own.</summary>
    /// <param name="withCookiesOf">Null for a browser without cookies.</param>
    public Browser OpenBrowser(Browser? withCookiesOf = null)
    {
        var browser = withCookiesOf?.Copy() ?? new(_application.Address);
        browser.DisableKeepAlive();
        return browser;
    }

    /// <summary>Loads a page that reads its session before <paramref name="meanwhile"/>, and saves it afterwards.</summary>
    public async Task LoadSlowPageAsync(Browser browser, Func<Task> meanwhile)
    {
        var page = browser.PressAsync("slow");
        using (await _gate.AcceptTcpClientAsync(TestContext.Current.CancellationToken).AsTask().WithinLimitAsync())
        {
            await meanwhile();
        }

        await page;
    }

    public async ValueTask DisposeAsync()
    {
        _application.Dispose();
        _gate.Dispose();
        await Store.DisposeAsync();
    }

    public static IStore CreateStore(string storage, string settings) =>
        storage switch
        {
            Embedded => new ProxiedInstances(new OneDisk(), settings),
            Postgres => new ProxiedInstances(new RoutedPostgres(), settings),
            Cassandra => new ProxiedInstances(new LabCassandra(), settings),
            Redis => new RedisServer(),
            _ => throw new ArgumentOutOfRangeException(nameof(storage)),
        };

    private async Task StartAsync(string setup)
    {
        await Store.StartAsync();
        await Store.AfterLoginsAsync(); // until the proxy uses all instances
        _gate.Start();
        (_application.Store, _application.Setup, _application.Workers) = (Store.Redis, setup, 3);
        _application.Variables = [("GATE", $"{((IPEndPoint)_gate.LocalEndpoint).Port}"), ("USERS_BY_NAME", "1")];
        await _application.StartAsync();
    }
}
