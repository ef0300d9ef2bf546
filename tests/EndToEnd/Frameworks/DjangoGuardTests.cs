using System.Text.RegularExpressions;
using Holdfast.Acceptance.Programs;
using Xunit;

namespace Holdfast.Acceptance.Frameworks;

/// <summary>What the manual says about outages under Django's own Redis backend.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed partial class DjangoGuardTests
{
    [Fact]
    public Task Without_the_options_a_failed_read_deletes_the_cookie() =>
        LoseCookieAsync(code =>
        {
            Assert.Matches(Options(), code);
            return Options().Replace(code, "");
        });

    /// <summary>A slow machine can only make the wait longer.</summary>
    [Fact]
    public async Task The_unchanged_example_retries_for_20_seconds_before_it_deletes_the_cookie() =>
        Assert.InRange(await LoseCookieAsync(code => code), TimeSpan.FromSeconds(20), TimeSpan.MaxValue);

    /// <summary>Loads a page while the store is down, and returns how long the page has waited.</summary>
    private static async Task<TimeSpan> LoseCookieAsync(Func<string, string> edit)
    {
        await using var store = KillableHoldfast.OnEmbeddedStore();
        await store.StartAsync();
        using var application = await ExampleApplication.StartCurrentDjangoWithAsync(store.Address, setup: null, edit);
        using Browser browser = new(application.Address);
        Assert.Equal("ada 0", await browser.PressAsync("login"));
        using var idle = browser.Copy();

        await store.KillAsync();
        var began = TimeProvider.System.GetUtcNow();
        Assert.Equal("nobody", await browser.LoadAsync());
        var waited = TimeProvider.System.GetUtcNow() - began;

        await store.StartAsync();
        Assert.Equal(("nobody", "ada 0"), (await browser.LoadAsync(), await idle.LoadAsync()));
        return waited;
    }

    [GeneratedRegex(
        """
            "OPTIONS": \{[^}]*\},
            """
    )]
    private static partial Regex Options();
}
