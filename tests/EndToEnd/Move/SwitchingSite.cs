using Holdfast.Acceptance.Frameworks;
using Xunit;

namespace Holdfast.Acceptance.Move;

/// <summary>Two servers of one example, and users whose pages go to either of them. Each page is checked.</summary>
internal sealed class SwitchingSite(Func<Uri, Task<ExampleApplication>> start) : IDisposable
{
    private const int Users = 4;

    private readonly List<ExampleApplication> _started = [];
    private readonly Uri[] _servers = new Uri[2];
    private readonly int[] _pages = new int[Users];
    private readonly List<Task> _users = [];
    private volatile bool _isStopping;

    /// <summary>Users slow down meanwhile. On a small machine, they would starve the new server.</summary>
    private volatile bool _isStartingServer;

    /// <summary>Odd while the store is killed.</summary>
    private int _outages;

    public int Pages => _pages.Sum();

    public async Task StartAsync(Uri store)
    {
        await SwitchAsync(0, store);
        await SwitchAsync(1, store);
        _users.AddRange(Enumerable.Range(0, Users).Select(VisitAsync));
        await LetUsersVisitAsync();
    }

    /// <summary>Replaces a server by one that uses another store.</summary>
    public async Task SwitchAsync(int server, Uri store)
    {
        _isStartingServer = true;
        _started.Add(await start(store));
        _isStartingServer = false;
        Volatile.Write(ref _servers[server], _started[^1].Address);
        await LetUsersVisitAsync();
    }

    /// <summary>Ends the servers that have been replaced, and so their connections.</summary>
    public void StopReplaced()
    {
        foreach (var replaced in _started.FindAll(application => !_servers.Contains(application.Address)))
        {
            _started.Remove(replaced);
            replaced.Dispose();
        }
    }

    /// <summary>Call it before the store is killed, and after it is back. A page in between may fail, but must not be wrong.</summary>
    public void ToggleOutage() => Interlocked.Increment(ref _outages);

    public async Task LetUsersVisitAsync()
    {
        int[] before = [.. _pages];
        await Eventually.TrueAsync(
            () =>
                _users.Exists(user => user.IsCompleted)
                || _users.Select((_, user) => _pages[user] - before[user]).All(pages => pages > 30),
            "pages of all users"
        );
        await Task.WhenAll(_users.Where(user => user.IsCompleted));
    }

    /// <summary>Lets the users log out, and fails if one of them has seen a wrong page.</summary>
    public Task StopAsync()
    {
        _isStopping = true;
        return Task.WhenAll(_users).WithinLimitAsync();
    }

    public void Dispose() => _started.ForEach(application => application.Dispose());

    private async Task VisitAsync(int user)
    {
        Random random = new(TestRun.Seed + user);
        while (!_isStopping)
        {
            // After a failed renewal, Express drops the connection, but still runs the next request on it when the store is back.
            using Browser browser = new(_servers[0]);
            browser.DisableKeepAlive();
            await PressAsync(browser, "login", before: "nobody", after: "ada 0");
            var items = 0;
            for (; random.Next(20) > 0 && !_isStopping; items++)
            {
                await PressAsync(browser, "add", $"ada {items}", $"ada {items + 1}");
            }

            using var thief = browser.Copy();
            await PressAsync(browser, "logout", $"ada {items}", "nobody");
            Assert.Equal("nobody", await LoadAsync(thief));
        }

        // A button that has met the outage may or may not have worked. The next page tells.
        async Task PressAsync(Browser browser, string button, string before, string after)
        {
            while (true)
            {
                var outages = Volatile.Read(ref _outages);
                var answer = await SendAsync(browser, () => browser.PressAsync(button));
                var isExcused = HasMetOutage(outages);
                Assert.True(answer == after || isExcused, $"'{button}' showed '{answer}' instead of '{after}'");
                var page = await LoadAsync(browser);
                if (page == after)
                {
                    return;
                }

                Assert.True(
                    page == before && answer != after,
                    $"after '{button}' and '{answer}', the page showed '{page}' instead of '{after}'"
                );
            }
        }

        async Task<string> LoadAsync(Browser browser)
        {
            while (true)
            {
                var outages = Volatile.Read(ref _outages);
                var page = await SendAsync(browser, browser.LoadAsync);
                if (page != "500" || !HasMetOutage(outages))
                {
                    return page;
                }
            }
        }

        async Task<string> SendAsync(Browser browser, Func<Task<string>> request)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(_isStartingServer ? 200 : 20), TimeProvider.System);
            browser.Application = Volatile.Read(ref _servers[random.Next(2)]);
            Interlocked.Increment(ref _pages[user]);
            try
            {
                return await request();
            }
            catch (HttpRequestException)
            {
                // A framework that fails to save after its headers went out can only drop the connection.
                // That is a failed page like any other: only an outage excuses it.
                return "500";
            }
        }
    }

    private bool HasMetOutage(int before) => before % 2 == 1 || Volatile.Read(ref _outages) != before;
}
