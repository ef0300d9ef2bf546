using Xunit;

namespace Holdfast.Tests.Cli;

/// <summary>A configuration file that is complete only with the flags of <c>serve</c>, which the other commands do not have.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class CompletedFileTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_commands_work_with_the_file_of_a_running_server()
    {
        _folder.Write("f.yaml", "http.enabled: false\nadmin.listen_port: 0\nredis.password_file: password\n");
        _folder.Write("password", "hunter2\n");
        await using var server = HoldfastProcess.StartWithDefaults(
            _folder.Path,
            "serve",
            "--config",
            "f.yaml",
            "--redis",
            "./redis.sock"
        );
        await Eventually.TrueAsync(
            () => server.HasExited || server.Error.Contains("Ctrl+C", StringComparison.Ordinal),
            "the start"
        );
        Assert.False(server.HasExited, server.Error);

        await SucceedAsync("backup", "copy");
        await SucceedAsync("restore", "copy", "--data", "restored");
        File.Delete(_folder.Combine("password")); // as for a user who may not read it
        await SucceedAsync("status");
        await SucceedAsync("sessions", "why", "sess:1");
        await SucceedAsync("healthcheck");
    }

    [Fact]
    public async Task A_line_that_may_name_another_server_stops_a_command()
    {
        _folder.Write("f.yaml", "admin.sockt: other.sock\n");

        var (exitCode, _, error) = await HoldfastProcess.RunAsync(_folder.Path, ["status", "--config", "f.yaml"]);

        Assert.Equal(78, exitCode);
        Assert.Contains("f.yaml:1: admin.sockt", error, StringComparison.Ordinal);
    }

    private async Task SucceedAsync(params string[] command)
    {
        var (exitCode, output, error) = await HoldfastProcess.RunAsync(_folder.Path, [.. command, "--config", "f.yaml"]);
        Assert.True(exitCode == 0, $"{command[0]}: {exitCode}: {output}{error}");
    }
}
