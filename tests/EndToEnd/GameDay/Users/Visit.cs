using Holdfast.Acceptance.RealNodes;

namespace Holdfast.Acceptance.GameDay.Users;

/// <summary>A logged-in user who loads one page after the other.</summary>
internal sealed class Visit
{
    private readonly List<FailedPage> _failed = [];
    private readonly Task _browsing;
    private volatile bool _isOver;
    private volatile int _loaded;
    private TimeSpan _lastSeenLoggedIn = TimeSpan.MinValue;

    public Visit(IUser user, TimeSpan delay, TimeSpan pause, TimeSpan? pageTimeout)
    {
        User = user;
        _browsing = Task.Run(() => BrowseAsync(delay, pause, pageTimeout));
    }

    public IUser User { get; }

    public TimeSpan LongestWait { get; private set; }

    public async Task WaitForPagesAsync(int pages)
    {
        int enough = _loaded + pages;
        await Eventually.TrueAsync(() => _loaded >= enough || _browsing.IsCompleted, "more pages");
    }

    /// <summary>Lets the page that is under way end.</summary>
    public Task EndAsync()
    {
        _isOver = true;
        return _browsing.WithinLimitAsync();
    }

    /// <summary>After the end. For a user who is logged out for good, only the first of the last pages without the login counts.</summary>
    public IEnumerable<FailedPage> FailedPages(bool isLoggedOut)
    {
        int first = _failed.FindIndex(page => page.Page == Pages.Nobody && page.Ended > _lastSeenLoggedIn);
        if (!isLoggedOut || first < 0)
        {
            return _failed;
        }

        // An error page can replace the cookie. The next page only shows that, so it gets the time of the error.
        bool followsError = first > 0 && _failed[first - 1].Ended > _lastSeenLoggedIn;
        FailedPage logout = followsError ? _failed[first] with { Ended = _failed[first - 1].Ended } : _failed[first];
        return [.. _failed.Take(first), logout, .. _failed.Skip(first).Where(page => page.Page != Pages.Nobody)];
    }

    private async Task BrowseAsync(TimeSpan delay, TimeSpan pause, TimeSpan? pageTimeout)
    {
        await Task.Delay(delay, TimeProvider.System);
        while (!_isOver)
        {
            TimeSpan began = RunClock.Now;
            string page = await User.TryLoadAsync(pageTimeout);
            LongestWait = new(Math.Max(LongestWait.Ticks, (RunClock.Now - began).Ticks));
            if (page == Pages.LoggedIn)
            {
                _lastSeenLoggedIn = RunClock.Now;
            }
            else
            {
                _failed.Add(new FailedPage(RunClock.Now, page));
            }

            _loaded++;
            await Task.Delay(pause, TimeProvider.System);
        }
    }
}
