using Holdfast.Observing;
using Holdfast.Operations;
using Holdfast.Threading;

namespace Holdfast.Transactions;

/// <summary>All that a transaction knows of a command, besides its reads and writes.</summary>
/// <param name="Requester">The client that has sent the command. One transaction can have the commands of several clients.</param>
/// <param name="Arrival">When the command reached Holdfast, or the proxy in front of it.</param>
public readonly record struct CommandContext(IRequester Requester, ArrivalTime Arrival, Operation Operation)
{
    /// <summary>Whether its reads count as hits and misses. As in Redis, those of a command that writes or deletes do not.</summary>
    public bool LooksUp => (Operation & (Operation.Write | Operation.Delete)) == 0;
}
