using Holdfast.Move.Old;
using Holdfast.Options;
using static System.FormattableString;

namespace Holdfast.Move.Out;

/// <summary>Puts the state of a move out into sentences for an operator.</summary>
internal static class DepartureReport
{
    public const string PasswordInUrl =
        "the URL has a password, which anybody with Holdfast's data or a backup could read. Put the password into a file, "
        + "name that file in move.password_file, restart each instance, and give the URL without the password";

    public static string? DescribeOutage(string? outage) =>
        outage is null ? null : $"{outage}. If Redis has a new address, run 'holdfast move out' with the new URL";

    public static MoveView Describe(DepartureState state, string? problem, IEnumerable<string> risks, DateTimeOffset now)
    {
        var isRunning = state.LastSweep is null || state.Phase == DeparturePhase.HandingOver;
        var (shown, last) = (isRunning ? state.Sweep : state.LastSweep, isRunning ? null : state.LastSweep);
        var phase = state.Phase switch
        {
            DeparturePhase.Done => MovePhase.Done,
            DeparturePhase.Leftover => MovePhase.Forwarding,
            _ => MovePhase.Copying,
        };
        shown = state.Phase == DeparturePhase.Done ? null : shown;
        return new(phase, Summarize(state, now))
        {
            Target = state.Target,
            IsForwarding = state.IsForwarding,
            Done = shown is null ? null : Math.Max(0, shown.Seen - shown.Left - shown.Lost),
            Total = shown is null || (isRunning && shown.Total == 0) ? null : Math.Max(isRunning ? shown.Total : 0, shown.Seen),
            Left = last?.Left,
            LeftWithoutTtl = last?.LeftWithoutTtl,
            LeftUntil = last is { LeftUntilMs: > 0 } ? TimeOf(last.LeftUntilMs) : null,
            WaitsForUse = state is { Phase: DeparturePhase.Leftover, Sweep: null, NextSweepMs: not 0 },
            Problem = problem ?? DescribeLoss(state),
            Warnings = [.. FindWarnings(state), .. risks],
            IsShown = true,
        };
    }

    /// <param name="redis">The default sections of its <c>INFO</c>.</param>
    public static IEnumerable<string> FindRisks(OldInfo redis)
    {
        if (redis["aof_enabled"] == "0" && redis.Replicas == 0)
        {
            yield return "Redis has no append-only file. After 'move finish', its crash loses logins and undoes logouts: set 'appendonly yes' there.";
        }

        if (redis.MaxMemory is null || redis["evicted_keys"] is null)
        {
            yield return "Redis does not tell its memory limit or its evictions, so Holdfast cannot check that the sessions fit: check that yourself.";
        }

        if (redis.CanEvict)
        {
            yield return "Redis evicts keys when it is full, which logs users out: set 'maxmemory-policy noeviction' there.";
        }
    }

    /// <summary>How a switch to Redis would lose writes, each with its remedy.</summary>
    public static IEnumerable<string> FindLosses(DepartureState state)
    {
        if (state.Evictions is { CanEvict: true })
        {
            yield return "Redis evicts keys when it is full, which logs users out: set 'maxmemory-policy noeviction' there";
        }

        if (state.LastSweep is { Foreign: > 0 and var foreign })
        {
            yield return Invariant($"another program has written {foreign:N0} of the keys in Redis. ")
                + "If that is a web server, its logins and logouts would be overwritten: point it back at Holdfast, "
                + "run 'holdfast move abandon', and begin again with an empty Redis";
        }
    }

    /// <summary>Why the last sweep has not ended the move.</summary>
    private static string? DescribeLoss(DepartureState state) =>
        state switch
        {
            { Phase: not (DeparturePhase.HandingOver or DeparturePhase.Leftover) } => null,
            { LastSweep.Lost: > 0 and var lost } => Invariant(
                $"Redis has evicted or lost {lost:N0} of the keys. Make sure that it has enough memory. "
            )
                + (
                    state.Phase == DeparturePhase.HandingOver
                        ? "Holdfast copies each again at its next use, unless it has changed since 'move finish'. "
                        : "Holdfast does not copy them again, because that could undo logouts. "
                )
                + "Wait until they expire, or end the move without them by 'holdfast move abandon'",
            { LastSweep.IsAfterSwitch: true, IsSwept: false } =>
                "Redis may have evicted copies, so Holdfast checks them again. If this lasts, raise its maxmemory",
            _ => null,
        };

