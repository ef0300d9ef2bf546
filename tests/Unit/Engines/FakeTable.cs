using System.Buffers;
using Holdfast.Engines.Cassandra;
using Holdfast.Storage;

namespace Holdfast.Tests.Engines;

/// <summary>A store with the limits and the messages of Kask's table, whose statements a subclass answers.</summary>
internal abstract class FakeTable(TimeProvider time) : IEntryStore, IAsyncDisposable
{
    public TimeProvider Time => time;

    public long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    public virtual Capabilities Capabilities { get; } =
        new() { WhyUnsupported = (key, need) => CassandraLimits.WhyUnsupported(key, need, _ => true) };

    public virtual StoreTraits Traits => StoreTraits.OfTextTable;

    public async ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken)
    {
        long nowMs = NowMs;
        return (await GetAsync(key, cancellationToken).ConfigureAwait(false)).ToEntryResult(nowMs);
    }

    public ValueTask<WriteResult> CommitAsync(ReadOnlyMemory<Change> changes, CancellationToken cancellationToken) =>
        changes.Span is [var only]
            ? ApplyAsync(only, cancellationToken)
            : OneByOne.CommitAsync(this, changes, ApplyAsync, cancellationToken);

    public abstract ValueTask<ReadResult> GetAsync(SessionKey key, CancellationToken cancellationToken);

    public abstract ValueTask<WriteResult> SetAsync(
        SessionKey key,
        ReadOnlySequence<byte> value,
        SessionTtl ttl,
        CancellationToken cancellationToken
    );

    public abstract ValueTask<WriteResult> SetIfAbsentAsync(
        SessionKey key,
        ReadOnlySequence<byte> value,
        SessionTtl ttl,
        CancellationToken cancellationToken
    );

    public abstract ValueTask<WriteResult> TouchAsync(SessionKey key, SessionTtl ttl, CancellationToken cancellationToken);

    public abstract ValueTask<WriteResult> DeleteAsync(SessionKey key, CancellationToken cancellationToken);

    public abstract ValueTask<StoreHealth> CheckHealthAsync(CancellationToken cancellationToken);

    public abstract ValueTask DisposeAsync();

    private async ValueTask<WriteResult> ApplyAsync(Change change, CancellationToken cancellationToken)
    {
        if (change.Kind == ChangeKind.Flush || change.EntryKind != EntryKind.Bytes)
        {
            throw new NotSupportedException("Kask's table has only strings, and no flush.");
        }

        (SessionKey key, SessionTtl ttl) = (change.Key, SessionTtl.Until(change.EndsAtMs, NowMs));
        if (
            change is { Kind: ChangeKind.Put or ChangeKind.Delete, Condition: Condition.Present }
            && await this.CheckAsync(change, cancellationToken).ConfigureAwait(false) is { Status: not StoreStatus.Ok } missing
        )
        {
            return missing;
        }

        return change switch
        {
            { Kind: ChangeKind.Put, Condition: Condition.Absent } => await SetIfAbsentAsync(
                    key,
                    change.Value,
                    ttl,
                    cancellationToken
                )
                .ConfigureAwait(false),
            { Kind: ChangeKind.Put, Condition: Condition.Present } => await SetAsync(key, change.Value, ttl, cancellationToken)
                .ConfigureAwait(false),
            { Kind: ChangeKind.Put } => await change.RunLastCheckAsync(this, cancellationToken).ConfigureAwait(false)
                ?? await SetAsync(key, change.Value, ttl, cancellationToken).ConfigureAwait(false),
            { Kind: ChangeKind.Delete } => await DeleteAsync(key, cancellationToken).ConfigureAwait(false),
            { Kind: ChangeKind.Renew } => await TouchAsync(key, ttl, cancellationToken).ConfigureAwait(false),
            _ => await this.CheckAsync(change, cancellationToken).ConfigureAwait(false),
        };
    }
}
