using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Storage;

namespace Holdfast.Engines.Cassandra;

/// <summary>
/// A write to Kask's table that is in doubt. Each repetition has the first timestamp. So the write takes effect once, and
/// cannot replace a later write or logout.
/// </summary>
internal sealed class RepeatableWrite(CqlCluster cluster, CqlStatement statement, SessionValues values, long timestamp)
{
    /// <summary>Returns the result of an attempt, as a doubt if the cluster was away.</summary>
    public static WriteResult ResultOf(
        CqlCluster cluster,
        CqlStatement statement,
        SessionValues values,
        long timestamp,
        WriteResult attempt
    ) => attempt.IsOutage() ? attempt.InDoubt(new RepeatableWrite(cluster, statement, values, timestamp).RepeatAsync) : attempt;

    private async ValueTask<WriteResult> RepeatAsync(CancellationToken cancellationToken)
    {
        CqlResult result = await cluster.ExecuteAsync(statement, values, timestamp, cancellationToken).ConfigureAwait(false);
        return CassandraSessionStore.ToWriteResult(result, cancellationToken).InDoubt(RepeatAsync);
    }
}
