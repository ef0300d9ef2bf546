using System.CommandLine;
using Holdfast.Admin;
using Holdfast.Move;
using Holdfast.Move.Out;
using Holdfast.Options;
using Spectre.Console;
using static System.FormattableString;

namespace Holdfast.Cli;

/// <summary><c>holdfast move</c>: shows and ends the move of a running server.</summary>
internal static class MoveCommand
{
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(500);

    /// <summary>A step may wait for other instances, or delete a large copy.</summary>
    private static readonly TimeSpan s_stepPatience = TimeSpan.FromMinutes(10);

    public static Command Create(Terminal terminal) =>
        new(
            "move",
            "Moves sessions in from Redis, Valkey or another Holdfast, or out to Redis. 'serve --from URL' begins a move in."
        )
        {
            MoveCheckCommand.Create(terminal),
            Out(terminal),
            Status(terminal),
            Finish(terminal),
            Abandon(terminal),
        };

    /// <summary>Prints the state, and all that the operator must know before the old store goes.</summary>
    public static void Write(IAnsiConsole console, MoveView move)
    {
        console.WriteLine(move.Summary);
        if (move.Done is { } done)
        {
            console.WriteLine(
                move.Total is { } total
                    ? Invariant($"copied: {done:N0} of {total:N0} keys")
                    : Invariant($"checked: {done:N0} keys so far")
            );
        }

        foreach (var warning in move.ListFindings())
        {
            console.WriteLine($"warning: {warning}", new Style(Color.Yellow));
        }
    }

    private static Command Out(Terminal terminal)
    {
        Argument<string> url = new("URL")
        {
            Description =
                "An empty Redis or Valkey, such as redis://new:6379. With -, the URL is read from standard input. "
                + "The URL must have no password: that belongs in move.password_file.",
        };
        Option<bool> replace = new("--replace")
        {
            Description = "If you replace the target Redis after 'move finish': accepts the new one even if it lacks sessions.",
        };
        Command moveOut = new("out", "Copies the sessions to Redis, and keeps the copy current until 'move finish'.")
        {
            url,
            replace,
        };
        return AdminListener.Attach(terminal, moveOut, changes: true, async (listener, parsed, cancellation) =>
        {
            const int MaxUrlLength = 2_048;
            var text = parsed.GetRequiredValue(url) is not "-" and var given
                ? given
                : await terminal.ReadSecretAsync("URL (not shown): ", MaxUrlLength, cancellation);
            if (RedisUrl.TryParse(text, out var mistake) is not { Password: null })
            {
                return terminal.Fail($"{mistake ?? DepartureReport.PasswordInUrl}.", ExitCode.BadConfiguration);
            }

            var json = AdminJson.Default;
            Write(
                terminal.Output,
                await AdminClient.PostAsync(
                    listener,
                    MoveEndpoints.OutPath,
                    new(text.Trim(), parsed.GetValue(replace)),
                    json.MoveOutRequest,
                    json.MoveView,
                    cancellation,
                    s_stepPatience
                )
            );
            return ExitCode.Success;
        });
    }

    private static Command Status(Terminal terminal)
    {
        Option<bool> json = new("--json") { Description = "Prints the state as JSON." };
        Command status = new("status", "Shows how far a move has come, and what you should do next.") { json };
        return AdminListener.Attach(terminal, status, changes: false, async (listener, parsed, cancellation) =>
        {
            var move = await AskAsync(listener, HttpMethod.Get, MoveEndpoints.Path, cancellation);
            if (parsed.GetValue(json))
            {
                terminal.WriteJson(move, AdminJson.Default.MoveView);
            }
            else
            {
                Write(terminal.Output, move);
            }

            return ExitCode.Success;
        });
    }

