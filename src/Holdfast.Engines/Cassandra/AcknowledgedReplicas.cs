using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Engines.Cassandra.Cql.Routing;
using Holdfast.Storage;

namespace Holdfast.Engines.Cassandra;

/// <summary>Cassandra does not tell which nodes have a write. The consistency levels say how many have acknowledged it.</summary>
internal sealed class AcknowledgedReplicas(CqlCluster cluster, CassandraStoreOptions options) : IReplicas
{
    public string Primary => "";

    public ValueTask<ReplicaCount> CountAsync(long? position, CancellationToken cancellationToken) =>
        new(
            new ReplicaCount(
                WriteResult.Ok,
                cluster.Topology?.Replication is { } replication
                    ? Math.Min(
                        Count(options, replication, cluster.LocalDataCenter),
                        Count(options, replication, cluster.DataCenterInUse)
                    )
                    : 0
            )
        );

    /// <summary>The copies beyond the first that even the weakest kind of write has.</summary>
    public static int Count(CassandraStoreOptions options, Replication replication, string? dataCenter)
    {
        int[] factors = replication.SimpleFactor > 0 ? [replication.SimpleFactor] : [.. replication.FactorByDataCenter.Values];
        int local = replication.FactorByDataCenter.GetValueOrDefault(dataCenter ?? "", replication.SimpleFactor);
        List<ConsistencyLevel> levels = [options.SetConsistency, options.DeleteConsistency];
        if (options is { AtomicKeys: not null } or { DeleteFallback: true, DeleteConsistency: ConsistencyLevel.EachQuorum })
        {
            levels.Add(ConsistencyLevel.LocalQuorum);
        }

        return Math.Max(0, levels.Min(Copies) - 1);

        int Copies(ConsistencyLevel level) =>
            level switch
            {
                ConsistencyLevel.Two => 2,
                ConsistencyLevel.Three => 3,
                ConsistencyLevel.LocalQuorum => Quorum(local),
                ConsistencyLevel.Quorum => Quorum(factors.Sum()),
                ConsistencyLevel.EachQuorum => factors.Sum(Quorum),
                ConsistencyLevel.All => factors.Sum(),
                _ => 1,
            };
    }

    private static int Quorum(int factor) => factor == 0 ? 0 : (factor / 2) + 1;
}
