using Holdfast.Engines.Cassandra.Cql;

namespace Holdfast.Engines.Cassandra;

/// <summary>Finds out whether the token map of the client shows which hosts have the copies of a key.</summary>
internal static class ReplicaPlacement
{
    /// <summary>Why the token map may be wrong, as a clause for the operator; null if it is right.</summary>
    public static async Task<string?> FindDoubtAsync(
        CqlCluster cluster,
        TimeProvider time,
        TimeSpan within,
        CancellationToken cancellationToken
    )
    {
        if (cluster.Topology is { UnknownPartitioner: { } partitioner })
        {
            return $"the cluster uses {partitioner}";
        }

        if (cluster.Topology is { Replication.SimpleFactor: > 0, DataCenters.Count: > 1 })
        {
            return "the keyspace uses SimpleStrategy in several data centres";
        }

        using CancellationTokenSource late = new(within, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            var keyspace = cluster.Keyspace.Replace("'", "''", StringComparison.Ordinal);
            var answer = await cluster.QueryAsync(
                $"SELECT initial_tablets FROM system_schema.scylla_keyspaces WHERE keyspace_name = '{keyspace}'",
                ConsistencyLevel.One,
                either.Token
            );
            using var rows = answer.Rows;

            // Only ScyllaDB has this table. Other servers refuse the question.
            if (answer.Outcome is CqlOutcome.Success or CqlOutcome.Refused)
            {
                return rows is not null && rows.Read() && !rows.IsNull(0) ? "the keyspace uses tablets" : null;
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The same as an error.
        }

        return "the cluster did not say whether the keyspace uses tablets";
    }
}
