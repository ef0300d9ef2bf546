using System.CommandLine;
using Holdfast.Admin;
using Spectre.Console;

namespace Holdfast.Cli;

/// <summary><c>holdfast sessions drop-locked</c>: gives up the values of a lost secret, so that commands on their keys work again.</summary>
internal static class DropLockedCommand
{
    public static Command Create(Terminal terminal)
    {
        Option<bool> yes = new("--yes") { Description = "Does not ask for confirmation. Scripts need this." };
        Command command = new("drop-locked", "Deletes the keys that need a lost secret. Recognized sessions stay.") { yes };
        return AdminListener.Attach(terminal, command, changes: true, (listener, parsed, cancellation) =>
            RunAsync(terminal, listener, parsed.GetValue(yes), cancellation)
        );
    }

    private static async Task<int> RunAsync(
        Terminal terminal,
        AdminListener listener,
        bool isConfirmed,
        CancellationToken cancellation
    )
    {
        if (!isConfirmed)
        {
            var effect = $"This deletes {await SendAsync(preview: true)}, such as key rings and users' lists of sessions.";
            if (!terminal.CanAsk || !await terminal.ConfirmAsync(effect, cancellation))
            {
                return terminal.Fail(
                    terminal.CanAsk ? "no key was deleted." : $"no key was deleted: add --yes. {effect}",
                    ExitCode.Failure
                );
            }
        }

        terminal.Output.WriteLine($"deleted {await SendAsync(preview: false)}");
        return ExitCode.Success;

        async Task<string> SendAsync(bool preview)
        {
            var answer = await AdminClient.PostAsync(
                listener,
                DropLockedEndpoint.Path,
                new DropLockedRequest(preview),
                AdminJson.Default.DropLockedRequest,
                AdminJson.Default.DropLockedAnswer,
                cancellation,
                Timeout.InfiniteTimeSpan
            );
            return ListingFindings.Keys(answer.Keys);
        }
    }
}
