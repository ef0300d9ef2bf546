using System.CommandLine;
using Holdfast.Admin;
using Spectre.Console;

namespace Holdfast.Cli;

/// <summary><c>holdfast depool</c> and <c>holdfast pool</c>: take the running server out of use, and back.</summary>
internal static class PoolCommands
{
    public static Command Depool(Terminal terminal)
    {
        Option<string> reason = new("--reason")
        {
            Description = "A note that tells other operators why.",
            HelpName = "TEXT",
            Required = true,
        };
        Command command = new(
            "depool",
            "Makes /readyz return 503, so that load balancers avoid this instance. It still serves requests."
        )
        {
            reason,
        };
        return AdminListener.Attach(terminal, command, changes: true, (listener, parsed, cancellation) =>
            SetAsync(
                terminal,
                listener,
                parsed.GetRequiredValue(reason),
                "out of use. 'holdfast pool' takes it back.",
                cancellation
            )
        );
    }

    public static Command Pool(Terminal terminal) =>
        AdminListener.Attach(
            terminal,
            new("pool", "Undoes 'depool', so that clients return."),
            changes: true,
            (listener, _, cancellation) => SetAsync(terminal, listener, null, "in use.", cancellation)
        );

    private static async Task<int> SetAsync(
        Terminal terminal,
        AdminListener listener,
        string? reason,
        string done,
        CancellationToken cancellation
    )
    {
        var answer = await AdminClient.PostAsync(
            listener,
            StatusEndpoints.PoolPath,
            new PoolRequest(reason),
            AdminJson.Default.PoolRequest,
            AdminJson.Default.PoolAnswer,
            cancellation
        );
        terminal.Output.WriteLine(done);
        if (answer.NotKept is { } problem)
        {
            terminal.Error.MarkupLineInterpolated(
                $"[yellow]warning:[/] only until the server restarts, because this cannot be stored ({problem})."
            );
        }

        return ExitCode.Success;
    }
}
