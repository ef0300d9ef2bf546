using Holdfast.Engines.Cassandra;
using Holdfast.Engines.Cassandra.Atomic;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Lab;
using Holdfast.Lab.Cluster;
using Holdfast.Lab.Simulation;
using Holdfast.Simulation.Tests.Atomic;
using Holdfast.Simulation.Tests.Client;
using Holdfast.Storage;
using Holdfast.Storage.Contract;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Simulation.Tests;

/// <summary>The contract on a cluster in virtual time.</summary>
public abstract class CassandraStoreContractTests(int protocol) : EntryStoreContract
{
    private readonly SimulatedLab _lab = new(seed: 1, new ClusterOptions { Datacenters = [new("eqiad", 3), new("codfw", 3)] });

    protected override ValueTask<IEntryStore> OpenAsync()
    {
        Schema.Create(_lab);
        CassandraSessionStore store = new(
            new CassandraStoreOptions { Keyspace = "sessions", Table = "values" },
            new CqlClusterOptions
            {
                ContactPoints = [_lab.Cluster.Nodes[0].Address.ToString()],
                LocalDataCenter = "eqiad",
                Keyspace = "sessions",
                CompleteInline = true,
                ProtocolVersionMax = protocol,
            },
            _lab.Time,
            NullLoggerFactory.Instance,
            null,
            (options, statements) => new CqlCluster(
                options, statements, _lab.Time, NullLoggerFactory.Instance, null, new LabTransport(_lab.Clients), new Random(1)));
        _lab.Scheduler.RunUntil(() => store.Cluster.CanServe, TimeSpan.FromSeconds(30));
        return new(new InVirtualTime(Choose(store), _lab.Scheduler));
    }

    protected override ValueTask PassAsync(TimeSpan time)
    {
        _lab.Scheduler.RunFor(time);
        return default;
    }

    private protected virtual IEntryStore Choose(CassandraSessionStore store) => Assert.IsType<ClusterEntries>(store.KasksTable);
}

/// <inheritdoc/>
public sealed class ProtocolV5ContractTests() : CassandraStoreContractTests(5);

/// <inheritdoc/>
public sealed class ProtocolV4ContractTests() : CassandraStoreContractTests(4);

/// <summary>The contract through one coordinator, which is how canaries use the cluster.</summary>
public sealed class SingleCoordinatorContractTests() : CassandraStoreContractTests(5)
{
    private protected override IEntryStore Choose(CassandraSessionStore store) => Assert.IsType<SingleCoordinatorStore>(store.EntriesThroughEach()[0].Entries);
}

/// <summary>The contract for atomic keys, through two instances.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class AtomicKeyContractTests : EntryStoreContract
{
    private AtomicSite? _site;
    private IEntryStore? _other;

    protected override IEntryStore Other => _other!;

    protected override ValueTask<IEntryStore> OpenAsync()
    {
        using AtomicSite site = _site = new(); // disposing restores the test's context, and leaves the cluster
        IEntryStore[] instances = [site.Start("*").Entries!, site.Start("*").Entries!];
        _other = new InVirtualTime(instances[1], site.Lab.Scheduler);
        return new(new InVirtualTime(Assert.IsType<TwoTables>(instances[0]), site.Lab.Scheduler));
    }

    protected override ValueTask PassAsync(TimeSpan time)
    {
        _site!.Run(time.TotalSeconds);
        return default;
    }
}

/// <summary>Lets many threads call a store whose time is virtual: a caller that waits runs the scheduler.</summary>
/// <remarks>The tests leave the store open. The store has only simulated resources. Disposing of it would use other threads.</remarks>
internal sealed class InVirtualTime(IEntryStore store, Scheduler scheduler) : IEntryStore
{
    public long NowMs => store.NowMs;

    public Capabilities Capabilities => store.Capabilities;

    StoreTraits IEntryStore.Traits => store.Traits;

    StoreState IEntryStore.State => store.State;

    public ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken) =>
        RunAsync(cancel => store.ReadAsync(key, cancel), cancellationToken);

    public ValueTask<WriteResult> CommitAsync(ReadOnlyMemory<Change> changes, CancellationToken cancellationToken) =>
        RunAsync(cancel => store.CommitAsync(changes, cancel), cancellationToken);

    public ValueTask<StoreHealth> CheckHealthAsync(CancellationToken cancellationToken) =>
        RunAsync(store.CheckHealthAsync, cancellationToken);

    private async ValueTask<T> RunAsync<T>(Func<CancellationToken, ValueTask<T>> call, CancellationToken cancellationToken)
    {
        // The scheduler belongs to one thread at a time, and a cancellation may schedule something.
        using CancellationTokenSource cancel = new();
        await using CancellationTokenRegistration registration = cancellationToken.Register(() =>
        {
            lock (scheduler)
            {
                cancel.Cancel();
            }
        });
        Task<T> task;
        lock (scheduler)
        {
            task = call(cancel.Token).AsTask();
        }

        while (!task.IsCompleted)
        {
            lock (scheduler)
            {
                scheduler.RunFor(TimeSpan.FromMilliseconds(0.1));
            }

            await Task.Yield();
        }

        return await task;
    }
}
