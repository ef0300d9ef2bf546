using System.CommandLine;
using Holdfast.Admin;
using Spectre.Console;

namespace Holdfast.Cli;

/// <summary><c>holdfast accept-storage</c>: lets the proxies use an instance that has a new storage.</summary>
internal static class AcceptStorageCommand
{
    public static Command Create(Terminal terminal) =>
        AdminListener.Attach(
            terminal,
            new("accept-storage", "Makes all proxies use this instance's storage. Users whose sessions it lacks are logged out."),
            changes: true,
            async (listener, _, cancellation) =>
            {
                await AdminClient.AskAsync(
                    listener,
                    HttpMethod.Post,
                    AcceptStorageEndpoint.Path,
                    null,
                    AdminJson.Default.AcceptedStorage,
                    cancellation
                );
                terminal.Output.WriteLine("All proxies now use this storage. So does a stopped proxy that starts within a day.");
                return ExitCode.Success;
            }
        );
}
