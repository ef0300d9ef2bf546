using System.Text.RegularExpressions;
using Holdfast.Acceptance.Proxying;
using Holdfast.Acceptance.Systemd;
using Holdfast.Admin;
using Xunit;

namespace Holdfast.Acceptance.GameDay.Stores;

/// <summary>One embedded instance behind the proxy, as the package runs it: the native program, under systemd with the shipped unit.</summary>
internal sealed class PackagedInstance : IStore
{
    /// <summary>An empty store would start faster than that of a real site.</summary>
    private const int OtherSessions = 300_000;

    private readonly TemporaryFolder _folder = new();
    private RealSystemd? _systemd;
    private ProxyProcess? _proxy;

    public Uri Redis => _proxy!.Redis;

    public Uri? Sessions => null;

    public Uri[] Admins { get; } = [new($"http://127.0.0.1:{Ports.Free()}")];

    public async Task StartAsync()
    {
        var port = Ports.Free();
        _folder.Write(
            "holdfast.yaml",
            $$"""
            listen_address: 127.0.0.1
            listen_port: {{Ports.Free()}}
            redis.listen_port: {{port}}
            admin: {listen_port: {{Admins[0].Port}}, socket: admin.sock}
            storage.embedded.path: data
            """
        );
        _systemd = await RealSystemd.BootAsShippedAsync(_folder.Path, await FindProgramAsync());
        await ManagedService.ServeAsync(_systemd);
        await RunAsync("redis-benchmark", $"-h 127.0.0.1 -p {port} -q -t set -d 1024 -P 16 -r 1000000000 -n {OtherSessions}");
        _proxy = await ProxyProcess.StartAsync([new Uri($"redis://127.0.0.1:{port}")]);
    }

    public Task AfterLoginsAsync() => _proxy!.UntilAllServeAsync();

    /// <summary>Ends the process with <c>systemctl</c>, and waits until systemd's next one serves.</summary>
    public async Task EndProcessAsync(params string[] command)
    {
        await _systemd!.RunAsync([.. command, "holdfast"]);
        await Eventually.TrueAsync(() => Regex.Count(_systemd.Log, "Serving sessions at") == 2, "the next process");
        await _proxy!.UntilAllServeAsync();
    }

    public async Task<ProxyCounts?> ReadProxyAsync() => (await _proxy!.ReadStatusAsync()).Counts;

    public async ValueTask DisposeAsync()
    {
        await (_proxy?.DisposeAsync() ?? default);
        await (_systemd?.DisposeAsync() ?? default);
        _folder.Dispose();
    }

    /// <summary>Only the first build takes minutes.</summary>
    public static async Task<string> FindProgramAsync()
    {
        if (Environment.GetEnvironmentVariable("HOLDFAST_GAME_DAY_NATIVE") is { Length: > 0 } given)
        {
            return given;
        }

        await RunAsync(
            "dotnet",
            "publish src/Holdfast --use-current-runtime --disable-build-servers -p:PublishAot=true -p:RunAnalyzers=false "
                + "-o artifacts/game-day/native --artifacts-path artifacts/game-day/build"
        );
        return RepositoryRoot.Combine("artifacts", "game-day", "native", "holdfast");
    }

    private static async Task RunAsync(string program, string arguments)
    {
        using CancellationTokenSource limit = Eventually.CancelAtBuildLimit();
        var result = await ForeignProgram.RunAsync(RepositoryRoot.Path, program, arguments.Split(' '), limit.Token);
        Assert.True(result is { Succeeded: true }, result?.Printed ?? $"{program} is not installed");
    }
}
