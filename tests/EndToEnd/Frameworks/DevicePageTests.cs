using System.Text;
using Holdfast.Acceptance.Programs;
using Holdfast.Access;
using Holdfast.Testing.Users;
using Xunit;

namespace Holdfast.Acceptance.Frameworks;

/// <summary>Chromium uses the pages that show a user's sessions. The scripts have the steps and their checks.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class DevicePageTests
{
    [Theory]
    [InlineData("express")]
    [InlineData("django")]
    public async Task A_user_of_the_example_lists_and_ends_the_other_devices(string example)
    {
        await using var store = KillableHoldfast.OnEmbeddedStore(("HOLDFAST__SESSIONS__USER_ATTRIBUTE", "user"));
        await store.StartAsync();
        using var site = await (
            example == "express"
                ? ExampleApplication.StartExpressAsync(store.Address)
                : ExampleApplication.StartCurrentDjangoAsync(store.Address)
        );

        await BrowseAsync("example-devices.mjs", $"{site.Address}");

        await store.AssertNothingRefusedAsync();
    }

    [Fact]
    public async Task Support_finds_a_user_on_the_status_page_and_ends_the_sessions()
    {
        const string User = "<i>ada</i>";
        using TemporaryFolder folder = new();
        await File.WriteAllLinesAsync(
            folder.Combine("access"),
            [CallerOf("site", "read,write,delete"), CallerOf("support", "users")],
            TestContext.Current.CancellationToken
        );
        await using var store = KillableHoldfast.OnEmbeddedStore(("HOLDFAST__ACCESS__FILE", folder.Combine("access")));
        await store.StartAsync();
        await using var client = await RedisSocket.ConnectAsync(store.Address);
        await client.AskAsync("AUTH", "site-token");
        var key = await client.LogInAsync(User, "laptop");
        await client.AskAsync("SESSIONS", "LABEL", key, "<img src=x>");

        await BrowseAsync("status-user.mjs", $"{store.Process.Admin}", User, "support-token");

        Assert.False(await client.HasAsync(key));

        static string CallerOf(string name, string rights) =>
            AccessList.Format(name, Encoding.ASCII.GetBytes($"{name}-token"), rights, []);
    }

    private static async Task BrowseAsync(params string[] arguments)
    {
        var scripts = RepositoryRoot.Combine("tests/EndToEnd/AspNetCore/Chromium");
        ForeignProgram.SkipUnlessInstalled("/usr/bin/chromium");
        await ForeignProgram.RequireNodePackagesAsync(scripts);
        var (succeeded, printed) = await ForeignProgram.RunAsync(scripts, "node", arguments);
        Assert.True(succeeded, printed);
    }
}
