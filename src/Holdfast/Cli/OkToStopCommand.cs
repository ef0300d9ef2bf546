using System.CommandLine;
using Holdfast.Admin;
using Holdfast.Engines.Features;
using Spectre.Console;

namespace Holdfast.Cli;

/// <summary><c>holdfast ok-to-stop</c>: whether a host of Cassandra or PostgreSQL may stop without an outage.</summary>
internal static class OkToStopCommand
{
    public static Command Create(Terminal terminal)
    {
        Argument<string> host = new("HOST") { Description = "The address or the name of the host." };
        var wait = WaitOption.Create("Asks again for up to this time, until the answer is yes.");
        Option<bool> withdraw = new("--withdraw")
        {
            Description = "Takes back an earlier yes, because the host will not restart.",
        };
        Command command = new(
            "ok-to-stop",
            "Says whether a host of Cassandra or PostgreSQL can stop safely. After a yes, other hosts get a no until this host is back."
        )
        {
            host,
            wait,
            withdraw,
        };
        return AdminListener.Attach(terminal, command, changes: true, async (listener, parsed, cancellation) =>
        {
            StopRequest question = new(parsed.GetRequiredValue(host), parsed.GetValue(withdraw));
            var answer = await WaitOption.AskAsync(
                parsed.GetValue(wait),
                () =>
                    AdminClient.PostAsync(
                        listener,
                        CoordinatorEndpoints.StopPath,
                        question,
                        AdminJson.Default.StopRequest,
                        AdminJson.Default.StopAnswer,
                        cancellation
                    ),
                answer => answer.Verdict is StopVerdict.NotNow or StopVerdict.Unknown ? answer.Reason : null,
                terminal.ReportWaiting,
                cancellation
            );
            foreach (var warning in answer.Warnings)
            {
                terminal.Error.MarkupLineInterpolated($"[yellow]warning:[/] {warning}");
            }

            var (verdict, exitCode) = answer.Verdict switch
            {
                StopVerdict.Yes => ("yes", ExitCode.Success),
                StopVerdict.NotNow => ("not now", ExitCode.NotNow),
                StopVerdict.Unknown => ("cannot tell", ExitCode.Failure),
                _ => ("no", ExitCode.Failure),
            };
            terminal.Output.MarkupLineInterpolated($"{verdict}: {answer.Reason}");
            return exitCode;
        });
    }
}
