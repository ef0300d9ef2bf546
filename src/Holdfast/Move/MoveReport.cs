using Holdfast.Options;
using static System.FormattableString;

namespace Holdfast.Move;

/// <summary>Puts the state of a move into sentences for an operator.</summary>
internal static class MoveReport
{
    public const string NoMove = "no move has begun: 'holdfast serve --from URL' begins one";

    public const string FieldTtls =
        "Fields of some hashes have TTLs of their own, which Holdfast lacks. From 'move finish' on, such a field lives as long as its hash: "
        + "give these hashes a TTL.";

    /// <param name="from">This instance's <c>move.from</c>.</param>
    public static MoveView Describe(MoveState? move, RedisUrl? from, string? problem, DateTimeOffset now)
    {
        if (move is not { HasSource: true })
        {
            var summary = from is null
                ? "No move has begun. 'holdfast serve --from URL' begins one, and 'holdfast move out URL' leaves."
                : $"The move from {from} has not begun.";
            return new(null, summary)
            {
                Source = from?.ToString(),
                Problem = problem,
                IsShown = from is not null,
            };
        }

        var progress = move.Progress;
        var walk = move.Phase == MovePhase.Copying && progress is not { Databases: [], Unlisted: not 0 } ? progress : null;
        List<string> warnings = [.. FindWarnings(move, from, now)];
        var isClean = progress is { NotTaken: [] } && warnings.Count == 0;
        return new(
            move.Phase,
            move.Phase == MovePhase.Done ? DescribeEnd(move, isClean, from is not null) : DescribeOpen(move, now)
        )
        {
            Source = move.Source,
            IsForwarding = move.Phase == MovePhase.Forwarding,
            Done = walk?.Seen,
            Total = walk is null ? null : Math.Max(walk.Databases is [] ? 0 : walk.Total, walk.Seen),
            WaitsForUse = move.Phase == MovePhase.Copying && progress is { Databases: [], Unlisted: not 0 },
            IsWrittenByOthers = move.ForeignWrites is { Writes: > 0 },
            Problem = problem,
            NotTaken = progress?.NotTaken ?? [],
            Warnings = warnings,
            IsShown = from is not null || move.Phase != MovePhase.Done,
        };
    }

    private static string DescribeOpen(MoveState move, DateTimeOffset now)
    {
        if (move.Phase == MovePhase.Forwarding)
        {
            return $"The sessions are still in {move.Source}. When all your servers use Holdfast, run 'holdfast move finish'. Until then, you can switch back.";
        }

        var start =
            $"Holdfast switched to its own store at {ShortTime.Format(DateTimeOffset.FromUnixTimeMilliseconds(move.ChangedOverMs), now)}";
        return move.Progress switch
        {
            { Databases: [], Unlisted: null } =>
                $"{start}. {move.Source} can neither list nor count its sessions, so Holdfast copies each one when it "
                    + "is used. The old store still has the others. When they have expired, run 'holdfast move abandon'.",
            { Databases: [], Unlisted: > 0 and var left } => Invariant(
                $"{start}. {move.Source} has {left:N0} sessions that it cannot list. "
            )
                + "Holdfast copies each one when it is used. The move ends when all have expired there, but a key without a TTL never expires. "
                + "'holdfast move abandon' ends it sooner, without them.",
            _ => $"{start}, and is copying the remaining sessions from {move.Source}. Keep the old store running.",
        };
    }

    private static string DescribeEnd(MoveState move, bool isClean, bool isConfigured)
    {
        var end = (move.IsAbandoned, isClean) switch
        {
            (true, _) =>
                $"The move from {move.Source} was ended early. Sessions that were not copied are gone. The old store can go.",
            (_, true) => Invariant($"The move is done, with {move.Progress!.Seen:N0} keys. The old store {move.Source} can go."),
            _ => $"The move is done. Read its warnings before the old store {move.Source} goes.",
        };
        return isConfigured
            ? $"{end} Remove --from and all move.* settings at the next restart. Make a new backup, because earlier ones lack the moved sessions."
            : end;
    }

    private static IEnumerable<string> FindWarnings(MoveState move, RedisUrl? from, DateTimeOffset now)
    {
        if (move.ForeignWrites is { Last: { } last } foreign)
        {
            yield return Invariant(
                $"Something else still writes to the old store: {foreign.Writes:N0} {(foreign.Writes == 1 ? "change" : "changes")}, the last at {ShortTime.Format(last, now)}. "
            ) + "They may be lost. Point that program at Holdfast; CLIENT LIST on a Redis shows its address.";
        }

        if (move.HasLostFence)
        {
            yield return "The old store has evicted keys during the copy, even the move's own. Users whose sessions it has evicted are logged out.";
        }

        if (move.HasFieldTtls)
        {
            yield return FieldTtls;
        }

        if (move.ForeignWrites is { LastCount: null })
        {
            yield return "The old store does not count its changes, so Holdfast cannot tell whether something else still writes to it. "
                + "Look at its own metrics.";
        }

        if (move.Phase == MovePhase.Done && from is not null && !move.IsFrom(from.ToString()))
        {
            yield return $"Nothing is taken from {from}: a store has only one move. Use a new store for another one.";
        }
    }
}
