using System.Security.Cryptography;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Storage;
using Holdfast.Storage.Contract;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Engines.Cassandra.Tests;

/// <summary>The contract of atomic keys on the <see cref="RealCassandra"/>, in tables of its own in the keyspace holdfast_test.</summary>
[Trait(TestRun.Needs, TestRun.RealCluster)]
[Collection(nameof(RealCassandra))]
public sealed class RealAtomicKeyContractTests(RealAtomicKeyContractTests.TwoInstances instances)
    : EntryStoreContract,
        IClassFixture<RealAtomicKeyContractTests.TwoInstances>
{
    protected override IEntryStore Other => instances.Entries(1);

    protected override string Prefix { get; } = $"atomic:{RandomNumberGenerator.GetHexString(8)}:";

    protected override ValueTask<IEntryStore> OpenAsync() => new(instances.Entries(0));

    protected override async ValueTask PassAsync(TimeSpan time) => await Task.Delay(time, TimeProvider.System);

    public sealed class TwoInstances : IAsyncLifetime
    {
        private const string Table = "with_patterns";

        private CassandraSessionStore[] _stores = [];

        public IEntryStore Entries(int instance)
        {
            RealCassandra.SkipUnlessNamed();
            return _stores[instance].Entries!;
        }

        public async ValueTask InitializeAsync()
        {
            if (!RealCassandra.IsNamed)
            {
                return;
            }

            CqlClusterOptions client = RealCassandra.Client with { Deadline = TimeSpan.FromSeconds(60) };
            await RealCassandra.MakeSchemaAsync([
                SchemaText.Table(client.Keyspace, Table),
                .. SchemaText.AtomicTables(client.Keyspace, Table),
            ]);
            CassandraStoreOptions options = new()
            {
                Keyspace = client.Keyspace,
                Table = Table,
                AtomicKeys = ["atomic:*"],
            };
            CassandraSessionStore Open() => new(options, client, TimeProvider.System, NullLoggerFactory.Instance, null);
            _stores = [Open(), Open()];
            await Task.WhenAll(_stores.Select(AtomicKeyContractTests.TwoInstances.WaitForPatternAsync));
        }

        public async ValueTask DisposeAsync()
        {
            foreach (CassandraSessionStore store in _stores)
            {
                await store.DisposeAsync();
            }
        }
    }
}
