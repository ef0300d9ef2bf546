using System.Security.Cryptography;
using Holdfast.Acceptance.Cluster;
using Holdfast.Storage;
using Holdfast.Storage.Contract;
using Xunit;

namespace Holdfast.Engines.Cassandra.Tests;

/// <summary>The contract for atomic keys on the lab, over sockets.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class AtomicKeyContractTests(AtomicKeyContractTests.TwoInstances instances)
    : EntryStoreContract,
        IClassFixture<AtomicKeyContractTests.TwoInstances>
{
    protected override IEntryStore Other => instances.Stores[1].Entries!;

    protected override string Prefix { get; } = $"atomic:{RandomNumberGenerator.GetHexString(8)}:";

    protected override ValueTask<IEntryStore> OpenAsync() => new(instances.Stores[0].Entries!);

    protected override async ValueTask PassAsync(TimeSpan time) => await Task.Delay(time, TimeProvider.System);

    public sealed class TwoInstances : IAsyncLifetime
    {
        private ClusterOnSockets _cluster = null!;

        internal CassandraSessionStore[] Stores { get; private set; } = [];

        public async ValueTask InitializeAsync()
        {
            _cluster = await ClusterOnSockets.StartAsync(17);
            string[] keys = ["atomic:*"];
            Stores = [_cluster.OpenStore(keys), _cluster.OpenStore(keys)];
            await Task.WhenAll(Stores.Select(WaitForPatternAsync));
        }

        /// <summary>Until its first read, a store only guesses by its configuration.</summary>
        internal static Task WaitForPatternAsync(CassandraSessionStore store)
        {
            var key = EntryCalls.Key("atomic:first");
            return Eventually.TrueAsync(
                async () =>
                    (await store.Entries!.ReadAsync(key, default)).Status == StoreStatus.NotFound
                    && !store.Entries.IsPlainKey(key),
                "a pattern in force"
            );
        }

        public async ValueTask DisposeAsync()
        {
            foreach (var store in Stores)
            {
                await store.DisposeAsync();
            }

            await _cluster.DisposeAsync();
        }
    }
}
