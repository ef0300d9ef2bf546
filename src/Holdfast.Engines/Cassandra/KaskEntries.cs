using System.Runtime.CompilerServices;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Storage;

namespace Holdfast.Engines.Cassandra;

/// <summary>Kask's table as entries. A subclass decides which coordinators get the statements.</summary>
/// <remarks>
/// The table has strings with TTLs of whole seconds, and no versions. So a condition about the basis counts as checked by the read that gave
/// the basis.
/// </remarks>
internal abstract class KaskEntries(CassandraSessionStore store, TimeProvider time) : IEntryStore
{
    public long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    public StoreTraits Traits { get; } = StoreTraits.OfTextTable with { HasOtherWriters = true };

    public Capabilities Capabilities =>
        field ??= new()
        {
            WhyUnsupported = static (key, need) => CassandraLimits.WhyUnsupported(key, need, static _ => true),
            Truncation = store,
            WriteTimestamps = store,
            Replicas = store.Replicas,
        };

    protected CassandraSessionStore Store => store;

    protected TimeProvider Time => time;

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken)
    {
        long askedAtMs = NowMs;
        ReadResult read = await store
            .ToReadResultAsync(SelectAsync(key, cancellationToken), cancellationToken)
            .ConfigureAwait(false);
        return read.ToEntryResult(askedAtMs);
    }

    public ValueTask<WriteResult> CommitAsync(ReadOnlyMemory<Change> changes, CancellationToken cancellationToken) =>
        changes.Span is [var only]
            ? ApplyAsync(only, cancellationToken)
            : OneByOne.CommitAsync(this, changes, ApplyAsync, cancellationToken);

    public abstract ValueTask<StoreHealth> CheckHealthAsync(CancellationToken cancellationToken);

    protected abstract ValueTask<CqlResult> SelectAsync(SessionKey key, CancellationToken cancellationToken);

    protected abstract ValueTask<WriteResult> SetAsync(Change put, SessionTtl ttl, CancellationToken cancellationToken);

    protected abstract ValueTask<WriteResult> DeleteAsync(Change delete, CancellationToken cancellationToken);

    /// <summary>Returns the way for one read and the write that depends on it.</summary>
    protected abstract ConditionalWrites BeginConditional(Fence? fence);

    private ValueTask<WriteResult> ApplyAsync(Change change, CancellationToken cancellationToken)
    {
        if (change.Kind == ChangeKind.Flush || change.EntryKind != EntryKind.Bytes)
        {
            throw new NotSupportedException("Kask's table has only strings, and no flush.");
        }

        change.CheckInvariants();
        Invariant.Check(change.Fences is null or [_]); // a write has one timestamp, so it can respect only one fence
        (SessionKey key, SessionTtl ttl) = (change.Key, SessionTtl.Until(change.EndsAtMs, NowMs));
        Fence? fence = change.Fences?[0];
        return (change.Kind, change.Condition) switch
        {
            (ChangeKind.Put, Condition.Absent) => BeginConditional(fence)
                .SetIfAbsentAsync(key, change.Value, ttl, cancellationToken),
            (ChangeKind.Put, Condition.Present) => BeginConditional(fence)
                .SetIfPresentAsync(key, change.Value, ttl, cancellationToken),
            (ChangeKind.Put, _) => SetAsync(change, ttl, cancellationToken),
            (ChangeKind.Delete, Condition.Present) => DeleteIfPresentAsync(change, cancellationToken),
            (ChangeKind.Delete, _) => DeleteAsync(change, cancellationToken),
            (ChangeKind.Renew, Condition.Present) => BeginConditional(fence).TouchAsync(key, ttl, cancellationToken),
            (ChangeKind.Renew, _) => BeginConditional(fence)
                .RenewAsync(key, ((CassandraSessionValue)change.Basis.Value).Rows, ttl, cancellationToken),
            _ => this.CheckAsync(change, cancellationToken),
        };
    }

    private async ValueTask<WriteResult> DeleteIfPresentAsync(Change delete, CancellationToken cancellationToken)
    {
        WriteResult found = await this.CheckAsync(delete, cancellationToken).ConfigureAwait(false);
        return found.Status == StoreStatus.Ok ? await DeleteAsync(delete, cancellationToken).ConfigureAwait(false) : found;
    }
}
