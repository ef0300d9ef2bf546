using System.CommandLine;
using Holdfast.Admin;
using Holdfast.Engines;
using Holdfast.Engines.Features;
using Spectre.Console;

namespace Holdfast.Commands;

/// <summary><c>holdfast backup</c> has the running server copy its store. <c>holdfast restore</c> makes a store from the copy.</summary>
internal static class BackupCommands
{
    public static Command Backup(Terminal terminal)
    {
        Argument<string> folder = new("DIR") { Description = "Where the backup shall lie, on the server's machine: an absent or empty folder." };
        Command backup = new("backup", "Copies the store of the running server, while it goes on serving.") { folder };
        return AdminListener.Attach(terminal, backup, changes: true, async (listener, parsed, cancellation) =>
        {
            var directory = Path.GetFullPath(parsed.GetRequiredValue(folder));
            var type = AdminJson.Default.BackupRequest;
            try
            {
                await AdminClient.PostAsync(listener, BackupEndpoint.Path, new(directory), type, type, cancellation, Timeout.InfiniteTimeSpan);
                terminal.Output.MarkupLineInterpolated($"[green]backed up[/] to {directory}");
                return ExitCode.Success;
            }
            catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
            {
                return terminal.Fail("cancelled; the server removes what it has copied.", ExitCode.Failure);
            }
        });
    }

    public static Command Restore(Terminal terminal)
    {
        Argument<string> folder = new("DIR") { Description = "The backup." };
        Command restore = new("restore", "Makes a store from a backup, in the data folder, which must be absent or empty.") { folder };
        restore.SetAction((parsed, cancellation) => RestoreAsync(
            terminal, Path.GetFullPath(parsed.GetRequiredValue(folder)), parsed, cancellation));
        return ConfigCommand.AddOptions(restore);
    }

    private static async Task<int> RestoreAsync(Terminal terminal, string directory, ParseResult parsed, CancellationToken cancellation)
    {
        if (ConfigCommand.Load(terminal, parsed, needsSecrets: false) is not { Options: var options })
        {
            return ExitCode.BadConfiguration;
        }

        var engine = EngineChoice.For(options, TimeProvider.System);
        if (engine.GetFeature<IRestore>() is not { } restore)
        {
            return terminal.Fail(
                $"{ConfigCommand.FileOf(parsed) ?? "this configuration"} keeps sessions in {engine.Name}, so there is no folder to restore into: "
                + $"a backup is of the embedded store. {engine.BackupAdvice} "
                + "Name another file with --config, or set storage.engine to embedded.",
                ExitCode.BadConfiguration);
        }

        var target = restore.Target;
        try
        {
            await restore.RestoreAsync(directory, cancellation);
            terminal.Output.MarkupLineInterpolated($"[green]restored[/] {directory} to {target}");
            return ExitCode.Success;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return terminal.Fail(failure.Message, ExitCode.Failure);
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            return terminal.Fail($"stopped. {target} is not a store; empty it before the next try.", ExitCode.Failure);
        }
    }
}
