using System.CommandLine;
using System.Net;
using Holdfast.Admin;
using Holdfast.Configuration;
using Holdfast.Engines;
using Holdfast.Hosting;
using Holdfast.Http;
using Spectre.Console;

namespace Holdfast.Commands;

/// <summary><c>holdfast serve</c>: runs the service until the process is stopped.</summary>
internal static class ServeCommand
{
    public static Command Create(Terminal terminal)
    {
        var file = ConfigCommand.FileOption();
        (Option<string?> Option, string Path)[] settings =
        [
            (new("--port", "-p") { Description = "The port for sessions; 0 takes any free port.", HelpName = "PORT" }, "listen_port"),
            (new("--listen", "-l") { Description = "The address for sessions; 0.0.0.0 for all addresses.", HelpName = "ADDRESS" }, "listen_address"),
            (new("--data", "-d") { Description = "The folder for the embedded store.", HelpName = "FOLDER" }, "storage.embedded.path"),
            (ConfigCommand.PostgresOption(), "postgres.url"),
            (new("--redis", "-r") { Description = "Serves Redis clients on this port, too.", HelpName = "[ADDRESS:]PORT" },
                "redis.listen_port"),
        ];
        Command serve = new("serve", "Serves sessions until it is told to stop (SIGTERM or Ctrl+C).") { file };
        foreach (var (option, _) in settings)
        {
            serve.Add(option);
        }

        serve.SetAction((parsed, cancellation) =>
        {
            (string, string, string)[] arguments =
                [.. settings.Where(one => parsed.GetValue(one.Option) is not null).Select(one => (one.Option.Name, one.Path, parsed.GetValue(one.Option)!))];
            return RunAsync(terminal, parsed.GetValue(file), [.. arguments.SelectMany(SplitAddress)], cancellation);
        });
        return serve;
    }

    /// <summary><c>--redis ADDRESS:PORT</c> gives two settings.</summary>
    internal static (string Option, string Path, string Text)[] SplitAddress((string Option, string Path, string Text) argument)
    {
        var (option, path, text) = argument;
        var colon = text.LastIndexOf(':');

        // Without brackets, the end of an IPv6 address could be taken for the port.
        var hasAddress = path == "redis.listen_port" && colon > 0
            && (text[colon - 1] == ']' || text.IndexOf(':', StringComparison.Ordinal) == colon);
        return hasAddress
            ? [(option, "redis.listen_address", text[..colon].Trim('[', ']')), (option, path, text[(colon + 1)..])]
            : [argument];
    }

    private static async Task<int> RunAsync(
        Terminal terminal, string? file, IReadOnlyList<(string Option, string Path, string Text)> arguments, CancellationToken cancellation)
    {
        if (ConfigCommand.LoadToServe(terminal, file, arguments) is not { } configuration)
        {
            return ExitCode.BadConfiguration;
        }

        var options = configuration.Options;
        var clock = TimeProvider.System;
        var engine = EngineChoice.For(options, clock);
        SocketThreading.Choose(engine);

        // Signals are handled from here on. A SIGTERM while the store is being opened must end the service cleanly.
        using var signals = new ProcessSignals();
        HoldfastServer? server = null;
        try
        {
            // Without a configuration file, this is a developer's machine. It has a browser, and no proxy that forwards the Host header of
            // clients.
            options.Service.OnlyLoopbackHosts =
                file is null && IPAddress.IsLoopback(ListenAddress.Resolve(options.Service.ListenAddress, options.Service.ListenPort).Address);

            options.Service.IsLogText = file is null && terminal.IsOutputWatched;

            // The constructor resolves names and reads certificates. StartAsync binds the ports and opens the store.
            AdminEndpoint[] actions = [BackupEndpoint.Create(engine), .. CoordinatorEndpoints.Create(engine)];
            server = new HoldfastServer(options, engine, clock, actions);
            signals.Reload = server.Reload;
            await server.StartAsync(cancellation);
        }
        catch (Exception failure) when (StartupErrors.Explain(failure, options) is { } explanation)
        {
            if (server is not null)
            {
                await server.DisposeAsync();
            }

            return terminal.Fail(explanation, ExitCode.Failure);
        }

        await using var started = server;
        PrintWelcome(terminal.Error, started, options, engine, file, await started.FindStorageProblemAsync(cancellation));
        await started.RunAsync(signals, cancellation);
        return ExitCode.Success;
    }

    /// <summary>Prints the addresses, the storage and some example requests after the start.</summary>
    private static void PrintWelcome(
        IAnsiConsole console, HoldfastServer server, HoldfastOptions options, IEngine engine, string? file,
        string? storageProblem)
    {
        var configuration = file ?? "built-in ('holdfast config show' prints it)";
        var example = $"{Trimmed(server.Address)}{options.Service.BaseUri}greeting";
        var flags = (server.Address.Scheme == "https" ? "-k " : "") + (options.AccessFile is null ? "" : "-H 'Authorization: Bearer TOKEN' ");

        console.MarkupLineInterpolated($"[green]Holdfast {BuildInfo.Version.Split('+')[0]}[/] serves sessions on [bold]{Trimmed(server.Address)}{options.Service.BaseUri}[/]");
        console.MarkupLineInterpolated($"  data           {engine.Describe()}");
        console.MarkupLineInterpolated($"  configuration  {configuration}");
        if (server.AdminAddress is { } admin)
        {
            console.MarkupLineInterpolated($"  for operators  {Trimmed(admin)} (/healthz /readyz /metrics)");
        }

        if (storageProblem is not null)
        {
            console.MarkupLineInterpolated($"  [yellow]waiting for    the storage: {storageProblem}. Until it answers, requests get 503.[/]");
        }

        if (server.RedisAddress is { } redis)
        {
            console.MarkupLineInterpolated($"  Redis clients  {Trimmed(redis)}");
        }

        console.WriteLine();
        console.WriteLine("Try it from another terminal:");
        console.MarkupLineInterpolated($"  [blue]curl {flags}-i -X POST --data-binary 'hello' {example}[/]");
        console.MarkupLineInterpolated($"  [blue]curl {flags}-i {example}[/]");
        console.MarkupLineInterpolated($"  [blue]curl {flags}-i -X DELETE {example}[/]");
        console.WriteLine();
        console.WriteLine("Ctrl+C stops it.");
    }

    private static string Trimmed(Uri address) => address.GetLeftPart(UriPartial.Authority);
}
