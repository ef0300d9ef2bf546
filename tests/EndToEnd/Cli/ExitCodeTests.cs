using Xunit;

namespace Holdfast.Tests.Cli;

[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class ExitCodeTests
{
    [Theory]
    [InlineData(1, "no Holdfast answers", "status")]
    [InlineData(75, "no Holdfast answers", "status", "--wait", "1s")]
    [InlineData(75, "no Holdfast answers", "status", "--redundant")]
    [InlineData(1, "no Holdfast answers", "ok-to-stop", "db1")]
    [InlineData(75, "no Holdfast answers", "ok-to-stop", "db1", "--wait", "1s")]
    [InlineData(1, "act or observe", "coordinators", "mode", "foo")]
    public async Task Without_a_server_only_a_command_that_waits_says_not_now(int exitCode, string cause, params string[] command)
    {
        using TemporaryFolder folder = new();

        var result = await HoldfastProcess.RunAsync(folder.Path, [.. command, "--data", "holdfast-data"]);

        Assert.Equal(exitCode, result.ExitCode);
        Assert.Contains(cause, result.Error, StringComparison.Ordinal);
    }
}
