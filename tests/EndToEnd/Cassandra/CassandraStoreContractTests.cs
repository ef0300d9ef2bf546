using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Storage;
using Holdfast.Storage.Contract;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Engines.Cassandra.Tests;

/// <summary>The contract against a cluster on sockets.</summary>
public abstract class CassandraStoreContractTests : EntryStoreContract
{
    /// <summary>Long enough for a machine that stands still for a while.</summary>
    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(60);

    private CassandraSessionStore? _store;

    private protected abstract CqlClusterOptions Client { get; }

    protected override async ValueTask<IEntryStore> OpenAsync()
    {
        CqlClusterOptions client = Client with { Deadline = s_deadline };
        CassandraSessionStore store = _store = new(new CassandraStoreOptions { Keyspace = client.Keyspace }, client, TimeProvider.System, NullLoggerFactory.Instance, null);
        await BecomeReadyAsync(store);
        CqlResult emptied = await store.Cluster.QueryAsync(
            $"TRUNCATE {Client.Keyspace}.\"values\"", ConsistencyLevel.One, TestContext.Current.CancellationToken);
        Assert.Equal((CqlOutcome.Success, null), (emptied.Outcome, emptied.Reason));
        emptied.Rows?.Dispose();
        return store.KasksTable;
    }

    protected override ValueTask CloseAsync() => _store?.DisposeAsync() ?? default;

    protected override async ValueTask PassAsync(TimeSpan time) => await Task.Delay(time, TimeProvider.System);

    internal static async Task BecomeReadyAsync(CassandraSessionStore store)
    {
        await Eventually.TrueAsync(async () => (await store.CheckHealthAsync(CancellationToken.None)).IsHealthy, "a store that is ready");
    }
}

/// <summary>The contract over TLS and with a password.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class SecureContractTests(SecureLab lab) : CassandraStoreContractTests, IClassFixture<SecureLab>
{
    private protected override CqlClusterOptions Client => lab.Client;
}
