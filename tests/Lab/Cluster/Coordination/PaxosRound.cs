namespace Holdfast.Lab.Cluster.Coordination;

/// <summary>
/// Collects the votes on one prepare or proposal until they decide it, or its time runs out. A replica that fails counts as
/// silent, as in Cassandra.
/// </summary>
/// <param name="id">The operation's.</param>
/// <param name="isDecided">Whether these votes, by node, are enough to go on.</param>
/// <param name="decided">Goes on.</param>
/// <param name="timedOut">Gets the number of votes.</param>
internal sealed class PaxosRound(
    long id,
    Func<SortedList<int, Vote>, bool> isDecided,
    Action<SortedList<int, Vote>> decided,
    Action<int> timedOut
) : IReplicaOperation
{
    private readonly SortedList<int, Vote> votes = [];

    public long Id => id;

    public bool IsOver { get; private set; }

    public void Respond(int node, ReplicaResponse response)
    {
        if (!IsOver && response is Vote vote && votes.TryAdd(node, vote) && isDecided(votes))
        {
            IsOver = true;
            decided(votes);
        }
    }

    public void Expire()
    {
        if (!IsOver)
        {
            IsOver = true;
            timedOut(votes.Count);
        }
    }
}
