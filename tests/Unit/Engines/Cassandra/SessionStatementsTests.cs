using Holdfast.Engines.Cassandra.Cql;
using Xunit;

namespace Holdfast.Engines.Cassandra.Tests;

/// <summary>Kask's statements, each at its own level.</summary>
public sealed class SessionStatementsTests
{
    [Fact]
    public void Each_operation_is_asked_at_its_own_level()
    {
        SessionStatements statements = new(new CassandraStoreOptions
        {
            GetConsistency = ConsistencyLevel.One,
            SetConsistency = ConsistencyLevel.Quorum,
            DeleteConsistency = ConsistencyLevel.All,
        });
        Assert.Equal(
            [ConsistencyLevel.One, ConsistencyLevel.Quorum, ConsistencyLevel.All],
            [statements.Get.Consistency, statements.Set.Consistency, statements.Delete.Consistency]);
        Assert.False(statements.DeleteFallsBack);
    }

    [Fact]
    public void By_default_they_are_Kasks()
    {
        SessionStatements statements = new(new CassandraStoreOptions());
        Assert.Equal(
            [ConsistencyLevel.LocalQuorum, ConsistencyLevel.LocalQuorum, ConsistencyLevel.EachQuorum, ConsistencyLevel.LocalQuorum],
            [statements.Get.Consistency, statements.Set.Consistency, statements.Delete.Consistency, statements.DeleteLocally.Consistency]);
        Assert.Equal("INSERT INTO \"kask\".\"values\" (key, value) VALUES (?, ?) USING TTL ?", statements.Set.Cql);
        Assert.Equal("DELETE FROM \"kask\".\"values\" WHERE key = ?", statements.Delete.Cql);
    }
}
