using Xunit;

namespace Holdfast.Tests.Cli;

/// <summary>Holdfast reads a configuration file only if the command line names it.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class UnreadFileTests : IDisposable
{
    private const string Warning = "warning: holdfast.yaml in this folder is not read: to use it, add --config holdfast.yaml";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("holdfast.yaml", "config check", true)]
    [InlineData("holdfast.yaml", "config check holdfast.yaml", false)]
    [InlineData("other.yaml", "config check", false)]
    public async Task The_check_warns_only_of_the_usual_file_and_only_if_none_is_named(string file, string command, bool warns)
    {
        _folder.Write(file, "storage.embedded.path: data");

        var (exitCode, _, error) = await HoldfastProcess.RunAsync(_folder.Path, command.Split(' '));

        Assert.Equal((0, warns), (exitCode, error.Contains(Warning, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task The_server_warns_and_starts()
    {
        _folder.Write("holdfast.yaml", "access.file: access");

        await using var server = HoldfastProcess.Start(
            _folder.Path,
            ["serve", "--port", "0"],
            ("HOLDFAST__ADMIN__LISTEN_PORT", "0")
        );
        await server.ServingAsync();

        Assert.Equal(0, await server.TerminateAsync());
        Assert.Contains(Warning, server.Error, StringComparison.Ordinal);
    }
}
