using Holdfast.Configuration;
using Holdfast.Hosting;
using Holdfast.Proxying;
using Spectre.Console;

namespace Holdfast.Cli;

/// <summary><c>holdfast proxy</c>: stands between an application and its instances, until the process is stopped.</summary>
internal static class ProxyCommand
{
    public static CommandRow Row =>
        new(
            "proxy",
            "Runs a proxy that keeps the connections of Redis clients open while an instance restarts or fails.",
            Reach.None,
            [ConfigCommand.FileOption, SettingOption.Redis.Option, SettingOption.To.Option],
            RunAsync
        );

    private static async Task RunAsync(CommandRun run)
    {
        var (terminal, parsed, cancellation) = (run.Terminal, run.Parsed, run.Cancellation);
        StoredSockets.TakeOver();
        var options = run.LoadConfiguration(ConfigurationUse.Serve).Options;
        if (!options.Proxy.IsSet)
        {
            const string Example = "holdfast proxy --redis 6379 --to store1:6379,store2:6379";
            throw CommandFailedException.BadConfiguration(
                $"the proxy needs its instances in --to or proxy.to, as in '{Example}'."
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
            run.ExitCode = await StartupErrors.FailAsync(terminal.Messages, explanation, TimeProvider.System);
            return;
        }

        await using var started = server;
        PrintWelcome(terminal.Error, started, options);
        await started.LeaveAsync(drain: await signals.FirstAsync(cancellation), signals.ForceStop);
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
