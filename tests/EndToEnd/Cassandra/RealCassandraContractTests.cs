using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Storage;
using Xunit;

namespace Holdfast.Engines.Cassandra.Tests;

/// <summary>
/// The contract against a real Cassandra, where HOLDFAST_TEST_CASSANDRA names its hosts. It makes the keyspace holdfast_test there, with a
/// replica on each of at most three hosts of the data centre that the first to answer lies in.
/// </summary>
[Trait(TestRun.Needs, TestRun.RealCluster)]
[Collection(nameof(RealCassandra))] // changes of the schema must follow each other
public sealed class RealCassandraContractTests : CassandraStoreContractTests
{
    private protected override CqlClusterOptions Client => RealCassandra.Client;

    protected override async ValueTask<IEntryStore> OpenAsync()
    {
        RealCassandra.SkipUnlessNamed();
        await RealCassandra.MakeSchemaAsync([SchemaText.Table(Client.Keyspace, "values")]);
        return await base.OpenAsync();
    }
}
