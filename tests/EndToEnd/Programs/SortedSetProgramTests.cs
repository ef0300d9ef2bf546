using Holdfast.Acceptance.Postgres;
using Xunit;

namespace Holdfast.Acceptance.Programs;

/// <summary>Libraries that need sorted sets, on two application servers. Each server has its own instance on one PostgreSQL.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class SortedSetProgramTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>, IAsyncLifetime
{
    private const string Limited = "limited";

    private readonly HttpClient _http = new();
    private readonly List<KillableHoldfast> _instances = [];
    private readonly List<Application> _servers = [];

    public async ValueTask InitializeAsync()
    {
        string url = (await postgres.NewSchemaAsync()).Url;
        while (_servers.Count < 2)
        {
            _instances.Add(
                new((_, port) => HoldfastProcess.StartOnPostgresAsync(url, port, HoldfastProcess.LongPostgresTimeout))
            );
            await _instances[^1].StartAsync();
            _servers.Add(await Application.SortedSetsAsync(_instances[^1].Address));
            await _servers[^1].StartAsync();
        }
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        _servers.ForEach(server => server.Dispose());
        foreach (KillableHoldfast instance in _instances)
        {
            await instance.DisposeAsync();
        }
    }

    [Fact]
    public async Task A_sliding_limiter_admits_five_logins_through_both_instances_and_a_kill()
    {
        string[] before = [await AskAsync(0, "login/ada"), await AskAsync(1, "login/ada")];
        await _instances[0].KillAsync();
        string meanwhile = await AskAsync(1, "login/ada");
        await StartAgainAsync(0);

        string[] after = await Task.WhenAll(Enumerable.Range(0, 12).Select(attempt => AskAsync(attempt % 2, "login/ada")));

        Assert.DoesNotContain(Limited, before.Append(meanwhile));
        Assert.Equal(2, after.Count(answer => answer != Limited));
        Assert.Equal(":5\r\n", await _instances[0].AskAsync(0, "ZCARD", "limit:ada"));
        Assert.NotEqual(Limited, await AskAsync(0, "login/kim"));
        await AssertNothingRefusedAsync();
    }

    [Fact]
    public async Task The_index_of_sessions_survives_a_kill_and_ends_them_through_the_other_instance()
    {
        string phone = await AskAsync(0, "login/ada");
        string laptop = await AskAsync(1, "login/ada");
        string tablet = await AskAsync(0, "login/ada");
        string other = await AskAsync(0, "login/kim");

        await _instances[0].KillAsync();

        Assert.Equal(["ada", "3", "2"], await AskAsync(1, [$"user/{phone}", "sessions-of/ada", "active-users"]));
        Assert.Equal(["1", "ada,ada,kim"], await AskAsync(1, [$"logout/{tablet}", "active-sessions"]));

        await StartAgainAsync(0);

        Assert.Equal(["nobody", "2"], await AskAsync(0, [$"user/{tablet}", "logout-everywhere/ada"]));
        Assert.Equal(["nobody", "nobody", "kim"], await AskAsync(1, [$"user/{phone}", $"user/{laptop}", $"user/{other}"]));
        Assert.Equal(["kim", "1", "1"], await AskAsync(1, ["active-sessions", "active-users", "logout-everybody"]));
        Assert.Equal(["nobody", "0"], await AskAsync(0, [$"user/{other}", "active-users"]));
        await AssertNothingRefusedAsync();
    }

    /// <summary>Waits until the server of the instance has its connection again.</summary>
    private async Task StartAgainAsync(int instance)
    {
        await _instances[instance].StartAsync();
        await Eventually.TrueAsync(
            async () =>
            {
                using HttpResponseMessage answer = await _http.GetAsync(new Uri(_servers[instance].Address, "active-users"));
                return answer.IsSuccessStatusCode;
            },
            "a new connection"
        );
    }

    private Task<string> AskAsync(int server, string action) => _http.GetStringAsync(new Uri(_servers[server].Address, action));

    private async Task<List<string>> AskAsync(int server, string[] actions)
    {
        List<string> answers = [];
        foreach (string action in actions)
        {
            answers.Add(await AskAsync(server, action));
        }

        return answers;
    }

    private Task AssertNothingRefusedAsync() => Task.WhenAll(_instances.Select(instance => instance.AssertNothingRefusedAsync()));
}
