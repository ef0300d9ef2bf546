using System.CommandLine;
using Holdfast.Configuration;
using Holdfast.Engines.Features;
using Holdfast.Storage;
using Spectre.Console;

namespace Holdfast.Cli;

/// <summary><c>holdfast repair</c> shows the damage of a stopped store. With <c>--yes</c>, it saves all that can be read.</summary>
internal static class RepairCommand
{
    private const string WritesLost =
        "sessions of that time may be missing or have an older value. "
        + "A large collection may lose the items of its damaged chunks: the server rebuilds it at its first use, and logs that.";

    public static Command Create(Terminal terminal)
    {
        Option<bool> yes = new("--yes")
        {
            Description = "Rescues all readable sessions, and keeps the damaged files. Without it, nothing is changed.",
        };
        Command command = new("repair", "Shows which data of a stopped server is damaged, and when it was written.") { yes };
        RecoveryOptions choice = new(command);
        command.SetAction(
            (parsed, cancellation) =>
                Task.Run(
                    () => Run(terminal, parsed, parsed.GetValue(yes), choice.Read(parsed), cancellation),
                    CancellationToken.None
                )
        );
        return ConfigCommand.AddOptions(command);
    }

    private static int Run(
        Terminal terminal,
        ParseResult parsed,
        bool repairs,
        RecoveryChoice choice,
        CancellationToken cancellation
    )
    {
        if (ConfigCommand.Load(terminal, parsed, needsSecrets: false) is not { Options: var options })
        {
            return ExitCode.BadConfiguration;
        }

        var engine = EngineChoice.For(options, TimeProvider.System);
        if (engine.Capabilities.Repair is not { } repair)
        {
            return terminal.Fail(
                $"the sessions are in {engine.Name}, so there is no data folder to repair. Use the database's own tools.",
                ExitCode.BadConfiguration
            );
        }

        try
        {
            return Run(terminal, repair, repairs, choice, cancellation);
        }
        catch (IOException failure)
        {
            return terminal.Fail(failure.Message, ExitCode.Failure);
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            return terminal.Fail("stopped. Nothing was changed.", ExitCode.Failure);
        }
    }

    private static int Run(Terminal terminal, IRepair repair, bool repairs, RecoveryChoice choice, CancellationToken cancellation)
    {
        RepairFindings? found = null;
        terminal.Output.WriteLine($"reading all files of {repair.Target}");
        var result = repair.Run(choice, Show, cancellation);
        if (found is null)
        {
            terminal.Output.MarkupLine("[green]no damage.[/] Nothing was changed.");
            return ExitCode.Success;
        }

        if (result is null)
        {
            return terminal.Fail(
                found.Doubt is not null && choice == RecoveryChoice.None
                    ? $"nothing was changed, because a repair could undo logouts: {found.Doubt}. Add --yes, and choose: {RecoveryText.Choices}"
                    : "nothing was changed. Add --yes to save all that can be read. The damaged files are kept.",
                ExitCode.Failure
            );
        }

        terminal.Output.WriteLine(
            choice == RecoveryChoice.EndSessions ? RecoveryText.DescribeEnded(result.Removed)
            : found.Doubt is { } doubt ? RecoveryText.DescribeKept(doubt)
            : $"No logout is undone. Keys that the list of logouts has removed again: {result.Removed:N0}."
        );
        terminal.Output.MarkupLineInterpolated(
            $"[green]repaired.[/] Start the server. The old files are in {result.OldFiles}: delete that folder when you no longer need it."
        );
        return ExitCode.Success;

        bool Show(RepairFindings findings)
        {
            found = findings;
            foreach (var text in findings.Damage)
            {
                terminal.Output.MarkupLineInterpolated($"[red]damaged:[/] {text}");
            }

            if (findings.LosesWrites)
            {
                terminal.Output.MarkupLineInterpolated($"[yellow]warning:[/] {WritesLost}");
            }

            return repairs && (findings.Doubt is null || choice != RecoveryChoice.None);
        }
    }
}
