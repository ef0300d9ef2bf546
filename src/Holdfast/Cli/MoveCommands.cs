using System.CommandLine;
using Holdfast.Access;
using Holdfast.Admin;
using Holdfast.Configuration;
using Holdfast.Move;
using Holdfast.Move.Checks;
using Holdfast.Move.Old;
using Holdfast.Move.Out;
using Holdfast.Options;
using Holdfast.Storage;
using static System.FormattableString;
using static Holdfast.Cli.Symbols;

namespace Holdfast.Cli;

/// <summary><c>holdfast move</c>: checks the old store before a move, and shows and ends the move of a running server.</summary>
internal static class MoveCommands
{
    private const int MaxUrlLength = 2_048;

    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(500);

    private static readonly Argument<string?> s_source = Optional(
        "URL",
        $"The old store, such as {RedisUrl.Example}. By default, the setting move.from."
    );
    private static readonly Argument<string> s_target = Required(
        "URL",
        "An empty Redis or Valkey, such as redis://new:6379. With -, the URL is read from standard input. "
            + "The URL must have no password: that belongs in move.password_file."
    );
    private static readonly Option<bool> s_replace = Flag(
        "--replace",
        "If you replace the target Redis after 'move finish': accepts the new one even if it lacks sessions."
    );
    private static readonly Option<bool> s_force = Flag(
        "--force",
        "Switches even if another program writes to Redis, or if the Redis of a move out may evict keys."
    );
    private static readonly Option<TimeSpan> s_wait = WaitOption.Create(
        "Waits up to this time, even if the server restarts. Without it, waits as long as the copy makes progress. "
            + "Exits with 75 if the move is not done."
    );

    public static CommandRow Row =>
        CommandRow.Group(
            "move",
            "Moves sessions in from Redis, Valkey or another Holdfast, or out to Redis. 'serve --from URL' begins a move in.",
            new(
                "check",
                "Inspects your old Redis, and lists what would not work in Holdfast. Changes nothing.",
                Reach.None,
                [s_source, .. ConfigCommand.StorageOptions],
                CheckAsync
            ),
            new(
                "out",
                "Copies the sessions to Redis, and keeps the copy current until 'move finish'.",
                Reach.Socket,
                [s_target, s_replace],
                OutAsync
            ),
            new("status", "Shows how far a move has come, and what you should do next.", Reach.Port, [Json], StatusAsync),
            new(
                "finish",
                "Switches to the new store, and copies the remaining sessions. Afterwards there is no way back.",
                Reach.Socket,
                [s_wait, s_force],
                FinishAsync
            ),
            new(
                "abandon",
                "Cancels the move. If you have run 'move finish', all uncopied sessions are lost.",
                Reach.Socket,
                [Yes],
                AbandonAsync
            )
        );

    private static async Task CheckAsync(CommandRun run)
    {
        if (RedisUrl.TryParse(run.Get(s_source), out var mistake) is null && mistake is not null)
        {
            throw CommandFailedException.BadConfiguration($"{mistake}.");
        }

        (string, string, string)[] given = run.Get(s_source) is { } text ? [(s_source.Name, SettingOption.From.Path, text)] : [];
        var configuration = ConfigCommand.Read(run.Parsed, arguments: given);
        var options = ConfigCommand.Demand(run.Terminal.Messages, configuration, ConfigurationUse.OpenStorage).Options;
        if (options.Move.From is not { } url)
        {
            throw CommandFailedException.BadConfiguration($"name the old store, as in 'holdfast move check {RedisUrl.Example}'.");
        }

        var time = TimeProvider.System;
        var engine = EngineChoice.For(options, time);
        var intake = Intake.Of(options.Limits, options.Redis, engine.Capabilities.Store.WhyUnsupported);
        try
        {
            await using OldStore old = new(
                RedisUrl.Parse(url),
                options.Move,
                intake.MostValueBytes,
                () => time.GetUtcNow().ToUnixTimeMilliseconds(),
                time
            );
            var found = await new MoveCheck(old, intake, options, AccessControl.Create(options.Access, time), time).RunAsync();
            ReportWriter.Write(run.Terminal.Output, LayOut(found, engine.Name));
            run.Print("# The configuration to use. Save it from this line on, and start with 'holdfast serve --config FILE'.");
            ProposedSetting.AddTo(configuration, found.Settings).ToList().ForEach(run.Print);
            run.ExitCode = found.Problems.Count == 0 ? ExitCode.Success : ExitCode.Failure;
        }
        catch (Exception failure) when (failure is StoreFailedException or IOException)
        {
            throw new CommandFailedException($"{failure.Message.TrimEnd('.')}.");
        }
    }

