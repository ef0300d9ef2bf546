using Xunit;

namespace Holdfast.Tests.Cli;

/// <summary>The systemd units close the ways to the memory, which contains sessions.</summary>
public sealed class ServiceUnitTests : IDisposable
{
    private const string Variable = "Environment=";

    private readonly string[] _unit = File.ReadAllLines(RepositoryRoot.Combine("ops", "systemd", "holdfast.service"));
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task The_service_has_no_diagnostic_port_and_writes_no_core_dump()
    {
        var variables = _unit.Where(line => line.StartsWith(Variable, StringComparison.Ordinal)).Select(line => line[Variable.Length..].Split('=', 2));

        Assert.NotEmpty(await DiagnosticPortsAsync());
        Assert.Empty(await DiagnosticPortsAsync([.. variables.Select(parts => (parts[0], parts[1]))]));
        Assert.Contains("LimitCORE=0", _unit);
    }

    /// <summary>The proxy has neither the user, the folders nor the variables of an instance on the same machine.</summary>
    [Fact]
    public void The_unit_of_the_proxy_differs_only_in_what_it_must_not_share()
    {
        var proxy = File.ReadAllLines(RepositoryRoot.Combine("ops", "systemd", "holdfast-proxy.service"));
        string[] own = ["Description", "After", "Type", "ExecStart", "User", "StateDirectory", "EnvironmentFile"];
        string[] folders = ["WorkingDirectory", "RuntimeDirectory", "RuntimeDirectoryPreserve", "ConfigurationDirectory"];

        Assert.Equal(own, NamesOf(proxy.Except(_unit)));
        Assert.Equal([.. folders, "LoadCredential", "SetCredential"], NamesOf(_unit.Except(proxy)).Except(own));

        static IEnumerable<string> NamesOf(IEnumerable<string> lines) => lines.Where(line => !line.StartsWith('#')).Select(line => line.Split('=')[0]);
    }

    private async Task<string[]> DiagnosticPortsAsync(params (string, string)[] environment)
    {
        await using var server = HoldfastProcess.Start(
            _folder.Path, ["serve"],
            [("HOLDFAST__LISTEN_PORT", "0"), ("HOLDFAST__ADMIN__LISTEN_PORT", "0"), ("HOLDFAST__SHUTDOWN__DRAIN", "0s"), ("TMPDIR", _folder.Path), .. environment]);
        await server.ServingAsync();
        var ports = Directory.GetFiles(_folder.Path, "dotnet-diagnostic-*");
        Assert.Equal(0, await server.TerminateAsync());
        return ports;
    }
}
