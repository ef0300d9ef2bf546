using Holdfast.Acceptance.Frameworks;
using Xunit;

namespace Holdfast.Acceptance.GameDay;

/// <summary>An application deletes a key that is no session, but has the prefix of its sessions. Its next write of that key must count.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class OtherKeysTests
{
    public static TheoryData<string> Storages => [Site.Embedded, Site.Postgres, Site.Redis];

    /// <summary>The last logout of a user deletes the list of their sessions, and the next login writes it again.</summary>
    [Theory]
    [MemberData(nameof(Storages))]
    public async Task Better_Auth_revokes_the_other_sessions_that_began_after_a_last_logout(string storage)
    {
        await using var site = await Site.StartAsync("better-auth", storage);
        using var browser = site.OpenBrowser();
        Browser[] others = [.. Enumerable.Range(0, 10).Select(_ => site.OpenBrowser())];
        try
        {
            await Site.LogInAsync(browser);
            await Site.LogOutAsync(browser);
            foreach (var device in others.Append(browser))
            {
                await Site.LogInAsync(device);
            }

            Assert.Equal(Users.Pages.LoggedIn, await browser.PressAsync("revoke-others"));

            Assert.All(await Task.WhenAll(others.Select(other => other.LoadAsync())), page =>
                Assert.Equal(Users.Pages.Nobody, page)
            );
        }
        finally
        {
            Array.ForEach(others, other => other.Dispose());
        }
    }

    [Theory]
    [MemberData(nameof(Storages))]
    public async Task The_counter_and_the_cache_of_Express_work_again_after_their_delete(string storage)
    {
        await using var site = await Site.StartAsync("express-prefix", storage);
        using var browser = site.OpenBrowser();
        for (var round = 0; round < 3; round++)
        {
            foreach (var status in (string[])["401", "401", "401", "429"])
            {
                Assert.Equal(status, await browser.PressAsync("wrong-password"));
            }

            await Site.LogInAsync(browser); // deletes the counter
            Assert.Equal("ada 1", await browser.PressAsync("add"));
            await Site.LogOutAsync(browser); // deletes the cached cart
        }
    }
}
