using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Storage;

namespace Holdfast.Engines.Cassandra;

/// <summary>Gives a write to Kask's table its timestamp, within the window of its <see cref="Fence"/>.</summary>
internal static class FencedTimestamps
{
    /// <summary>Returns null if the window has ended.</summary>
    /// <param name="least">The timestamp is not lower than this.</param>
    public static async ValueTask<long?> StampAsync(this CqlCluster cluster, Fence? fence, long least = 0)
    {
        long timestamp = Math.Max(cluster.NextTimestamp(), least);
        if (fence?.After > timestamp)
        {
            // A repeat follows an attempt from a faster clock. Later writes of this instance must win over both.
            await cluster.ObserveTimestampAsync(fence.After).ConfigureAwait(false);
        }

        return fence?.TryStamp(ref timestamp) is false ? null : timestamp;
    }
}
