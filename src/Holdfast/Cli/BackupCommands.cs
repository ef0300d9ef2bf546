using System.CommandLine;
using System.Text.Json;
using Holdfast.Admin;
using Holdfast.Configuration;
using Holdfast.Engines.Features;
using Holdfast.Move;
using Holdfast.Storage;
using static Holdfast.Cli.Symbols;

namespace Holdfast.Cli;

/// <summary>The commands that back up the embedded store, restore it, and repair it.</summary>
internal static class BackupCommands
{
    private const string WritesLost =
        "sessions of that time may be missing or have an older value. "
        + "A large collection may lose the items of its damaged chunks: the server rebuilds it at its first use, and logs that.";

    private static readonly Argument<string> s_target = Required(
        "DIR",
        "The folder for the backup, on the server's machine. It must be new or empty."
    );
    private static readonly Argument<string> s_backup = Required("DIR", "The backup.");
    private static readonly Option<string?> s_oldData = Valued(
        "--old-data",
        "DIR",
        "The earlier data folder, with its list of logouts. A folder beside the new one is found without this option."
    );
    private static readonly Option<bool> s_undoFlushes = Flag(
        "--undo-flushes",
        "Brings back the keys of databases that were flushed since the backup, also by 'sessions end-all'."
    );
    private static readonly Option<bool> s_repairs = Flag(
        "--yes",
        "Rescues all readable sessions, and keeps the damaged files. Without it, nothing is changed."
    );
    private static readonly Option<bool> s_keep = Flag(
        "--keep-sessions",
        "Goes on even if some logouts are unknown. Those logouts are undone."
    );
    private static readonly Option<bool> s_end = Flag(
        "--end-sessions",
        "Removes all sessions and all other keys with a TTL, so that no logout is undone."
    );

    public static CommandRow[] Rows =>
        [
            new("backup", "Backs up the embedded store, while the server keeps running.", Reach.Socket, [s_target], BackUpAsync),
            new(
                "restore",
                "Restores a backup into an absent or empty data folder, and applies the logouts since that backup.",
                Reach.None,
                [s_backup, s_oldData, s_undoFlushes, s_keep, s_end, .. ConfigCommand.StorageOptions],
                RestoreAsync
            ),
            new(
                "repair",
                "Shows which data of a stopped server is damaged, and when it was written.",
                Reach.None,
                [s_repairs, s_keep, s_end, .. ConfigCommand.StorageOptions],
                RepairAsync
            ),
        ];

    /// <summary>Asks the server for a backup, and waits until it is complete. Returns the server's note, if it has one.</summary>
    internal static Task<string?> RequestAsync(
        AdminListener listener,
        string directory,
        Action<CopyProgress> report,
        CancellationToken cancellation
    ) =>
        AdminClient.SendAsync(
            listener,
            AdminApi.Backup,
            AdminClient.BodyOf(new BackupRequest(directory)),
            (answer, waiting) => ReadAnswerAsync(answer, report, waiting),
            cancellation,
            accept: BackupLine.MediaType
        );

    /// <summary>Returns only if the answer says that the backup is complete.</summary>
    internal static async Task<string?> ReadAnswerAsync(
        HttpContent answer,
        Action<CopyProgress> report,
        CancellationToken cancellation
    )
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

    private static async Task BackUpAsync(CommandRun run)
    {
        run.IfInterrupted("cancelled; the server removes what it has copied.");
        run.IfRefused(refusal => refusal.IsUnsupported, ExitCode.BadConfiguration);
        var move = (await run.AskAsync(AdminApi.Status)).Move;
        if (move is { IsForwarding: true, Target: { } target })
        {
            run.Warn($"this backup is outdated, because the sessions have moved to {target}. Back up that store.");
        }
        else if (move is { Phase: not MovePhase.Done, Target: null })
        {
            run.Warn($"this backup lacks the sessions that are still in {move.Source}. Make another one after the move.");
        }

        var directory = Path.GetFullPath(run.Get(s_target));
        var note = await ProgressDisplay.ShowAsync(run.Terminal, "backup", report =>
            RequestAsync(run.Server, directory, report, run.Cancellation)
        );
        run.PrintDone("backed up", $"to {directory}");
        if (note is not null)
        {
            run.Remark($"note: {note}");
        }
    }