    private static Command Finish(Terminal terminal)
    {
        var wait = WaitOption.Create(
            "Waits up to this time, even if the server restarts. Without it, waits as long as the copy makes progress. "
                + "Exits with 75 if the move is not done."
        );
        Option<bool> force = new("--force")
        {
            Description = "Switches even if another program writes to Redis, or if the Redis of a move out may evict keys.",
        };
        Command finish = new(
            "finish",
            "Switches to the new store, and copies the remaining sessions. Afterwards there is no way back."
        )
        {
            wait,
            force,
        };
        return AdminListener.Attach(terminal, finish, changes: true, async (listener, parsed, cancellation) =>
        {
            var path = MoveEndpoints.FinishPath + (parsed.GetValue(force) ? MoveEndpoints.ForceQuery : "");
            var move = await AskAsync(listener, HttpMethod.Post, path, cancellation);
            var time = parsed.GetResult(wait) is null ? (TimeSpan?)null : parsed.GetValue(wait);
            try
            {
                await ProgressDisplay.ShowAsync(
                    terminal,
                    "copy",
                    keys => Invariant($"{keys:N0} keys"),
                    async report => move = await FollowAsync(terminal, listener, time, report, cancellation)
                );
            }
            catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
            {
                return terminal.Fail(
                    "stopped waiting, but the server goes on. 'holdfast move status' shows how far it is.",
                    ExitCode.NotNow
                );
            }

            Write(terminal.Output, move);
            return move.Phase == MovePhase.Done ? ExitCode.Success : ExitCode.NotNow;
        });
    }

    /// <summary>Returns the last state.</summary>
    /// <param name="wait">Null to wait as long as the copy gets on.</param>
    private static async Task<MoveView> FollowAsync(
        Terminal terminal,
        AdminListener listener,
        TimeSpan? wait,
        Action<long, long> report,
        CancellationToken cancellation
    )
    {
        long? total = null;
        var move = await WaitOption.AskAsync(
            wait ?? TimeSpan.MaxValue,
            AskAndShowAsync,
            FindObstacle,
            terminal.ReportWaiting,
            cancellation,
            s_interval
        );
        if (move.Phase == MovePhase.Done && total is { } all)
        {
            report(all, all);
        }

        return move;

        async Task<MoveView> AskAndShowAsync()
        {
            try
            {
                var state = await AskAsync(listener, HttpMethod.Get, MoveEndpoints.Path, cancellation);
                if (state is { Done: { } done, Total: { } keys })
                {
                    report(done, (total = keys).Value);
                }

                return state;
            }
            catch (AdminRequestException gone) when (gone.MayPass && wait is null)
            {
                throw new AdminRequestException($"{gone.Message} The copy goes on when the server runs again.", gone);
            }
        }

        string? FindObstacle(MoveView state)
        {
            if (state.Phase == MovePhase.Done || (wait is null && (state.WaitsForUse || state.Problem is not null)))
            {
                return null;
            }

            // A late writer must be known at once, and not after an hour of copying.
            return state.Problem
                ?? (state.IsWrittenByOthers ? "the copy runs, but something else still writes to the old store" : state.Summary);
        }
    }

    private static Command Abandon(Terminal terminal)
    {
        Option<bool> yes = new("--yes") { Description = "Does not ask for confirmation. Scripts need this." };
        Command abandon = new("abandon", "Cancels the move. If you have run 'move finish', all uncopied sessions are lost.")
        {
            yes,
        };
        return AdminListener.Attach(terminal, abandon, changes: true, async (listener, parsed, cancellation) =>
        {
            var cost = await AskAsync(listener, HttpMethod.Get, MoveEndpoints.Path, cancellation) switch
            {
                { Target: null } => "Users whose sessions are only in the old store will not be logged in on Holdfast.",
                { IsForwarding: true } => "Users whose sessions Redis lacks will be logged out.",
                _ => null,
            };
            if (
                cost is not null
                && !parsed.GetValue(yes)
                && !(terminal.CanAsk && await terminal.ConfirmAsync(cost, cancellation))
            )
            {
                return terminal.Fail($"nothing was changed. {cost} To accept that, add --yes.", ExitCode.Failure);
            }

            var move = await AskAsync(listener, HttpMethod.Post, MoveEndpoints.AbandonPath, cancellation);
            Write(
                terminal.Output,
                move is { Phase: null, Target: null }
                    ? move with
                    {
                        Summary = "The move is given up. Holdfast serves its own store.",
                    }
                    : move
            );
            return ExitCode.Success;
        });
    }

    private static Task<MoveView> AskAsync(
        AdminListener listener,
        HttpMethod method,
        string path,
        CancellationToken cancellation
    ) =>
        AdminClient.AskAsync(
            listener,
            method,
            path,
            null,
            AdminJson.Default.MoveView,
            cancellation,
            method == HttpMethod.Post ? s_stepPatience : null
        );
}
