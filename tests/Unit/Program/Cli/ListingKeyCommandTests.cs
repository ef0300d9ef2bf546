using Holdfast.Engines;
using Xunit;

namespace Holdfast.Tests.Cli;

[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class ListingKeyCommandTests
{
    [Fact]
    public async Task It_creates_a_private_key_that_the_server_takes_and_never_replaces_one()
    {
        using TemporaryFolder folder = new();
        var path = folder.Combine("listing.key");

        var first = await HoldfastProcess.RunAsync(folder.Path, ["listing-key", path]);
        var key = ListingSecret.Read(path, dataFolder: null);
        var second = await HoldfastProcess.RunAsync(folder.Path, ["listing-key", path]);

        Assert.Equal((0, $"listing.key_file: {path}\n"), (first.ExitCode, first.Output));
        Assert.True(
            OperatingSystem.IsWindows() || File.GetUnixFileMode(path) == (UnixFileMode.UserRead | UnixFileMode.UserWrite)
        );
        Assert.Equal((1, ""), (second.ExitCode, second.Output));
        Assert.Equal(key, ListingSecret.Read(path, dataFolder: null));
    }
}
