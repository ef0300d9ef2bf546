using System.CommandLine;
using Holdfast.Configuration;
using Holdfast.Hosting;
using Holdfast.Proxying;
using Spectre.Console;

namespace Holdfast.Cli;

/// <summary><c>holdfast proxy</c>: stands between an application and its instances, until the process is stopped.</summary>
internal static class ProxyCommand
{
    public static Command Create(Terminal terminal)
    {
        Command proxy = new(
            "proxy",
            "Runs a proxy that keeps the connections of Redis clients open while an instance restarts or fails."
        );
        proxy.SetAction((parsed, cancellation) => RunAsync(terminal, parsed, cancellation));
        return ConfigCommand.AddOptions(proxy, [SettingOption.Redis, SettingOption.To]);
    }

    private static async Task<int> RunAsync(Terminal terminal, ParseResult parsed, CancellationToken cancellation)
    {
        StoredSockets.TakeOver();
        if (ConfigCommand.Load(terminal, parsed, use: ConfigurationUse.Serve) is not { Options: var options })
        {
            return ExitCode.BadConfiguration;
        }

        if (!options.Proxy.IsSet)
        {
            const string Example = "holdfast proxy --redis 6379 --to store1:6379,store2:6379";
            return terminal.Fail(
                $"the proxy needs its instances in --to or proxy.to, as in '{Example}'.",
                ExitCode.BadConfiguration
            );
        }

        SocketThreading.ChooseForProxy();
        options.Service.IsLogText = ConfigCommand.FileOf(parsed) is null && terminal.IsOutputWatched;
        using ProcessSignals signals = new();
        ProxyServer? server = null;
        try
        {
            server = new ProxyServer(options, TimeProvider.System)
            {
                Configuration = new(ConfigCommand.FileOf(parsed), options, () => ConfigCommand.Read(parsed)),
            };
            signals.Reload = server.Reload;
            await server.StartAsync(cancellation);
        }
        catch (Exception failure) when (StartupErrors.Explain(failure, options) is { } explanation)
        {
            await (server?.DisposeAsync() ?? default);
            return await StartupErrors.FailAsync(terminal.Messages, explanation, TimeProvider.System);
        }

        await using var started = server;
        PrintWelcome(terminal.Error, started, options);
        await started.LeaveAsync(drain: await signals.FirstAsync(cancellation), signals.ForceStop);
        return ExitCode.Success;
    }

    private static void PrintWelcome(IAnsiConsole console, ProxyServer server, HoldfastOptions options)
    {
        var addresses = string.Join(" and ", server.Addresses.Select(address => address.OriginalString));
        console.MarkupLineInterpolated(
            $"[green]Holdfast {ReleaseInfo.Version}[/] is a proxy for Redis clients on [bold]{addresses}[/]"
        );
        console.MarkupLineInterpolated($"  instances      {string.Join(", ", options.Proxy.To)}");
        if (server.SentinelAddress is { } sentinel)
        {
            console.MarkupLineInterpolated($"  Sentinel       {sentinel} ({options.Redis.SentinelName})");
        }

        if (server.AdminAddress is { } admin)
        {
            console.MarkupLineInterpolated(
                $"  for operators  {admin.GetLeftPart(UriPartial.Authority)} (/healthz /readyz /metrics)"
            );
        }

        console.WriteLine();
        console.WriteLine("'holdfast status --proxy' shows the state of the instances. Ctrl+C stops the proxy.");
    }
}
