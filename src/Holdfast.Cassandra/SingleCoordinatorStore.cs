using System.Buffers;
using Holdfast.Cql;
using Holdfast.Sessions;

namespace Holdfast.Cassandra;

/// <summary>The same sessions through one coordinator, to test it. Each statement is sent once, and does not change the coordinator's state.</summary>
internal sealed class SingleCoordinatorStore(CassandraSessionStore store, SessionStatements statements, HostId coordinator) : ISessionStore
{
    private readonly CqlCluster _cluster = store.Cluster;

    public ValueTask<ReadResult> GetAsync(SessionKey key, CancellationToken cancellationToken) =>
        store.ToReadResultAsync(ExecuteAsync(statements.Get, new SessionValues(key), null, cancellationToken), cancellationToken);

    public async ValueTask<WriteResult> SetAsync(
        SessionKey key, ReadOnlySequence<byte> value, SessionTtl ttl, CancellationToken cancellationToken) => CassandraSessionStore.ToWriteResult(
        await ExecuteAsync(statements.Set, new SessionValues(key, value, ttl), _cluster.NextTimestamp(), cancellationToken).ConfigureAwait(false),
        cancellationToken);

    public ValueTask<WriteResult> SetIfAbsentAsync(
        SessionKey key, ReadOnlySequence<byte> value, SessionTtl ttl, CancellationToken cancellationToken) =>
        new ConditionalWrites(_cluster, statements, ExecuteAsync).SetIfAbsentAsync(key, value, ttl, cancellationToken);

    public ValueTask<WriteResult> TouchAsync(SessionKey key, SessionTtl ttl, CancellationToken cancellationToken) =>
        new ConditionalWrites(_cluster, statements, ExecuteAsync).TouchAsync(key, ttl, cancellationToken);

    public ValueTask<WriteResult> RenewAsync(SessionKey key, SessionValue served, SessionTtl ttl, CancellationToken cancellationToken) =>
        new ConditionalWrites(_cluster, statements, ExecuteAsync).RenewAsync(key, ((CassandraSessionValue)served).Rows, ttl, cancellationToken);

    public async ValueTask<WriteResult> DeleteAsync(SessionKey key, CancellationToken cancellationToken)
    {
        SessionValues values = new(key);
        long timestamp = _cluster.NextTimestamp();
        CqlResult result = await ExecuteAsync(statements.Delete, values, timestamp, cancellationToken).ConfigureAwait(false);
        if (store.DeleteReach is { } reach && reach.NeedsFallback(result))
        {
            CqlResult everywhere = result;
            result = await ExecuteAsync(statements.DeleteLocally, values, timestamp, cancellationToken).ConfigureAwait(false);
            if (result.Outcome == CqlOutcome.Success)
            {
                reach.FellBack(everywhere);
            }
        }

        return CassandraSessionStore.ToWriteResult(result, cancellationToken);
    }

    public ValueTask<StoreHealth> CheckHealthAsync(CancellationToken cancellationToken) => new(StoreHealth.Healthy);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private ValueTask<CqlResult> ExecuteAsync(CqlStatement statement, SessionValues values, long? timestamp, CancellationToken cancellationToken) =>
        new(_cluster.ExecuteThroughAsync(coordinator, statement, values, timestamp, cancellationToken));
}
