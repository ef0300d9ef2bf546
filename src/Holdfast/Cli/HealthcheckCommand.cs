using System.CommandLine;
using Spectre.Console;

namespace Holdfast.Cli;

/// <summary>
/// <c>holdfast healthcheck</c>: asks <c>/healthz</c>, for an image without curl. The storage does not count, because all instances
/// share it: an orchestrator would restart them all at once, and that mends nothing.
/// </summary>
internal static class HealthcheckCommand
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);

    public static Command Create(Terminal terminal) =>
        AdminListener.Attach(
            terminal,
            new(
                "healthcheck",
                "Exits with 0 if the server is alive, even while its storage is away. For the health check of a container."
            ),
            changes: false,
            async (listener, _, cancellation) =>
            {
                using HttpRequestMessage request = new(HttpMethod.Get, "/healthz");
                await AdminClient.SendAsync(Narrow(listener), request, (_, _) => Task.CompletedTask, s_patience, cancellation);
                terminal.Output.WriteLine("alive");
                return ExitCode.Success;
            }
        );

    /// <summary>Every instance answers <c>/healthz</c>, so one that the user has named is only asked at its own socket.</summary>
    private static AdminListener Narrow(AdminListener listener)
    {
        if (listener.Port is null || (listener.SessionPort == 0 && listener.Data is null))
        {
            return listener;
        }

        return listener.Sockets.Count > 0
            ? listener with
            {
                Port = null,
            }
            : throw new AdminRequestException(
                "the admin port does not say whose it is: give either --admin, or --port or --data."
            );
    }
}
