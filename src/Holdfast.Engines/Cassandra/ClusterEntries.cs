using Holdfast.Engines.Cassandra.Cql;
using Holdfast.Engines.Cassandra.Cql.Execution;
using Holdfast.Storage;

namespace Holdfast.Engines.Cassandra;

/// <summary>Kask's table through whichever coordinators the client chooses. All statements of one change share a deadline.</summary>
/// <param name="deleteFallback">Null if deletes do not fall back to the local data centre.</param>
internal sealed class ClusterEntries(
    CassandraSessionStore store,
    SessionStatements statements,
    DeleteFallback? deleteFallback,
    LongestTtl longestTtl,
    TimeSpan deadline,
    TimeProvider time
) : KaskEntries(store, time)
{
    /// <summary>The measured offset is inexact, and a few seconds old.</summary>
    private const long UsualClockErrorMs = 2;

    private CqlCluster Cluster => Store.Cluster;

    public override ValueTask<StoreHealth> CheckHealthAsync(CancellationToken cancellationToken) =>
        Store.CheckHealthAsync(cancellationToken);

    /// <summary>The offset to the nodes, because nothing tells whose clock is wrong.</summary>
    public long ReadClockErrorMs() =>
        (long)(Cluster.ClockOffset ?? TimeSpan.Zero).Duration().TotalMilliseconds + UsualClockErrorMs;

    /// <param name="timestamp">The write time, in microseconds.</param>
    public async ValueTask<WriteResult> SetAtAsync(
        Change put,
        SessionTtl ttl,
        long timestamp,
        CancellationToken cancellationToken
    )
    {
        // Redis clients keep other data without a TTL beside their sessions, such as a key ring.
        if (put.IsSession || !ttl.IsNever)
        {
            NoteTtl(put.Key, ttl);
        }

        SessionValues values = new(put.Key, put.Value, ttl);
        CqlResult result = await Cluster.ExecuteAsync(statements.Set, values, timestamp, cancellationToken).ConfigureAwait(false);
        return RepeatableWrite.ResultOf(
            Cluster,
            statements.Set,
            values,
            timestamp,
            CassandraSessionStore.ToWriteResult(result, cancellationToken)
        );
    }

    protected override ValueTask<CqlResult> SelectAsync(SessionKey key, CancellationToken cancellationToken) =>
        GetAsync(new SessionValues(key), deadline, cancellationToken);

    protected override async ValueTask<WriteResult> SetAsync(Change put, SessionTtl ttl, CancellationToken cancellationToken)
    {
        // A tombstone has the time of its logout, so that the latest logout of a key stays.
        long? stamped = Tombstone.IsKey(put.Key)
            ? (put.EndsAtMs - Tombstone.RetentionMs) * TimeSpan.MicrosecondsPerMillisecond
            : await Cluster.StampAsync(put.Fences?[0]).ConfigureAwait(false);
        if (stamped is not { } timestamp)
        {
            return Fence.Late;
        }

        return await put.RunLastCheckAsync(this, cancellationToken).ConfigureAwait(false)
            ?? await SetAtAsync(put, ttl, timestamp, cancellationToken).ConfigureAwait(false);
    }

    protected override ValueTask<WriteResult> DeleteAsync(Change delete, CancellationToken cancellationToken) =>
        DeleteAsync(delete.Key, delete.Fences?[0], TimeSpan.FromSeconds(delete.LeadSeconds), earlier: null, cancellationToken);

    protected override ConditionalWrites BeginConditional(Fence? fence)
    {
        long began = Time.GetTimestamp();
        return new ConditionalWrites(
            Cluster,
            statements,
            Store.RenewalSlack,
            fence,
            (statement, values, timestamp, cancellationToken) =>
            {
                if (values.Ttl is { } ttl)
                {
                    NoteTtl(values.Key, ttl);
                }

                TimeSpan left = deadline - Time.GetElapsedTime(began);
                return statement == statements.Get
                    ? GetAsync(values, left, cancellationToken)
                    : Cluster.ExecuteAsync(statement, values, timestamp, left, cancellationToken);
            }
        );
    }

    private ValueTask<CqlResult> GetAsync(SessionValues key, TimeSpan within, CancellationToken cancellationToken) =>
        Store.EachQuorumReads.ReadAsync(statements.Get, statements.GetEverywhere, key, within, cancellationToken);

    /// <param name="earlier">The timestamp of an attempt that is in doubt. With it, the delete spares what was written since.</param>
    private async ValueTask<WriteResult> DeleteAsync(
        SessionKey key,
        Fence? fence,
        TimeSpan lead,
        long? earlier,
        CancellationToken cancellationToken
    )
    {
        long began = Time.GetTimestamp();
        SessionValues values = new(key);
        (long? stamped, bool isAfterWrite) = earlier is not null
            ? (earlier, true)
            : await NextDeleteTimestampAsync(values, fence, cancellationToken).ConfigureAwait(false);
        if (stamped is not { } timestamp)
        {
            return Fence.Late;
        }

        // Nobody reads the timestamp of a delete, so one in the future pushes no clock ahead.
        long winsUntil = long.CreateSaturating((Int128)timestamp + (long)lead.TotalMicroseconds);
        ValueTask<CqlResult> delete = deleteFallback is not null
            ? deleteFallback.ExecuteAsync(values, winsUntil, began, cancellationToken)
            : Cluster.ExecuteAsync(
                statements.Delete,
                values,
                winsUntil,
                deadline - Time.GetElapsedTime(began),
                cancellationToken
            );
        return CassandraSessionStore
            .ToWriteResult(await delete.ConfigureAwait(false), cancellationToken)
            .InDoubt(later => DeleteAsync(key, fence, lead, isAfterWrite ? timestamp : null, later));
    }

    /// <summary>
    /// The timestamp of a delete must be later than the write. Another instance with a fast clock may have written. So a delete reads the write time
    /// first. If that read fails, the time of this instance is used.
    /// </summary>
    private async ValueTask<(long? Timestamp, bool IsAfterWrite)> NextDeleteTimestampAsync(
        SessionValues key,
        Fence? fence,
        CancellationToken cancellationToken
    )
    {
        CqlResult read = await Cluster
            .ExecuteAsync(statements.GetWriteTime, key, null, deadline / 8, cancellationToken)
            .ConfigureAwait(false);
        using CqlRows? row = read.Rows;
        long written = row is not null && row.Read() ? SessionRow.WriteTime(row, column: 0) ?? 0 : 0;
        await Cluster.ObserveTimestampAsync(written).ConfigureAwait(false); // the next write of this instance must win
        long afterWrite = long.CreateSaturating((Int128)written + TimestampGenerator.AfterRead); // a delete also wins a tie
        long? timestamp = await Cluster.StampAsync(fence, afterWrite).ConfigureAwait(false);
        return (timestamp, read.Outcome == CqlOutcome.Success);
    }

    /// <summary>The service's own entries, such as the state of a move, are no sessions.</summary>
    private void NoteTtl(SessionKey key, SessionTtl ttl)
    {
        if (Databases.DatabaseOf(key.Utf8.Span) is not null)
        {
            longestTtl.Note(ttl);
        }
    }
}
