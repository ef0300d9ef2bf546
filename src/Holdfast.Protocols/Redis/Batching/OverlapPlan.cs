using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Storage;

namespace Holdfast.Protocols.Redis.Batching;

/// <summary>Decides which commands of a pipeline may be in the storage at the same time. It does no I/O.</summary>
/// <remarks>
/// On Cassandra, a batch has one key. Without lanes, a connection would serve one command for each round trip, and some clients
/// have one connection for all users. A proxy gets a failed command back with all behind it, of which some may have run. So on a
/// proxy's link, an overlap has only commands that the proxy can repeat.
/// </remarks>
internal static class OverlapPlan
{
    /// <summary>A command with more keys runs alone, which bounds the memory of a plan.</summary>
    private const int MaxKeysOfCommand = 128;

    /// <summary>Divides the commands at the start of a pipeline into lanes. No two lanes share a key, and each keeps its order.</summary>
    /// <param name="failsOver">Whether the client must be able to send all of the commands again if the first one fails.</param>
    public static List<List<PendingCommand>> LanesOf(ReadOnlySpan<PendingCommand> commands, bool failsOver)
    {
        List<List<PendingCommand>> lanes = [];
        Dictionary<SessionKey, List<PendingCommand>> laneOfKey = [];
        foreach (var command in commands)
        {
            if (!MayOverlap(command))
            {
                break;
            }

            SessionKey[] keys = [.. command.AllKeys];
            var touched = keys.Where(laneOfKey.ContainsKey).Select(key => laneOfKey[key]).Distinct().ToList();
            var lane = touched.FirstOrDefault() ?? [];
            if (touched.Count > 1 || (failsOver && !StaysRepeatable(lane, command)))
            {
                break;
            }

            if (lane.Count == 0)
            {
                lanes.Add(lane);
            }

            lane.Add(command);
            Array.ForEach(keys, key => laneOfKey[key] = lane);
        }

        return lanes;
    }

    private static bool MayOverlap(PendingCommand command) =>
        command is { IsFinished: false, MustNotOverlap: false, KeyCount: <= MaxKeysOfCommand }
        && BatchPlan.KindOf(command) == BatchKind.Keys
        && (command.Operation == Operation.Read || command.IsUnconditional);

    /// <summary>A failover does not repeat a read or a renewal if a later command may have changed what it would find.</summary>
    private static bool StaysRepeatable(List<PendingCommand> lane, PendingCommand next) =>
        next.Command!.RepeatOf(next.Arguments) switch
        {
            Repeat.Freely => true,
            Repeat.Never => false,
            _ when next.Operation == Operation.Write => lane.TrueForAll(earlier => earlier.Operation == Operation.Write),
            _ => !lane.Exists(earlier => earlier.Command!.Has(Traits.ShowsTtl)),
        };
}
