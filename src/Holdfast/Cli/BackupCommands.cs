using System.CommandLine;
using System.Text.Json;
using Holdfast.Admin;
using Holdfast.Configuration;
using Holdfast.Engines.Features;
using Holdfast.Move;
using Spectre.Console;

namespace Holdfast.Cli;

/// <summary><c>holdfast backup</c> has the running server copy its store. <c>holdfast restore</c> makes a store from the copy.</summary>
internal static class BackupCommands
{
    public static Command Backup(Terminal terminal)
    {
        Argument<string> folder = new("DIR") { Description = "The folder for the backup, on the server's machine. It must be new or empty." };
        Command backup = new("backup", "Backs up the embedded store, while the server keeps running.") { folder };
        return AdminListener.Attach(terminal, backup, changes: true, async (listener, parsed, cancellation) =>
        {
            var directory = Path.GetFullPath(parsed.GetRequiredValue(folder));
            try
            {
                await WarnOfMoveAsync(terminal, listener, cancellation);
                string? note = null;
                await ProgressDisplay.ShowAsync(terminal, "backup", async report => note = await RequestAsync(listener, directory, report, cancellation));
                terminal.Output.MarkupLineInterpolated($"[green]backed up[/] to {directory}");
                if (note is not null)
                {
                    terminal.Error.WriteLine($"note: {note}");
                }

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
        Option<string> oldData = new("--old-data")
        {
            HelpName = "DIR",
            Description = "The earlier data folder, with its list of logouts. A folder beside the new one is found without this option.",
        };
        Option<bool> undoFlushes = new("--undo-flushes")
        {
            Description = "Brings back the keys of databases that were flushed since the backup, also by 'sessions end-all'.",
        };
        Command restore = new("restore", "Restores a backup into an absent or empty data folder, and applies the logouts since that backup.")
        {
            folder,
            oldData,
            undoFlushes,
        };
        RecoveryOptions choice = new(restore);
        restore.SetAction((parsed, cancellation) =>
        {
            RestoreRequest request = new(
                Path.GetFullPath(parsed.GetRequiredValue(folder)), choice.Read(parsed), parsed.GetValue(oldData), parsed.GetValue(undoFlushes));
            return RestoreAsync(terminal, request, parsed, cancellation);
        });
        return ConfigCommand.AddOptions(restore);
    }

    /// <summary>Asks the server for a backup, and waits until it is complete. Returns the server's note, if it has one.</summary>
    internal static async Task<string?> RequestAsync(AdminListener listener, string directory, Action<CopyProgress> report, CancellationToken cancellation)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, BackupEndpoint.Path)
        {
            Content = JsonContent.Create(new BackupRequest(directory), AdminJson.Default.BackupRequest),
        };
        request.Headers.Accept.ParseAdd(BackupLine.MediaType);
        string? note = null;
        await AdminClient.SendAsync(
            listener, request, async (answer, waiting) => note = await ReadAnswerAsync(answer, report, waiting), Timeout.InfiniteTimeSpan, cancellation);
        return note;
    }

    /// <summary>Returns only if the answer says that the backup is complete.</summary>
    internal static async Task<string?> ReadAnswerAsync(HttpContent answer, Action<CopyProgress> report, CancellationToken cancellation)
    {
        using StreamReader lines = new(await answer.ReadAsStreamAsync(cancellation));
        while (await lines.ReadLineAsync(cancellation) is { } text)
        {
            switch (JsonSerializer.Deserialize(text, BackupLineJson.Default.BackupLine))
            {
                case { Error: { } error }:
                    throw new AdminRequestException($"the backup failed: {error}");
                case { Progress: { } progress }:
                    report(progress);
                    break;
                case { Directory: not null } last:
                    return last.Note;
            }
        }

        throw new AdminRequestException("the server's answer ended before the backup was complete. See the server's log.");
    }

    private static async Task WarnOfMoveAsync(Terminal terminal, AdminListener listener, CancellationToken cancellation)
    {
        var status = await AdminClient.AskAsync(listener, HttpMethod.Get, StatusEndpoints.StatusPath, null, AdminJson.Default.StatusView, cancellation);
        if (status.Move is { IsForwarding: true, Target: { } target })
        {
            terminal.Error.WriteLine($"warning: this backup is outdated, because the sessions have moved to {target}. Back up that store.");
        }
        else if (status.Move is { Phase: not MovePhase.Done, Target: null } move)
        {
            terminal.Error.WriteLine($"warning: this backup lacks the sessions that are still in {move.Source}. Make another one after the move.");
        }
    }

    private static async Task<int> RestoreAsync(Terminal terminal, RestoreRequest request, ParseResult parsed, CancellationToken cancellation)
    {
        if (ConfigCommand.Load(terminal, parsed, needsSecrets: false) is not { Options: var options })
        {
            return ExitCode.BadConfiguration;
        }

        var engine = EngineChoice.For(options, TimeProvider.System);
        if (engine.Capabilities.Restore is not { } restore)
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
            List<string> notes = [];
            await ProgressDisplay.ShowAsync(terminal, "restore", async report => notes = await restore.RestoreAsync(request, report, cancellation));
            terminal.Output.MarkupLineInterpolated($"[green]restored[/] {request.Backup} to {target}");
            notes.ForEach(terminal.Output.WriteLine);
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
