using Holdfast.Acceptance.Frameworks;
using Holdfast.Acceptance.Move;
using Xunit;

namespace Holdfast.Acceptance.GameDay;

/// <summary>All sessions of a user end, while that user has a slow page open and logs in again and again, and an instance is killed.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class LogOutEverywhereTests
{
    /// <summary>It has its own list of a user's logins, which only the operator's command and its own API know.</summary>
    private const string WithPackage = "aspnetcore-logins";

    private static readonly string[] s_ofCi = ["express", "php"];

    public static TheoryData<string> OfCi => [.. s_ofCi];

    public static MatrixTheoryData<string, string> OfLongRun =>
        new(Framework.OfWholeDay.Select(one => one.Name), [Site.Embedded, Site.Postgres, Site.Cassandra]);

    [Theory]
    [MemberData(nameof(OfCi))]
    public Task On_one_machine_it_ends_all_sessions_of_that_user_and_no_other(string application) =>
        It_ends_all_sessions_of_that_user_and_no_other(application, Site.Embedded);

    [Theory]
    [MemberData(nameof(OfLongRun))]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task It_ends_all_sessions_of_that_user_and_no_other(string application, string storage)
    {
        await using var site = await Site.StartAsync(application, storage, "sessions.user_attribute: user");
        using Browsers browsers = new(site);
        var bob = await browsers.LogInAsync("bob");
        foreach (var instance in site.Store.Instances)
        {
            Browser[] devices = [await browsers.LogInAsync("ada"), await browsers.LogInAsync("ada")];
            using var thief = site.OpenBrowser(withCookiesOf: devices[0]);
            List<Browser> racing = [];
            await site.LoadSlowPageAsync(devices[0], async () =>
            {
                using CancellationTokenSource ended = new();
                var logins = LogInUntilAsync(browsers, racing, ended.Token);
                await Task.WhenAll(
                    RestartAsync(site, instance),
                    application == WithPackage ? Task.CompletedTask : EndAsync(site, application)
                );
                await (application == WithPackage ? EndAsync(site, application) : Task.CompletedTask);
                await ended.CancelAsync();
                await logins;
            });

            Assert.Equal([Users.Pages.Nobody, Users.Pages.Nobody], [await thief.LoadAsync(), await devices[1].LoadAsync()]);

            // A login at the same moment may come after the end. The index must then have it.
            await EndAsync(site, application);
            foreach (var browser in racing)
            {
                Assert.Equal(Users.Pages.Nobody, await browser.LoadAsync());
            }

            Assert.EndsWith(" 0", await bob.LoadAsync(), StringComparison.Ordinal);
        }

        await browsers.LogInAsync("ada");
    }

    private static async Task RestartAsync(Site site, Stores.Instance instance)
    {
        await instance.KillAsync();
        await instance.StartAsync();
        await site.Store.AfterLoginsAsync(); // until the proxy uses it again
    }

    /// <summary>A login may fail, because its instance is killed.</summary>
    private static async Task LogInUntilAsync(Browsers browsers, List<Browser> racing, CancellationToken ended)
    {
        do
        {
            racing.Add(browsers.Open("ada"));
            await Users.Pages.TryAsync(() => racing[^1].PressAsync("login"));
        } while (!ended.IsCancellationRequested && racing.Count < 20);
    }

    private static async Task EndAsync(Site site, string application)
    {
        if (application == WithPackage)
        {
            var (_, output) = await site.Store.Instances[0].Process.RunAsync("sessions", "end", "--user", "ada", "--yes");
            Assert.Contains("ended", output, StringComparison.OrdinalIgnoreCase);
            return;
        }

        await using var client = await RedisSocket.ConnectAsync(site.Store.Redis);
        await client.AskAsync("SELECT", application == "django" ? "1" : "0");
        Assert.Matches(@"^:\d+", await client.AskAsync("SESSIONS", "END", application == "gitea" ? "1" : "ada"));
    }

    private sealed class Browsers(Site site) : IDisposable
    {
        private readonly List<Browser> _open = [];

        public Browser Open(string name)
        {
            _open.Add(site.OpenBrowser());
            _open[^1].Name = name;
            return _open[^1];
        }

        public async Task<Browser> LogInAsync(string name)
        {
            var browser = Open(name);
            await browser.PressAsync("login");
            Assert.EndsWith(" 0", await browser.LoadAsync(), StringComparison.Ordinal);
            return browser;
        }

        public void Dispose() => _open.ForEach(browser => browser.Dispose());
    }
}
