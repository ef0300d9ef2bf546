using Xunit;

namespace Holdfast.Tests.Cli;

/// <summary>What other users of the machine see of a server's command line.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class PasswordArgumentsTests
{
    [Theory]
    [InlineData("--postgres", "postgres://holdfast:hunter2@127.0.0.1:PORT/sessions")]
    [InlineData("--postgres=Host=127.0.0.1;Port=PORT;Username=holdfast;Password=hunter2")]
    [InlineData("--from", "redis://:hunter2@127.0.0.1:PORT")]
    public async Task A_password_in_a_URL_is_hidden_and_the_other_arguments_stay(params string[] arguments)
    {
        using TemporaryFolder folder = new();
        var unused = $"{Ports.Free()}";
        await using var server = HoldfastProcess.Start(
            folder.Path,
            ["serve", .. arguments.Select(argument => argument.Replace("PORT", unused, StringComparison.Ordinal)), "--port", "0"],
            ("HOLDFAST__ADMIN__LISTEN_PORT", "0")
        );
        await server.ServingAsync();

        var shown = File.ReadAllText($"/proc/{server.Id}/cmdline");

        Assert.DoesNotContain("hunter2", shown + server.Output + server.Error, StringComparison.Ordinal);
        Assert.EndsWith("***\0--port\00\0", shown, StringComparison.Ordinal);
    }
}
