namespace Holdfast.Acceptance.GameDay.Users;

/// <summary>All users of one application during one event.</summary>
/// <param name="createUser">Makes a user without a session.</param>
/// <param name="pause">The time between two pages of an active user.</param>
internal sealed class Crowd(Func<IUser> createUser, TimeSpan pause) : IAsyncDisposable
{
    public const int ActiveUsers = 20;

    private const int Latecomers = 4;
    private const int IdleUsers = 4;
    private const int FormerUsers = 2;
    private const int Leavers = 60;

    private readonly Accounts _accounts = new(createUser);
    private IUser[] _active = [];
    private IUser[] _late = [];
    private IUser[] _idle = [];
    private IUser[] _former = [];
    private IUser[] _leavers = [];
    private IUser[] _toldOfLogout = [];
    private Visit[] _visits = [];
    private Visit[] _lateVisits = [];
    private TimeSpan? _pageTimeout;

    /// <param name="hasLeavers">Whether <see cref="KeepLoggingOutAsync"/> follows.</param>
    public async Task LogInAsync(bool hasLeavers)
    {
        _leavers = await RepeatAsync(hasLeavers ? Leavers : 0, _accounts.LogInAsync);
        _active = await RepeatAsync(ActiveUsers, _accounts.LogInAsync);
        _late = await RepeatAsync(Latecomers, _accounts.LogInAsync);
        _idle = await RepeatAsync(IdleUsers, _accounts.LogInAsync);
        _former = await RepeatAsync(FormerUsers, _accounts.LogInAndOutAsync);
    }

    public Task BrowseAsync(TimeSpan? pageTimeout = null)
    {
        _pageTimeout = pageTimeout;
        _visits = Start(_active);
        return WaitForPagesAsync();
    }

    /// <summary>The event may have logged out all active users. These users then show whether a session can be read.</summary>
    public void AdmitLatecomers() => _lateVisits = Start(_late);

    /// <summary>Every few seconds, a new user logs in and out, and a user from before the event logs out.</summary>
    public Task KeepLoggingOutAsync(Task until) => Task.WhenAll(AddFormerUsersAsync(until), LetLeaversGoAsync(until));

    /// <summary>Waits until a login works again, and every user has loaded further pages.</summary>
    public async Task RecoverAsync()
    {
        await _accounts.LogInAsync();
        await WaitForPagesAsync();
    }

    public async Task<Outcome> EndAsync()
    {
        await EndVisitsAsync();
        int loggedOut = 0;
        List<FailedPage> failed = [];
        foreach (Visit visit in _visits)
        {
            bool isLoggedOut = !await _accounts.IsLoggedInAsync(visit.User);
            loggedOut += isLoggedOut ? 1 : 0;
            failed.AddRange(visit.FailedPages(isLoggedOut));
        }

        return new Outcome(
            loggedOut,
            failed,
            [.. _lateVisits.SelectMany(visit => visit.FailedPages(isLoggedOut: false))],
            LostSessions: _idle.Length - await CountLoggedInAsync(_idle),
            UndoneLogouts: await CountLoggedInAsync(_former)
        )
        {
            LongestWait = _visits.Max(visit => visit.LongestWait),
            LostLogouts = await CountLoggedInAsync(_toldOfLogout),
        };
    }

    public async ValueTask DisposeAsync()
    {
        Task ending = EndVisitsAsync();
        _accounts.Dispose(); // ends the pages that hang
        await ending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // EndAsync reports what went wrong in a visit
    }

    private static async Task<IUser[]> RepeatAsync(int count, Func<Task<IUser>> create)
    {
        IUser[] users = new IUser[count];
        for (int i = 0; i < count; i++)
        {
            users[i] = await create();
        }

        return users;
    }

    private async Task AddFormerUsersAsync(Task until)
    {
        while (!until.IsCompleted)
        {
            _former = [.. _former, await _accounts.LogInAndOutAsync()];
            await Task.Delay(pause * 10, TimeProvider.System);
        }
    }

    /// <summary>They believe the page, and do not try their old cookie.</summary>
    private async Task LetLeaversGoAsync(Task until)
    {
        foreach (var user in _leavers.TakeWhile(_ => !until.IsCompleted))
        {
            using var browser = user.Copy();
            if (await Pages.TryAsync(browser.LogOutAsync) == Pages.Nobody)
            {
                _toldOfLogout = [.. _toldOfLogout, user];
            }

            await Task.WhenAny(until, Task.Delay(pause * 3, TimeProvider.System));
        }
    }

    /// <summary>Spreads their pages evenly.</summary>
    private Visit[] Start(IUser[] users) =>
        [.. users.Select((user, index) => new Visit(user, pause * index / users.Length, pause, _pageTimeout))];

    private Task WaitForPagesAsync() => Task.WhenAll(_visits.Concat(_lateVisits).Select(visit => visit.WaitForPagesAsync(3)));

    private Task EndVisitsAsync() => Task.WhenAll(_visits.Concat(_lateVisits).Select(visit => visit.EndAsync()));

    private async Task<int> CountLoggedInAsync(IUser[] users) =>
        (await Task.WhenAll(users.Select(_accounts.IsLoggedInAsync))).Count(isLoggedIn => isLoggedIn);
}
