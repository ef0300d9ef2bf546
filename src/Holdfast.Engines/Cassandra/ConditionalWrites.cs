using System.Buffers;
using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Storage;

namespace Holdfast.Engines.Cassandra;

/// <summary>Executes a statement, through any coordinator or through a certain one.</summary>
internal delegate ValueTask<CqlResult> ExecuteStatement(
    CqlStatement statement, SessionValues values, long? timestamp, CancellationToken cancellationToken);

/// <summary>Writes that depend on the present row. Each is a read and then a write.</summary>
/// <remarks>
/// Cassandra keeps the value with the highest write time. A renewal writes the value again, 1 µs after the write time that it read. So a new
/// value or a delete wins on every replica, in any order. Of two renewals at the same moment, the later expiry wins.
/// </remarks>
internal sealed class ConditionalWrites(CqlCluster cluster, SessionStatements statements, TimeSpan slack, Fence? fence, ExecuteStatement execute)
{
    public async ValueTask<WriteResult> TouchAsync(SessionKey key, SessionTtl ttl, CancellationToken cancellationToken)
    {
        CqlResult read = await execute(statements.Get, new SessionValues(key), null, cancellationToken).ConfigureAwait(false);
        if (read.Outcome != CqlOutcome.Success)
        {
            return CassandraSessionStore.ToWriteResult(read, cancellationToken);
        }

        using CqlRows row = read.Rows!;
        if (!row.Read() || row.IsNull(0))
        {
            return WriteResult.NotFound;
        }

        return await RenewAsync(key, row, ttl, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Renews a row that was read before. It is not read again: a later write would get the life that was meant for this one.</summary>
    /// <param name="row">Not used after the first wait.</param>
    public async ValueTask<WriteResult> RenewAsync(SessionKey key, CqlRows row, SessionTtl ttl, CancellationToken cancellationToken)
    {
        // Without slack, only a second renewal within the same second needs no write.
        SessionTtl longest = new(Math.Min(ttl.WithMargin.Seconds, ttl.Seconds + (int)slack.TotalSeconds));
        if (SessionRow.Ttl(row) is var left && left >= ttl.Seconds && left <= longest.Seconds)
        {
            return WriteResult.Ok;
        }

        if (SessionRow.WriteTime(row) is not { } written)
        {
            return WriteResult.Unavailable("Cassandra returned no write time");
        }

        SessionValues renewed = new(key, new ReadOnlySequence<byte>(row.Column(0).ToArray()), longest);
        await cluster.ObserveTimestampAsync(written).ConfigureAwait(false);

        // The renewal keeps its own timestamp. The fence still stops one that is late, or that has read a later write.
        if (fence is not null && await cluster.StampAsync(fence, written + 1).ConfigureAwait(false) is null)
        {
            return Fence.Late;
        }

        return CassandraSessionStore.ToWriteResult(
            await execute(statements.Set, renewed, written + 1, cancellationToken).ConfigureAwait(false), cancellationToken);
    }

    public async ValueTask<WriteResult> SetIfPresentAsync(
        SessionKey key, ReadOnlySequence<byte> value, SessionTtl ttl, CancellationToken cancellationToken)
    {
        CqlResult read = await execute(statements.Get, new SessionValues(key), null, cancellationToken).ConfigureAwait(false);
        if (read.Outcome != CqlOutcome.Success)
        {
            return CassandraSessionStore.ToWriteResult(read, cancellationToken);
        }

        using (CqlRows row = read.Rows!)
        {
            if (!row.Read() || row.IsNull(0))
            {
                return WriteResult.NotFound;
            }

            await cluster.ObserveTimestampAsync(SessionRow.WriteTime(row) ?? 0).ConfigureAwait(false);
        }

        return await SetAsync(new SessionValues(key, value, ttl), cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask<WriteResult> SetIfAbsentAsync(
        SessionKey key, ReadOnlySequence<byte> value, SessionTtl ttl, CancellationToken cancellationToken)
    {
        CqlResult read = await execute(statements.Get, new SessionValues(key), null, cancellationToken).ConfigureAwait(false);
        if (read.Outcome != CqlOutcome.Success)
        {
            return CassandraSessionStore.ToWriteResult(read, cancellationToken);
        }

        using (CqlRows row = read.Rows!)
        {
            if (row.Read() && !row.IsNull(0))
            {
                return WriteResult.Exists;
            }
        }

        return await SetAsync(new SessionValues(key, value, ttl), cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<WriteResult> SetAsync(SessionValues values, CancellationToken cancellationToken)
    {
        if (await cluster.StampAsync(fence).ConfigureAwait(false) is not { } timestamp)
        {
            return Fence.Late;
        }

        CqlResult result = await execute(statements.Set, values, timestamp, cancellationToken).ConfigureAwait(false);
        return RepeatableWrite.ResultOf(cluster, statements.Set, values, timestamp, CassandraSessionStore.ToWriteResult(result, cancellationToken));
    }
}
