using Holdfast.Admin;
using Holdfast.Observing;
using Holdfast.Storage;
using Holdfast.Tests.Health;
using Holdfast.Watching;
using Xunit;

namespace Holdfast.Tests.Watching;

/// <summary>Sessions that are still stored fall silent, and other ones begin.</summary>
public sealed class SilenceTests : IDisposable
{
    private readonly MeasuredMeters _meters = new();
    private readonly SimulatedStorage _storage = new();
    private readonly UserWatch _watch;
    private string _prefix = ":1:django.contrib.sessions.cache";
    private bool _hasLeftPool;

    public SilenceTests() => _watch = TestService.Watch(_storage, _meters, hasLeftPool: () => _hasLeftPool);

    public void Dispose() => _meters.Dispose();

    [Theory]
    [InlineData(true, true, false, "dropped_cookies")]
    [InlineData(true, false, true, "dropped_cookies")]
    [InlineData(true, true, true, null)]
    [InlineData(false, false, false, null)]
    public async Task Only_a_read_that_its_client_has_lost_costs_a_cookie(
        bool isLost,
        bool isProxied,
        bool leavesPool,
        string? cause
    )
    {
        await MeetTroubleAsync(new(HasFailed: false, TimeSpan.FromSeconds(10), isLost, isProxied));
        _hasLeftPool = leavesPool;
        await BrowseAsync(Enumerable.Range(40, 60), seconds: 20);
        _hasLeftPool = false;

        LogIn(Enumerable.Range(100, 20));
        await BrowseAsync(Enumerable.Range(40, 80), seconds: 60);

        Assert.Equal(cause, _watch.Read().Loss?.Cause);
    }

    /// <summary>As when a load balancer has led their connections to another instance, or when their pages are starved of processor time.</summary>
    [Fact]
    public async Task Lost_reads_cost_no_cookie_if_the_other_users_stay_away_too()
    {
        await MeetTroubleAsync(new(HasFailed: true, TimeSpan.Zero, IsLostRead: true));

        LogIn(Enumerable.Range(100, 20));
        await BrowseAsync(Enumerable.Range(100, 20), seconds: 20);

        Assert.Null(_watch.Read().Loss);
    }

    [Theory]
    [InlineData("sess:", 40)]
    [InlineData(":1:django.contrib.sessions.cache", 20)]
    public async Task Lost_reads_cost_no_cookie_if_the_framework_keeps_it_or_many_of_their_users_return(string prefix, int silent)
    {
        _prefix = prefix;
        await MeetTroubleAsync(new(HasFailed: true, TimeSpan.Zero, IsLostRead: true));

        LogIn(Enumerable.Range(100, 20));
        await BrowseAsync(Enumerable.Range(silent, 120 - silent), seconds: 60);

        Assert.Null(_watch.Read().Loss);
    }

    [Theory]
    [InlineData(10)]
    [InlineData(60)]
    [InlineData(400)]
    public async Task If_all_users_get_a_new_session_at_once_that_is_a_ticket(int secondsBefore)
    {
        LogIn(Enumerable.Range(0, 150));
        await BrowseAsync(Enumerable.Range(0, 150), secondsBefore);

        LogIn(Enumerable.Range(150, 150));
        await BrowseAsync(Enumerable.Range(150, 150), seconds: 60);

        Assert.Equal(1, _meters.Read()["holdfast_users_lost{cause=changed_cookies}"]);
        var finding = Assert.Single(ClientFindings.OfUsers(_watch.Read()));
        Assert.Equal(Impact.Warning, finding.Impact);
        Assert.StartsWith("About 150 users may have been logged out", finding.Text);

        _storage.Flush(_watch, 0, "10.0.0.7");
        await BrowseAsync([], seconds: 10);
        Assert.Equal(Impact.UsersLost, Assert.Single(ClientFindings.OfUsers(_watch.Read())).Impact);
    }

    [Fact]
    public async Task Visitors_who_leave_after_one_page_are_no_ticket()
    {
        LogIn(Enumerable.Range(0, 60));
        await BrowseAsync(Enumerable.Range(0, 60), seconds: 2);
        await BrowseAsync([], seconds: 10);

        LogIn(Enumerable.Range(60, 20));
        await BrowseAsync(Enumerable.Range(60, 20), seconds: 90);

        Assert.Null(_watch.Read().Loss);
    }

    [Fact]
    public async Task An_application_that_turns_to_another_instance_after_some_logins_is_no_ticket()
    {
        LogIn(Enumerable.Range(0, 60));
        await BrowseAsync(Enumerable.Range(0, 60), seconds: 10);
        LogIn(Enumerable.Range(60, 20));
        await BrowseAsync(Enumerable.Range(0, 80), seconds: 6);

        await BrowseAsync([], seconds: 90);

        Assert.Null(_watch.Read().Loss);
    }

    private SessionKey KeyOf(int user) => SimulatedStorage.KeyOf(0, $"{_prefix}{user:x32}");

    private async Task MeetTroubleAsync(Trouble trouble)
    {
        LogIn(Enumerable.Range(0, 100));
        await BrowseAsync(Enumerable.Range(0, 100), seconds: 20);
        _storage.NowMs += (long)trouble.Took.TotalMilliseconds;
        Enumerable.Range(0, 40).ToList().ForEach(user => _watch.NoteTrouble([KeyOf(user)], trouble));
        _storage.NowMs += 2_000;
    }

    private void LogIn(IEnumerable<int> users) =>
        users.ToList().ForEach(user => _storage.Set(_storage.Connect(_watch), KeyOf(user), 7_200));

    /// <summary>Each user loads a page every two seconds.</summary>
    private async Task BrowseAsync(IEnumerable<int> users, int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            _storage.NowMs += 1_000;
            users
                .Where(user => (user + second) % 2 == 0)
                .ToList()
                .ForEach(user => _storage.Get(_storage.Connect(_watch), KeyOf(user)));
            await _watch.TickAsync(default);
        }
    }
}
