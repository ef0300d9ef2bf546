namespace Holdfast.Storage;

/// <summary>The further copies of a store. A count may be too low, but never too high.</summary>
public interface IReplicas
{
    /// <summary>Identifies the server that takes the writes. After a change, earlier writes may be lost. It does no I/O.</summary>
    string Primary { get; }

    /// <summary>Counts the replicas that have all writes up to a position, whichever instance has sent them.</summary>
    /// <param name="position">The <see cref="ReplicaCount.Awaited"/> of an earlier count. Null for all writes that are acknowledged.</param>
    ValueTask<ReplicaCount> CountAsync(long? position, CancellationToken cancellationToken);
}

/// <param name="Count">Without the first copy.</param>
/// <param name="Primary">The <see cref="IReplicas.Primary"/> that has answered.</param>
/// <param name="Awaited">The position that further replicas have yet to reach. Null if waiting cannot raise the count.</param>
public readonly record struct ReplicaCount(WriteResult Result, int Count = 0, string Primary = "", long? Awaited = null)
{
    /// <param name="confirmed">The position of each connected replica in the log of the primary.</param>
    public static ReplicaCount Of(string primary, long position, IReadOnlyCollection<long> confirmed)
    {
        int count = confirmed.Count(reached => reached >= position);
        return new(WriteResult.Ok, count, primary, count < confirmed.Count ? position : null);
    }
}