    private static string Summarize(DepartureState state, DateTimeOffset now)
    {
        var (target, last) = (state.Target, state.LastSweep);
        return state.Phase switch
        {
            DeparturePhase.Done =>
                $"The move to {target} {(state.IsCutShort ? "was ended early, without the sessions that were not copied" : "is done")}. "
                    + "Holdfast forwards all requests there, so its backups are outdated. Point your servers at Redis one by one, and then stop Holdfast.",
            DeparturePhase.Leftover when last!.Left > 0 =>
                $"Holdfast forwards all requests to {target}. {DescribeLeft(last!, now)} "
                    + "A server that uses Redis directly does not find them, so wait with the switch. 'holdfast move abandon' ends the move without them.",
            DeparturePhase.HandingOver or DeparturePhase.Leftover or DeparturePhase.Closing =>
                $"Holdfast forwards all requests to {target}, and checks each copy once more. Do not switch a server yet.",
            _ when last is null || !state.IsSwept =>
                $"Holdfast is copying its sessions to {target}. Do not switch a server yet. 'holdfast move status' shows the progress.",
            _ when last.Left == 0 =>
                $"{target} has a copy of all {(last.HasDamage ? "readable " : "")}sessions, and Holdfast keeps it current. Run 'holdfast move finish' before you switch a server.",
            _ =>
                $"Holdfast keeps a copy of its sessions current in {target}. {DescribeLeft(last, now)} Run 'holdfast move finish' before you switch a server.",
        };
    }

    private static string DescribeLeft(SweepProgress sweep, DateTimeOffset now)
    {
        var until = ShortTime.Format(TimeOf(sweep.LeftUntilMs), now);
        var end =
            sweep.LeftWithoutTtl == 0 ? $"The last expires at {until}."
            : sweep.LeftWithoutTtl == sweep.Left ? "None has a TTL."
            : Invariant($"Without a TTL: {sweep.LeftWithoutTtl:N0}. The last of the others expires at {until}.");
        return Invariant(
            $"{sweep.Left:N0} {(sweep.Left == 1 ? "key is" : "keys are")} left that Holdfast cannot list. It copies each when it is next used. {end}"
        );
    }

    private static DateTimeOffset TimeOf(long ms) =>
        DateTimeOffset.FromUnixTimeMilliseconds(Math.Min(ms, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()));

    private static IEnumerable<string> FindWarnings(DepartureState state)
    {
        if (state is { IsForwarding: false, LastSweep.Foreign: > 0 and var foreign })
        {
            yield return Invariant($"Something else writes to Redis: {foreign:N0} of its keys are no copies. ")
                + "If that is a web server, point it back at Holdfast until 'move finish': its changes to sessions are overwritten.";
        }

        if (state is { HasDroppedDamage: true } or { IsForwarding: false, LastSweep.HasDamage: true })
        {
            yield return state.IsForwarding
                ? "Some keys were damaged, and are missing in Redis. If one was an index of sessions, let the application rebuild it."
                : "Some keys are damaged, and will be missing in Redis. On the embedded store, run 'holdfast repair' before 'move finish'.";
        }

        if (state.LastSweep is { HasLostLedger: true })
        {
            yield return "Redis has lost or flushed a database. Its remaining sessions are not copied, because that could undo logouts.";
        }

        if (state.Evictions is { SinceSwitch: > 0 and var evicted })
        {
            yield return Invariant($"Redis has evicted {evicted:N0} of its keys since 'move finish'. ")
                + "Holdfast cannot restore sessions that were written since then: raise maxmemory there.";
        }

        if (state.HasReplacedRedis)
        {
            yield return "Holdfast cannot check that the Redis at the new address has all writes of the former one. "
                + "If it started from an older snapshot, later logouts are undone. 'holdfast sessions end-all' logs everybody out.";
        }

        if (state.HasUncheckedKeys)
        {
            yield return "Redis has lost the move's own key, so Holdfast could not check all copies. "
                + "A logout from just before 'move finish' may be undone. 'holdfast sessions end-all' logs everybody out.";
        }

        // Releases up to 0.7.0 accepted such a URL.
        if (RedisUrl.Parse(state.SecretUrl!).Password is not null)
        {
            yield return "The password of Redis is in Holdfast's storage and backups, because the URL has it. "
                + "Set move.password_file, restart, run 'holdfast move out' with a URL without it, and then change the password.";
        }
    }
}
