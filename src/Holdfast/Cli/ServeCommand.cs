using System.CommandLine;
using System.Net;
using Holdfast.Configuration;
using Holdfast.Engines;
using Holdfast.Hosting;
using Holdfast.Storage.Systems;
using Spectre.Console;

namespace Holdfast.Cli;

/// <summary><c>holdfast serve</c>: runs the service until the process is stopped.</summary>
internal static class ServeCommand
{
    private const string Password = "PASSWORD";

    /// <param name="replacesKask">True for <see cref="KaskCommandLine"/>.</param>
    public static CommandRow Row(bool replacesKask) => new(
        "serve", "Serves sessions until it is told to stop (SIGTERM or Ctrl+C). With --port 0, it takes any free port.", Reach.None,
        [.. ConfigCommand.ServeOptions], async run => run.ExitCode = await RunAsync(run.Terminal, run.Parsed, replacesKask, run.Cancellation));

    private static async Task<int> RunAsync(Terminal terminal, ParseResult parsed, bool replacesKask, CancellationToken cancellation)
    {
        StoredSockets.TakeOver();
        var file = ConfigCommand.FileOf(parsed);
        ConfigCommand.WarnOfUnreadFile(terminal, parsed);
        var configuration = ConfigCommand.Read(parsed);
        var (options, clock) = (configuration.Options, TimeProvider.System);
        if (replacesKask)
        {
            KaskCommandLine.Apply(configuration);
        }

        var messages = replacesKask ? JsonMessages.TakeOver(terminal, options.Service.ServiceName, clock) : terminal.Messages;
        if (!ConfigCommand.CheckAccessFile(messages, ConfigCommand.Demand(messages, configuration, ConfigurationUse.Serve)))
        {
            return ExitCode.BadConfiguration;
        }

        if (FindWrongCommand(configuration) is { } advice)
        {
            messages.Fail(advice);
            return ExitCode.BadConfiguration;
        }

        options.SecretFile ??= DefaultSecret.Provide(options, ConfigCommand.IsContainer(parsed), messages);
        var engine = EngineChoice.For(options, clock);
        if (ListingOption.LacksSecret(parsed, options, engine))
        {
            if ((ListingOption.FindObstacle(parsed, options.ListingKeyFile, engine) ?? ListingOption.CreateSecret(options.ListingKeyFile!)) is { } error)
            {
                messages.Fail(error);
                return ExitCode.BadConfiguration;
            }

            messages.Inform([$"Created a new secret for listing in {options.ListingKeyFile}"]);
        }

        SocketThreading.Choose(options.Redis.HasListener);

        // Signals are handled from here on. A SIGTERM while the store is being opened must end the service cleanly.
        using var signals = new ProcessSignals();
        HoldfastServer? server = null;
        try
        {
            // Without a configuration file, this is a developer's machine. It has a browser, and no proxy that forwards the Host header of
            // clients.
            options.Service.OnlyLoopbackHosts =
                file is null && ListenAddress.ResolveAll(options.Service.ListenAddress).TrueForAll(IPAddress.IsLoopback);

            options.Service.IsLogText = file is null && terminal.IsOutputWatched;

            // The constructor resolves names and reads certificates. StartAsync binds the ports and opens the store.
            server = new HoldfastServer(options, engine, clock, readConfiguration: () => ConfigCommand.Read(parsed));
            signals.Reload = server.Reload;
            await server.StartAsync(cancellation);
        }
        catch (Exception failure) when (StartupErrors.Explain(failure, options) is { } explanation)
        {
            if (server is not null)
            {
                await server.DisposeAsync();
            }

            return await StartupErrors.FailAsync(messages, explanation, clock);
        }

        await using var started = server;
        if (!replacesKask)
        {
            PrintWelcome(terminal.Error, started, options, engine, parsed, await started.FindStorageProblemAsync(cancellation));
        }

        await started.RunAsync(signals, cancellation);
        return ExitCode.Success;
    }

    /// <summary>Returns advice if a valid configuration was written for another command line.</summary>
    private static string? FindWrongCommand(LoadedConfiguration configuration) =>
        configuration.Options.Proxy.IsSet
            ? $"{configuration.SourceOf("proxy.to").Place}: proxy.to: this configures a proxy: run 'holdfast proxy', or remove it."
            : KaskCommandLine.FindObstacle(configuration);

