using System.Collections.Concurrent;

namespace Holdfast.Acceptance.GameDay.Users;

/// <summary>Logs the users of one application in and out, and finds out who is logged in. No failed request can falsify a result.</summary>
internal sealed class Accounts(Func<IUser> createUser) : IDisposable
{
    private readonly ConcurrentQueue<IUser> _users = [];

    public async Task<IUser> LogInAsync()
    {
        IUser? user = null;
        await Eventually.TrueAsync(async () => (user = await TryLogInAsync()) is not null, "a login");
        return user!;
    }

    /// <summary>Returns a user who still has the session id from before the logout.</summary>
    public async Task<IUser> LogInAndOutAsync()
    {
        IUser? former = null;
        await Eventually.TrueAsync(
            async () =>
            {
                IUser user = await LogInAsync();
                _users.Enqueue(former = user.Copy());
                return await Pages.TryAsync(user.LogOutAsync) == Pages.Nobody && !await IsLoggedInAsync(former);
            },
            "a logout"
        );
        return former!;
    }

    /// <summary>
    /// Some frameworks show a failed read as a missing session, and drop the cookie. So this asks with copies, and believes "nobody" only
    /// if it comes before and after a login that works, and without a stall.
    /// </summary>
    public async Task<bool> IsLoggedInAsync(IUser user)
    {
        string page = "";
        await Eventually.TrueAsync(
            async () =>
            {
                using StallWatch watch = new();
                page = await PeekAsync(user);
                if (page == Pages.Nobody && await TryLogInAsync() is not null)
                {
                    page = await PeekAsync(user);
                    return page == Pages.LoggedIn || (page == Pages.Nobody && watch.Stall is null);
                }

                return page == Pages.LoggedIn;
            },
            "a page that shows whether a user is logged in"
        );
        return page == Pages.LoggedIn;
    }

    public void Dispose()
    {
        foreach (IUser user in _users)
        {
            user.Dispose();
        }
    }

    private static async Task<string> PeekAsync(IUser user)
    {
        using IUser copy = user.Copy();
        return await copy.TryLoadAsync();
    }

    private async Task<IUser?> TryLogInAsync()
    {
        IUser user = createUser();
        _users.Enqueue(user);
        return await Pages.TryAsync(user.LogInAsync) == Pages.LoggedIn && await PeekAsync(user) == Pages.LoggedIn ? user : null;
    }
}
