using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Storage;

namespace Holdfast.Engines.Cassandra;

/// <summary>The same sessions through one coordinator, to test it. Each statement is sent once, and does not change the coordinator's state.</summary>
internal sealed class SingleCoordinatorStore(CassandraSessionStore store, SessionStatements statements, HostId coordinator, TimeProvider time)
    : KaskEntries(store, time)
{
    private readonly CqlCluster _cluster = store.Cluster;

    public override ValueTask<StoreHealth> CheckHealthAsync(CancellationToken cancellationToken) => new(StoreHealth.Healthy);

    protected override ValueTask<CqlResult> SelectAsync(SessionKey key, CancellationToken cancellationToken) =>
        ExecuteAsync(statements.Get, new SessionValues(key), null, cancellationToken);

    protected override async ValueTask<WriteResult> SetAsync(Change put, SessionTtl ttl, CancellationToken cancellationToken) =>
        CassandraSessionStore.ToWriteResult(
            await ExecuteAsync(statements.Set, new SessionValues(put.Key, put.Value, ttl), _cluster.NextTimestamp(), cancellationToken).ConfigureAwait(false),
            cancellationToken);

    protected override ConditionalWrites BeginConditional(Fence? fence) => new(_cluster, statements, Store.RenewalSlack, fence, ExecuteAsync);

    protected override async ValueTask<WriteResult> DeleteAsync(Change delete, CancellationToken cancellationToken)
    {
        SessionValues values = new(delete.Key);
        long timestamp = _cluster.NextTimestamp();
        CqlResult result = await ExecuteAsync(statements.Delete, values, timestamp, cancellationToken).ConfigureAwait(false);
        if (Store.DeleteReach is { } reach && reach.NeedsFallback(result))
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

    private ValueTask<CqlResult> ExecuteAsync(CqlStatement statement, SessionValues values, long? timestamp, CancellationToken cancellationToken) =>
        new(_cluster.ExecuteThroughAsync(coordinator, statement, values, timestamp, cancellationToken));
}
