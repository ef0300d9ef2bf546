using Xunit;

namespace Holdfast.Tests.Cli;

[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class HealthcheckTests
{
    [Fact]
    public async Task It_succeeds_only_while_the_server_that_it_names_is_alive()
    {
        using TemporaryFolder folder = new();
        using TemporaryFolder elsewhere = new(); // has no socket of the server
        await using var server = HoldfastProcess.Start(
            folder.Path,
            ["serve", "--port", "0"],
            ("HOLDFAST__ADMIN__LISTEN_PORT", "0")
        );
        var (main, admin) = await server.ServingAsync();

        Assert.Equal(0, await CheckAsync(folder));
        Assert.Equal(0, await CheckAsync(elsewhere));
        Assert.Equal(0, await CheckAsync(elsewhere, "--port", $"{main.Port}"));
        Assert.Equal(1, await CheckAsync(elsewhere, "--port", $"{main.Port ^ 1}"));
        Assert.Equal(1, await CheckAsync(elsewhere, "--port", $"{main.Port ^ 1}", "--admin", $"{admin}"));
        await server.SignalAsync("INT");
        await server.ExitAsync();
        Assert.Equal(1, await CheckAsync(folder, "--data", "holdfast-data"));

        // The command replaces the address that stands for all addresses with loopback.
        async Task<int> CheckAsync(TemporaryFolder place, params string[] options)
        {
            (string, string)[] variables =
            [
                ("HOLDFAST__ADMIN__LISTEN_ADDRESS", "0.0.0.0"),
                ("HOLDFAST__ADMIN__LISTEN_PORT", $"{admin.Port}"),
            ];
            return (await HoldfastProcess.RunAsync(place.Path, ["healthcheck", .. options], variables)).ExitCode;
        }
    }
}