    private static Report LayOut(CheckReport found, string engine)
    {
        var report = new Report().Line($"old store  {found.Store}");
        if (found.Keys is { } keys)
        {
            var types = string.Join(", ", found.Types.Select(type => Invariant($"{type.Key} {type.Value:N0}")));
            var sampled = types.Length == 0 ? "none" : Invariant($"{types}; the largest has {found.LargestBytes:N0} bytes");
            report.Line(Invariant($"keys       {keys:N0}"));
            report.Line($"sampled    {sampled}");
            report.Line($"supported  {string.Join(", ", found.Offered)}");
        }

        report.Gap();
        found.Notes.ForEach(note => report.Line($"note: {note}"));
        found.Problems.ForEach(problem => report.Line($"would not work: {problem}", Tone.Error));
        var verdict =
            found.Problems.Count == 0
                ? $"Nothing was found that would not work on {engine}. Read the notes."
                : $"Not all of it works on {engine}.";
        return report.Gap().Line(verdict).Gap();
    }

    /// <summary>Shows the state, and all that the operator must know before the old store goes.</summary>
    private static Report LayOut(MoveView move)
    {
        var progress =
            move.Done is not { } done ? null
            : move.Total is { } total ? Invariant($"copied: {done:N0} of {total:N0} keys")
            : Invariant($"checked: {done:N0} keys so far");
        var state = new Report().Line(move.Summary).Line(progress);
        return move.ListFindings().Aggregate(state, (report, warning) => report.Line($"warning: {warning}", Tone.Warning));
    }

    private static async Task StatusAsync(CommandRun run) => run.Show(await run.AskAsync(AdminApi.Move), LayOut);

    private static async Task OutAsync(CommandRun run)
    {
        var url = run.Get(s_target) is not "-" and var given
            ? given
            : await run.Terminal.ReadSecretAsync("URL (not shown): ", MaxUrlLength, run.Cancellation);
        if (RedisUrl.TryParse(url, out var mistake) is not { Password: null })
        {
            throw CommandFailedException.BadConfiguration($"{mistake ?? DepartureReport.PasswordInUrl}.");
        }

        run.Show(await run.AskAsync(AdminApi.MoveOut, new(url.Trim(), run.Get(s_replace))), LayOut);
    }

    private static async Task FinishAsync(CommandRun run)
    {
        var finish = AdminApi.FinishMove;
        await run.AskAsync(run.Get(s_force) ? finish with { Path = finish.Path + AdminApi.ForceQuery } : finish);
        run.IfInterrupted(
            "stopped waiting, but the server goes on. 'holdfast move status' shows how far it is.",
            ExitCode.NotNow
        );
        var move = await ProgressDisplay.ShowAsync(
            run.Terminal,
            "copy",
            keys => Invariant($"{keys:N0} keys"),
            report => FollowAsync(run, report)
        );
        run.Show(move, LayOut);
        run.ExitCode = move.Phase == MovePhase.Done ? ExitCode.Success : ExitCode.NotNow;
    }

    /// <summary>Returns the last state. Without <c>--wait</c>, it waits as long as the copy makes progress.</summary>
    private static async Task<MoveView> FollowAsync(CommandRun run, Action<long, long> report)
    {
        var wait = run.Parsed.GetResult(s_wait) is null ? (TimeSpan?)null : run.Get(s_wait);
        long? total = null;
        run.IfRefused(refusal => refusal.MayPass, ExitCode.NotNow);
        var move = await WaitOption.AskAsync(
            wait ?? TimeSpan.MaxValue,
            AskAndShowAsync,
            FindObstacle,
            run.Terminal.ReportWaiting,
            run.Cancellation,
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
                var state = await run.AskAsync(AdminApi.Move);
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

    private static async Task AbandonAsync(CommandRun run)
    {
        var cost = await run.AskAsync(AdminApi.Move) switch
        {
            { Target: null } => "Users whose sessions are only in the old store will not be logged in on Holdfast.",
            { IsForwarding: true } => "Users whose sessions Redis lacks will be logged out.",
            _ => null,
        };
        if (cost is not null)
        {
            await run.ConfirmAsync("nothing was changed", () => Task.FromResult(cost));
        }

        var move = await run.AskAsync(AdminApi.AbandonMove);
        const string GivenUp = "The move is given up. Holdfast serves its own store.";
        run.Show(move is { Phase: null, Target: null } ? move with { Summary = GivenUp } : move, LayOut);
    }
}