    private static async Task RestoreAsync(CommandRun run)
    {
        RestoreRequest request = new(
            Path.GetFullPath(run.Get(s_backup)),
            ReadChoice(run),
            run.Get(s_oldData),
            run.Get(s_undoFlushes)
        );
        var engine = EngineChoice.For(run.LoadConfiguration(needsSecrets: false).Options, TimeProvider.System);
        if (engine.Capabilities.Restore is not { } restore)
        {
            throw CommandFailedException.BadConfiguration(
                $"{ConfigCommand.FileOf(run.Parsed) ?? "this configuration"} keeps sessions in {engine.Name}, so there is no folder to restore into: "
                    + $"a backup is of the embedded store. {engine.BackupAdvice} "
                    + "Name another file with --config, or set storage.engine to embedded."
            );
        }

        run.IfInterrupted($"stopped. {restore.Target} is not a store; empty it before the next try.");
        try
        {
            var notes = await ProgressDisplay.ShowAsync(run.Terminal, "restore", report =>
                restore.RestoreAsync(request, report, run.Cancellation)
            );
            run.PrintDone("restored", $"{request.Backup} to {restore.Target}");
            notes.ForEach(run.Print);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new CommandFailedException(failure.Message);
        }
    }

    private static async Task RepairAsync(CommandRun run)
    {
        var choice = ReadChoice(run);
        var engine = EngineChoice.For(run.LoadConfiguration(needsSecrets: false).Options, TimeProvider.System);
        if (engine.Capabilities.Repair is not { } repair)
        {
            throw CommandFailedException.BadConfiguration(
                $"the sessions are in {engine.Name}, so there is no data folder to repair. Use the database's own tools."
            );
        }

        run.IfInterrupted("stopped. Nothing was changed.");
        try
        {
            await Task.Run(() => Repair(run, repair, choice), CancellationToken.None);
        }
        catch (IOException failure)
        {
            throw new CommandFailedException(failure.Message);
        }
    }

    private static void Repair(CommandRun run, IRepair repair, RecoveryChoice choice)
    {
        RepairFindings? found = null;
        run.Print($"reading all files of {repair.Target}");
        var result = repair.Run(choice, Decide, run.Cancellation);
        if (found is null)
        {
            run.PrintDone("no damage.", "Nothing was changed.");
            return;
        }

        if (result is null)
        {
            throw new CommandFailedException(
                found.Doubt is not null && choice == RecoveryChoice.None
                    ? $"nothing was changed, because a repair could undo logouts: {found.Doubt}. Add --yes, and choose: {RecoveryText.Choices}"
                    : "nothing was changed. Add --yes to save all that can be read. The damaged files are kept."
            );
        }

        run.Print(
            choice == RecoveryChoice.EndSessions ? RecoveryText.DescribeEnded(result.Removed)
            : found.Doubt is { } doubt ? RecoveryText.DescribeKept(doubt)
            : $"No logout is undone. Keys that the list of logouts has removed again: {result.Removed:N0}."
        );
        run.PrintDone(
            "repaired.",
            $"Start the server. The old files are in {result.OldFiles}: delete that folder when you no longer need it."
        );

        bool Decide(RepairFindings findings)
        {
            found = findings;
            var damage = findings.Damage.Aggregate(new Report(), (report, text) =>
                report.Field("damaged: ", text, Tone.Error, width: 0)
            );
            ReportWriter.Write(
                run.Terminal.Output,
                damage.Field("warning: ", findings.LosesWrites ? WritesLost : null, Tone.Warning, width: 0)
            );
            return run.Get(s_repairs) && (findings.Doubt is null || choice != RecoveryChoice.None);
        }
    }

    /// <summary>The operator's choice for a restore or a repair that cannot know all logouts.</summary>
    private static RecoveryChoice ReadChoice(CommandRun run) =>
        (run.Get(s_keep), run.Get(s_end)) switch
        {
            (true, true) => throw new CommandFailedException("Give only one of --keep-sessions and --end-sessions."),
            (true, false) => RecoveryChoice.KeepSessions,
            (false, true) => RecoveryChoice.EndSessions,
            (false, false) => RecoveryChoice.None,
        };
}
