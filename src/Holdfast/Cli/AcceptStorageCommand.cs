using System.CommandLine;
using Holdfast.Admin;
using Spectre.Console;

namespace Holdfast.Cli;

/// <summary><c>holdfast accept-storage</c>: lets instances and proxies serve a storage that is new, or that was restored.</summary>
internal static class AcceptStorageCommand
{
    private const string Description =
        "Accepts this instance's new or restored storage for all instances and proxies. Users whose sessions it lacks are logged out, "
        + "and logouts that it lacks are undone.";

    public static Command Create(Terminal terminal) =>
        AdminListener.Attach(terminal, new("accept-storage", Description), changes: true, async (listener, _, cancellation) =>
        {
            var accepted = await AdminClient.AskAsync(
                listener,
                HttpMethod.Post,
                AcceptStorageEndpoint.Path,
                null,
                AdminJson.Default.AcceptedStorage,
                cancellation
            );
            if (accepted.WasRestored)
            {
                terminal.Output.WriteLine(
                    "All instances now serve the restored sessions, including those that were logged out since the backup."
                );
            }

            terminal.Output.WriteLine("All proxies now use this storage. So does a stopped proxy that starts within a day.");
            return ExitCode.Success;
        });
}
