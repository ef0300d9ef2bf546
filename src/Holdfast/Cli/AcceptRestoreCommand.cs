using System.CommandLine;
using Holdfast.Admin;
using Spectre.Console;

namespace Holdfast.Cli;

/// <summary><c>holdfast sessions accept-restore</c>: chooses a restored storage's sessions over the logouts that it lacks.</summary>
internal static class AcceptRestoreCommand
{
    public static Command Create(Terminal terminal)
    {
        Command command = new(
            "accept-restore",
            "Lets all instances serve a restored PostgreSQL. Sessions that were logged out since its backup are then back."
        );
        return AdminListener.Attach(terminal, command, changes: true, async (listener, _, cancellation) =>
        {
            var type = AdminJson.Default.AcceptRestoreAnswer;
            var answer = await AdminClient.AskAsync(
                listener,
                HttpMethod.Post,
                AcceptRestoreEndpoint.Path,
                null,
                type,
                cancellation
            );
            terminal.Output.WriteLine(
                answer.WasWaiting
                    ? "accepted: all instances serve the restored sessions"
                    : "nothing to accept: this instance refuses no restored storage"
            );
            return ExitCode.Success;
        });
    }
}
