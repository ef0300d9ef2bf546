using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Engines.Cassandra.Cql.Routing;
using Xunit;

namespace Holdfast.Engines.Cassandra.Tests;

public sealed class AcknowledgedReplicasTests
{
    [Theory]
    [InlineData(ConsistencyLevel.LocalQuorum, true, "three", 1)]
    [InlineData(ConsistencyLevel.LocalQuorum, true, "five", 2)]
    [InlineData(ConsistencyLevel.LocalQuorum, true, null, 0)]
    [InlineData(ConsistencyLevel.One, true, "five", 0)]
    [InlineData(ConsistencyLevel.All, true, "three", 1)]
    [InlineData(ConsistencyLevel.All, false, "three", 4)]
    public void The_weakest_write_decides(ConsistencyLevel set, bool deletesFallBack, string? dataCenter, int count)
    {
        Replication replication = new(new Dictionary<string, int> { ["three"] = 3, ["five"] = 5 }, SimpleFactor: 0);

        Assert.Equal(
            count,
            AcknowledgedReplicas.Count(new() { SetConsistency = set, DeleteFallback = deletesFallBack }, replication, dataCenter)
        );
    }
}
