using Holdfast.Acceptance.Frameworks;
using Xunit;

namespace Holdfast.Acceptance.Programs;

/// <summary>Rails and Symfony 5 drop the cookie if a page meets an outage. The guards of docs/connect/frameworks.md prevent it.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class PageDuringOutageTests
{
    [Theory]
    [InlineData("Symfony")]
    [InlineData("Rails")]
    public async Task The_documented_class_keeps_a_user_logged_in_while_Holdfast_is_down(string framework)
    {
        await using KillableHoldfast holdfast = KillableHoldfast.OnEmbeddedStore();
        await holdfast.StartAsync();

        await CompareSetupsAsync(framework, holdfast, holdfast.KillAsync, holdfast.StartAsync);
    }

    /// <summary>During a move, the storage is the old Redis. Without scripts it fails at once, and no command waits for it.</summary>
    [Theory]
    [InlineData("Symfony")]
    [InlineData("Rails")]
    public async Task The_documented_class_keeps_a_user_logged_in_while_the_storage_fails(string framework)
    {
        await using KillableRedis storage = new();
        await storage.StartAsync();
        await using KillableHoldfast holdfast = new(
            (folder, port) =>
                HoldfastProcess.StartAsync(
                    folder,
                    environment:
                    [
                        port,
                        ("HOLDFAST__MOVE__FROM", $"redis://{storage.Address.Authority}"),
                        HoldfastProcess.LongMoveTimeout,
                        ("HOLDFAST__REDIS__STORAGE_WAIT", "0s"),
                    ]
                )
        );
        await holdfast.StartAsync();

        await CompareSetupsAsync(framework, holdfast, () => SetRightsAsync("-@scripting"), () => SetRightsAsync("+@all"));

        async Task SetRightsAsync(string rule) =>
            Assert.Equal("+OK\r\n", await storage.AskAsync(0, "ACL", "SETUSER", "default", rule));
    }

    private static async Task CompareSetupsAsync(
        string framework,
        KillableHoldfast holdfast,
        Func<Task> beginOutage,
        Func<Task> endOutage
    )
    {
        Func<Uri, Task<Application>> create = framework == "Rails" ? Application.RailsAsync : Application.SymfonyAsync;
        using Application usual = await create(holdfast.Address);
        using Application documented = await create(holdfast.Address);
        usual.Setup = "usual";
        await Task.WhenAll(usual.StartAsync(), documented.StartAsync());
        using Browser hurt = new(usual.Address);
        Assert.Equal("ada 0", await hurt.PressAsync("login"));
        using Browser spared = hurt.Copy();
        spared.Application = documented.Address;
        Assert.Equal("ada 1", await spared.PressAsync("add")); // both read the same sessions

        await beginOutage();
        await hurt.LoadAsync();
        Assert.Equal("500", await spared.LoadAsync());
        await endOutage();

        string page = "";
        await Eventually.TrueAsync(async () => (page = await spared.LoadAsync()) != "500", "a page");
        Assert.Equal("ada 1", page);
        var needsGuard = framework == "Rails" || !await Application.IsSymfonyCurrentAsync();
        Assert.Equal(needsGuard ? "nobody" : "ada 1", await hurt.LoadAsync());
        using Browser beforeLogout = spared.Copy();
        Assert.Equal("nobody", await spared.PressAsync("logout"));
        Assert.Equal("nobody", await beforeLogout.LoadAsync());
        await holdfast.AssertNothingRefusedAsync();
    }
}
