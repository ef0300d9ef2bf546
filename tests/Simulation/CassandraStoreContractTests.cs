using System.Buffers;
using Holdfast.Cassandra;
using Holdfast.Cql;
using Holdfast.Lab;
using Holdfast.Lab.Cluster;
using Holdfast.Lab.Simulation;
using Holdfast.Sessions;
using Holdfast.Sessions.Contract;
using Holdfast.Simulation.Tests.Client;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Simulation.Tests;

/// <summary>The contract on a cluster in virtual time.</summary>
public abstract class CassandraStoreContractTests(int protocol) : SessionStoreContract
{
    private readonly SimulatedLab _lab = new(seed: 1, new ClusterOptions { Datacenters = [new("eqiad", 3), new("codfw", 3)] });

    protected override ValueTask<ISessionStore> OpenAsync()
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
        return new(Choose(store, _lab.Scheduler));
    }

    protected override ValueTask PassAsync(TimeSpan time)
    {
        _lab.Scheduler.RunFor(time);
        return default;
    }

    private protected virtual ISessionStore Choose(CassandraSessionStore store, Scheduler scheduler) => new InVirtualTime(store, scheduler);
}

/// <inheritdoc/>
public sealed class ProtocolV5ContractTests() : CassandraStoreContractTests(5);

/// <inheritdoc/>
public sealed class ProtocolV4ContractTests() : CassandraStoreContractTests(4);

/// <summary>The contract through one coordinator, which is how canaries use the cluster.</summary>
public sealed class SingleCoordinatorContractTests() : CassandraStoreContractTests(5)
{
    private protected override ISessionStore Choose(CassandraSessionStore store, Scheduler scheduler) =>
        new InVirtualTime(Assert.IsType<SingleCoordinatorStore>(store.ThroughEach()[0].Sessions), scheduler);
}

/// <summary>Lets many threads call a store whose time is virtual: a caller that waits runs the scheduler.</summary>
internal sealed class InVirtualTime(ISessionStore store, Scheduler scheduler) : ISessionStore
{
    public ValueTask<ReadResult> GetAsync(SessionKey key, CancellationToken cancellationToken) =>
        RunAsync(cancel => store.GetAsync(key, cancel), cancellationToken);

    public ValueTask<WriteResult> SetAsync(SessionKey key, ReadOnlySequence<byte> value, SessionTtl ttl, CancellationToken cancellationToken) =>
        RunAsync(cancel => store.SetAsync(key, value, ttl, cancel), cancellationToken);

    public ValueTask<WriteResult> SetIfAbsentAsync(
        SessionKey key, ReadOnlySequence<byte> value, SessionTtl ttl, CancellationToken cancellationToken) =>
        RunAsync(cancel => store.SetIfAbsentAsync(key, value, ttl, cancel), cancellationToken);

    public ValueTask<WriteResult> TouchAsync(SessionKey key, SessionTtl ttl, CancellationToken cancellationToken) =>
        RunAsync(cancel => store.TouchAsync(key, ttl, cancel), cancellationToken);

    public ValueTask<WriteResult> RenewAsync(SessionKey key, SessionValue served, SessionTtl ttl, CancellationToken cancellationToken) =>
        RunAsync(cancel => store.RenewAsync(key, served, ttl, cancel), cancellationToken);

    public ValueTask<WriteResult> SetIfPresentAsync(
        SessionKey key, ReadOnlySequence<byte> value, SessionTtl ttl, CancellationToken cancellationToken) =>
        RunAsync(cancel => store.SetIfPresentAsync(key, value, ttl, cancel), cancellationToken);

    public ValueTask<WriteResult> DeleteAsync(SessionKey key, CancellationToken cancellationToken) =>
        RunAsync(cancel => store.DeleteAsync(key, cancel), cancellationToken);

    public ValueTask<StoreHealth> CheckHealthAsync(CancellationToken cancellationToken) =>
        RunAsync(store.CheckHealthAsync, cancellationToken);

    /// <summary>Closes nothing: the store holds nothing outside the simulation, and closing it uses other threads.</summary>
    public ValueTask DisposeAsync() => default;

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