    /// <summary>Prints the addresses, the storage and some example requests after the start.</summary>
    private static void PrintWelcome(
        IAnsiConsole console, HoldfastServer server, HoldfastOptions options, IEngine engine, ParseResult parsed,
        string? storageProblem)
    {
        var configuration = ConfigCommand.FileOf(parsed) ?? "built-in ('holdfast config show' prints it)";
        var sessions = options.ServesHttpSessions ? $"{Trimmed(server.Address)}{options.Service.BaseUri}" : server.RedisAddresses[0].OriginalString;

        console.MarkupLineInterpolated($"[green]Holdfast {ReleaseInfo.Version}[/] serves sessions on [bold]{sessions}[/]");
        console.MarkupLineInterpolated($"  data           {engine.Describe()}");
        console.MarkupLineInterpolated($"  configuration  {configuration}");
        if (server.AdminAddress is { } admin)
        {
            console.MarkupLineInterpolated($"  for operators  {Trimmed(admin)} (/healthz /readyz /metrics)");
        }

        foreach (var http in server.HttpAddresses.Skip(options.ServesHttpSessions ? 1 : 0))
        {
            var offered = options.ServesHttpSessions ? options.Service.BaseUri : " (no sessions: add --http on for them)";
            console.MarkupLineInterpolated($"  HTTP clients   {Trimmed(http)}{offered}");
        }

        foreach (var redis in server.RedisAddresses)
        {
            console.MarkupLineInterpolated($"  Redis clients  {redis.OriginalString}");
        }

        if (server.SentinelAddress is { } sentinel)
        {
            console.MarkupLineInterpolated($"  Sentinel       {sentinel} ({options.Redis.SentinelName})");
        }

        foreach (var named in options.SessionKeys.Frameworks)
        {
            console.MarkupLineInterpolated($"  framework      {named.DescribeLogouts()}");
        }

        if (ListingOption.Describe(parsed, options, engine) is { } listing)
        {
            console.MarkupLineInterpolated($"  listing        {listing}");
        }

        if (server.MoveSummary is { } move)
        {
            console.MarkupLineInterpolated($"  move           {move}");
        }

        console.WriteLine();
        console.WriteLine(options.ServesHttpSessions && TokenPlaceholder(options) == Password
            ? $"Try it from another terminal, with your Redis password as {Password}:"
            : "Try it from another terminal:");
        foreach (var example in options.ServesHttpSessions ? HttpExamples(server.Address, options) : RedisExamples(server.RedisAddresses[0], options))
        {
            console.MarkupLineInterpolated($"  [blue]{example}[/]");
        }

        console.WriteLine();
        if (storageProblem is not null)
        {
            console.MarkupLineInterpolated($"[yellow]Holdfast is not ready: {storageProblem}.[/]");
        }

        console.WriteLine("Ctrl+C stops it.");
    }

    private static string[] HttpExamples(Uri address, HoldfastOptions options)
    {
        var (url, quote) = ($"{Trimmed(address)}{options.Service.BaseUri}greeting", Platform.Current.Hints.Quote);
        var curl = $"{Platform.Current.Hints.Curl} {(address.Scheme == "https" ? "-k " : "")}"
            + (TokenPlaceholder(options) is { } token ? $"-H {quote}Authorization: Bearer {token}{quote} " : "");
        return [$"{curl}-i -X POST --data-binary {quote}hello{quote} {url}", $"{curl}-i {url}", $"{curl}-i -X DELETE {url}"];
    }

    private static string[] RedisExamples(Uri address, HoldfastOptions options)
    {
        var cli = (address.Scheme == "unix" ? $"redis-cli -s {address.LocalPath}" : $"redis-cli -u {address.OriginalString}")
            + (TokenPlaceholder(options) is null ? "" : " --askpass");
        return [$"{cli} SET greeting hello", $"{cli} GET greeting", $"{cli} DEL greeting"];
    }

    /// <summary>What stands for the credential in an example. Null if clients need none.</summary>
    private static string? TokenPlaceholder(HoldfastOptions options) =>
        options.AccessFile is not null ? "TOKEN" : options.Redis.Password is not null || options.Users is { Anonymous: null } ? Password : null;

    private static string Trimmed(Uri address) => address.GetLeftPart(UriPartial.Authority);
}
