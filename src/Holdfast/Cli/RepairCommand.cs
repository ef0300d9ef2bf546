using System.CommandLine;
using Holdfast.Engines;
using Holdfast.Engines.Features;
using Spectre.Console;

namespace Holdfast.Cli;

/// <summary><c>holdfast repair</c> shows the damage of a stopped store. With <c>--yes</c>, it saves all that can be read.</summary>
internal static class RepairCommand
{
    private const string LogoutsUndone =
        "logouts of that time may be undone by the repair, and sessions of that time may be missing or have an older value. "
        + "A large collection may lose the items of its damaged chunks: the server rebuilds it at its first use, and logs that. "
        + "To log everybody out afterwards, start the server where no client reaches it, and run 'holdfast sessions end-all'.";

    public static Command Create(Terminal terminal)
    {
        Option<bool> yes = new("--yes")
        {
            Description = "Rescues all readable sessions, and keeps the damaged files. Without it, nothing is changed.",
        };
        Command command = new("repair", "Shows which data of a stopped server is damaged, and when it was written.") { yes };
        command.SetAction(
            (parsed, cancellation) =>
                Task.Run(() => Run(terminal, parsed, parsed.GetValue(yes), cancellation), CancellationToken.None)
        );
        return ConfigCommand.AddOptions(command);
    }

    private static int Run(Terminal terminal, ParseResult parsed, bool repairs, CancellationToken cancellation)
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
            return Run(terminal, repair, repairs, cancellation);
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

    private static int Run(Terminal terminal, IRepair repair, bool repairs, CancellationToken cancellation)
    {
        var isDamaged = false;
        terminal.Output.WriteLine($"reading all files of {repair.Target}");
        if (repair.Run(Show, cancellation) is { } kept)
        {
            terminal.Output.MarkupLineInterpolated(
                $"[green]repaired.[/] Start the server. The old files are in {kept}: delete that folder when you no longer need it."
            );
        }
        else if (isDamaged)
        {
            return terminal.Fail(
                "nothing was changed. Add --yes to save all that can be read. The damaged files are kept.",
                ExitCode.Failure
            );
        }
        else
        {
            terminal.Output.MarkupLine("[green]no damage.[/] Nothing was changed.");
        }

        return ExitCode.Success;

        bool Show(IReadOnlyList<(string Text, bool LosesWrites)> findings)
        {
            isDamaged = true;
            foreach (var (text, _) in findings)
            {
                terminal.Output.MarkupLineInterpolated($"[red]damaged:[/] {text}");
            }

            if (findings.Any(finding => finding.LosesWrites))
            {
                terminal.Output.MarkupLineInterpolated($"[yellow]warning:[/] {LogoutsUndone}");
            }

            return repairs;
        }
    }
}
