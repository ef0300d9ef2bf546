using Holdfast.Operations;
using Holdfast.Protocols.Redis.Commands;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Storage;
using Holdfast.Transactions;

namespace Holdfast.Protocols.Redis.Batching;

/// <summary>Only commands of one kind run together.</summary>
internal enum BatchKind
{
    Alone,

    /// <summary>The command uses only its named keys, and does not change its connection.</summary>
    Keys,
    Messages,
    Subscriptions,
}

/// <summary>Decides which commands may share one transaction.</summary>
/// <remarks>
/// A DEL and a later SET of one session must not share a transaction: they would become one write, and leave no tombstone.
/// So commands for a key that may be a session share one in only two cases: all are edits such as HSET, or the later ones are renewals.
/// </remarks>
internal sealed class BatchPlan(SessionService sessions)
{
    /// <summary>More keys would make PostgreSQL lock whole databases.</summary>
    private const int MaxKeys = 128;

    /// <summary>The transaction holds all their values at once.</summary>
    private const int MaxReadKeys = 16;

    private readonly Dictionary<SessionKey, KeyUse> _keys = [];
    private int _readKeys;
    private (bool Reads, bool WritesValue)? _sort;

    public static BatchKind KindOf(Call call) =>
        call.Command switch
        {
            null => BatchKind.Alone,
            _ when call.Client.Pending.Queued is not null => BatchKind.Alone,
            { Operation: Operation.Publish } => BatchKind.Messages,
            var command when command.Has(Traits.Subscribes) => BatchKind.Subscriptions,
            var command => call.KeyCount > 0 && !command.Has(Traits.Alone | Traits.Slow) ? BatchKind.Keys : BatchKind.Alone,
        };

    /// <summary>The number of commands from the start of a pipeline that form its next batch.</summary>
    /// <remarks>A batch only reads, or it begins and ends with a write. So no other read fails or waits because writes do.</remarks>
    public static int CountNext(SessionService sessions, ReadOnlySpan<PendingCommand> commands)
    {
        if (commands.Length > 1 && KindOf(commands[0]) != BatchKind.Keys)
        {
            return 1 + commands[1..].ToArray().TakeWhile(command => !command.IsFinished && !command.StartsBatch).Count();
        }

        BatchPlan? plan = commands.Length > 1 ? new(sessions) : null;
        var (count, writes) = (1, commands[0].CountsAsWrite);
        for (var index = 0; index < commands.Length && (writes || !commands[index].CountsAsWrite); index++)
        {
            if (plan is null || (index > 0 && commands[index].StartsBatch) || !plan.TryAdd(commands[index]))
            {
                break;
            }

            count = commands[index].CountsAsWrite == writes ? index + 1 : count;
        }

        return count;
    }

    /// <summary>Returns false if the command may not join those so far, or must run alone.</summary>
    public bool TryAdd(PendingCommand command)
    {
        if (command.IsFinished || KindOf(command) != BatchKind.Keys || command.KeyCount > MaxKeys)
        {
            return false;
        }

        // Without receipts, a lost commit is sent again only if it does not both read and write a value. So such commands stay apart.
        var sort = (command.Reads != Reads.Nothing, command.Operation.HasFlag(Operation.Write));
        if ((_sort ??= sort) != sort && !sessions.Store.Supports(Need.Receipts))
        {
            return false;
        }

        KeyUse use = new(
            ReadsValue: command.Reads == Reads.Values,
            OnlyWrites: command.Reads != Reads.Metadata && command.Operation is Operation.Write or Operation.Renew
        );
        var (newKeys, newReadKeys) = (0, 0);
        for (var index = 0; index < command.KeyCount; index++)
        {
            var key = command.KeyAt(index);
            var isKnown = _keys.TryGetValue(key, out var earlier);

            // A logout drops later writes of its key only at their commits. Until then, other commands would see their values.
            var mayJoin =
                earlier.OnlyWrites && (command.Operation == Operation.Renew || (earlier.ReadsValue && use is (true, true)));
            var isFinal = isKnown && !mayJoin && sessions.Tombstones.Final.IsOn && sessions.Recognizer.MayBeSession(key);
            if (isFinal || (command.Operation != Operation.Read && !sessions.Store.Supports(key, Need.Conditions)))
            {
                return false;
            }

            newKeys += isKnown ? 0 : 1;
            newReadKeys += use.ReadsValue && !earlier.ReadsValue ? 1 : 0;
        }

        if (
            _keys.Count + newKeys > (sessions.Store.Supports(Need.MultiKeyCommits) ? MaxKeys : 1)
            || _readKeys + newReadKeys > MaxReadKeys
        )
        {
            return false;
        }

        _readKeys += newReadKeys;
        for (var index = 0; index < command.KeyCount; index++)
        {
            var key = command.KeyAt(index);
            _keys[key] = use with { ReadsValue = use.ReadsValue || _keys.GetValueOrDefault(key).ReadsValue };
        }

        return true;
    }

    /// <param name="OnlyWrites">Whether the commands change a value or its expiry, and show nothing of the value.</param>
    private readonly record struct KeyUse(bool ReadsValue, bool OnlyWrites);
}
