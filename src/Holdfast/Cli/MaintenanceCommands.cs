using System.CommandLine;
using Holdfast.Admin;
using Holdfast.Engines.Features;
using static Holdfast.Cli.Symbols;

namespace Holdfast.Cli;

/// <summary>The commands for the maintenance of an instance or of its storage.</summary>
internal static class MaintenanceCommands
{
    private static readonly Argument<string> s_host = Required("HOST", "The address or the name of the host.");
    private static readonly Option<TimeSpan> s_wait = WaitOption.Create(
        "Asks again for up to this time, until the answer is yes."
    );
    private static readonly Option<bool> s_withdraw = Flag(
        "--withdraw",
        "Takes back an earlier yes, because the host will not restart."
    );
    private static readonly Option<string> s_reason = new("--reason")
    {
        Description = "A note that tells other operators why.",
        HelpName = "TEXT",
        Required = true,
    };

    public static CommandRow[] Rows =>
        [
            new(
                "ok-to-stop",
                "Says whether a host of Cassandra or PostgreSQL can stop safely. After a yes, other hosts get a no until this host is back.",
                Reach.Socket,
                [s_host, s_wait, s_withdraw],
                OkToStopAsync
            ),
            new(
                "depool",
                "Makes /readyz return 503, so that load balancers avoid this instance. It still serves requests.",
                Reach.Socket,
                [s_reason],
                PoolAsync
            ),
            new("pool", "Undoes 'depool', so that clients return.", Reach.Socket, [], PoolAsync),
            new(
                "accept-storage",
                "Accepts this instance's new or restored storage for all instances and proxies. Users whose sessions it lacks are logged out, "
                    + "and logouts that it lacks are undone.",
                Reach.Socket,
                [],
                AcceptStorageAsync
            ),
        ];

    private static async Task OkToStopAsync(CommandRun run)
    {
        run.IfRefused(refusal => run.Get(s_wait) > TimeSpan.Zero && refusal.MayPass, ExitCode.NotNow);
        var answer = await WaitOption.AskAsync(
            run.Get(s_wait),
            () => run.AskAsync(AdminApi.OkToStop, new(run.Get(s_host), run.Get(s_withdraw))),
            answer => answer.Verdict is StopVerdict.NotNow or StopVerdict.Unknown ? answer.Reason : null,
            run.Terminal.ReportWaiting,
            run.Cancellation
        );
        answer.Warnings.ToList().ForEach(run.Warn);
        (var verdict, run.ExitCode) = answer.Verdict switch
        {
            StopVerdict.Yes => ("yes", ExitCode.Success),
            StopVerdict.NotNow => ("not now", ExitCode.NotNow),
            StopVerdict.Unknown => ("cannot tell", ExitCode.Failure),
            _ => ("no", ExitCode.Failure),
        };
        run.Print($"{verdict}: {answer.Reason}");
    }

    private static async Task PoolAsync(CommandRun run)
    {
        var reason = run.Parsed.GetResult(s_reason) is null ? null : run.Get(s_reason);
        var answer = await run.AskAsync(AdminApi.Pool, new(reason));
        run.Print(reason is null ? "in use." : "out of use. 'holdfast pool' takes it back.");
        if (answer.NotKept is { } problem)
        {
            run.Warn($"only until the server restarts, because this cannot be stored ({problem}).");
        }
    }

    private static async Task AcceptStorageAsync(CommandRun run)
    {
        var accepted = await run.AskAsync(AdminApi.AcceptStorage);
        if (accepted.WasRestored)
        {
            run.Print("All instances now serve the restored sessions, including those that were logged out since the backup.");
        }

        run.Print("All proxies now use this storage. So does a stopped proxy that starts within a day.");
    }
}
