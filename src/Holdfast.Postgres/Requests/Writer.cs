using System.Buffers.Binary;
using System.Security.Cryptography;
using Holdfast.Postgres.Connecting;
using Holdfast.Postgres.Hosts;
using Holdfast.Postgres.Tables;
using Holdfast.Sessions;
using Npgsql;
using static Holdfast.Postgres.Connecting.Commands;

namespace Holdfast.Postgres.Requests;

/// <summary>Sends batches of commits on one connection. <c>holdfast_commit</c> in schema.sql is the other half.</summary>
/// <remarks>
/// Each batch has a number, and leaves a receipt in its own transaction. So a batch whose answer was lost is simply sent
/// again, to whichever host is the primary then.
/// </remarks>
/// <param name="nowMs">The time by which entries end.</param>
internal sealed class Writer(PrimaryLink link, HostWatch hosts, StoreMetrics metrics, WriteHealth health, Func<long> nowMs)
    : ISender<Commit>
{
    /// <summary>All sessions of a server share a few thousand locks. A larger batch locks its databases instead.</summary>
    private const int KeyLocksMax = 256;

    /// <summary>Old versions of a receipt stay while a long transaction runs, and each one makes the next update slower.</summary>
    private const int BatchesPerId = 1000;

    private const string Sql =
        "SELECT holdfast_commit($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, $17)";

    private long _id = DrawId();
    private long _batch;

    /// <summary>A flush can take minutes, so it comes last and alone.</summary>
    public async Task SendAsync(List<Commit> batch)
    {
        if (batch.FindAll(commit => !commit.Flushes) is [_, ..] quick)
        {
            await SendTogetherAsync(quick).ConfigureAwait(false);
        }

        foreach (Commit flush in batch.Where(commit => commit.Flushes))
        {
            await SendTogetherAsync([flush]).ConfigureAwait(false);
        }
    }

    private async Task SendTogetherAsync(List<Commit> batch)
    {
        metrics.CountBatch("write", batch.Count);
        short[] outcomes = [];
        _batch++;
        WriteResult sent = await link.RunAsync(
                async (connection, primary) => outcomes = await CommitAsync(connection, primary, batch).ConfigureAwait(false),
                batch.Max(commit => commit.Waiting.Deadline),
                batch.Max(commit => commit.Waiting.Patience)
            )
            .ConfigureAwait(false);
        if (sent.Status == StoreStatus.Ok && _batch >= BatchesPerId)
        {
            (_id, _batch) = (DrawId(), 0);
        }

        // Logouts must not fail with the writes beside them. Only a first attempt is known to have changed nothing.
        bool hasValues = batch.Exists(commit => !commit.OnlyDeletes);
        bool triesDeletesAlone = sent.Status == StoreStatus.OutOfSpace && hasValues && !link.HasRepeated;
        List<Commit> deletes = triesDeletesAlone ? batch.FindAll(commit => commit.OnlyDeletes) : [];
        health.Note(sent, hasValues);
        for (int index = 0; index < batch.Count; index++)
        {
            if (!deletes.Contains(batch[index]))
            {
                batch[index]
                    .TrySetResult(
                        sent.Status == StoreStatus.Ok
                            ? ResultOf(outcomes[index])
                            : sent with
                            {
                                Reason = health.FindProblem() ?? sent.Reason,
                            }
                    );
            }
        }

        if (deletes.Count > 0)
        {
            await SendTogetherAsync(deletes).ConfigureAwait(false);
        }
    }

    private static long DrawId() => BinaryPrimitives.ReadInt64LittleEndian(RandomNumberGenerator.GetBytes(sizeof(long)));

    private static WriteResult ResultOf(short outcome) =>
        outcome switch
        {
            0 => WriteResult.Ok,
            1 => WriteResult.Exists,
            2 => WriteResult.NotFound,
            _ => WriteResult.Unavailable("the write reached PostgreSQL after its deadline"),
        };

    private static NpgsqlParameter Column<TRow, T>(IEnumerable<TRow> rows, Func<TRow, T> cell) =>
        Value(rows.Select(cell).ToArray());

    private async Task<short[]> CommitAsync(NpgsqlConnection connection, Primary primary, List<Commit> batch)
    {
        bool isUnconfirmed = false;
        void NoteCancelledWait(object sender, NpgsqlNoticeEventArgs notice) =>
            isUnconfirmed |= notice.Notice.Routine == "SyncRepWaitForLSN"; // the text depends on the server's language

        short[] outcomes;
        connection.Notice += NoteCancelledWait;
        try
        {
            await using NpgsqlBatch transaction = connection.Transaction(Statement(Sql, ArgumentsOf(batch, primary)));
            await using NpgsqlDataReader row = await transaction.ExecuteReaderAsync().ConfigureAwait(false);
            await row.ReadAsync().ConfigureAwait(false);
            outcomes = row.GetFieldValue<short[]>(0);
            await row.NextResultAsync().ConfigureAwait(false); // the answer to COMMIT
        }
        finally
        {
            connection.Notice -= NoteCancelledWait;
        }

        return isUnconfirmed ? throw new IOException("the wait for the synchronous standby was cancelled") : outcomes;
    }

    /// <summary>In the order of the parameters of <c>holdfast_commit</c>.</summary>
    private NpgsqlParameter[] ArgumentsOf(List<Commit> batch, Primary primary)
    {
        List<RowChange> changes = [.. batch.SelectMany(commit => commit.Changes)];
        bool locksDatabases = changes.Count > KeyLocksMax || batch.Exists(commit => commit.Flushes);
        long clockAtZeroMs = hosts.NowMs - (long)hosts.Now.TotalMilliseconds;
        int lastChange = 0;
        return
        [
            Value(_id),
            Value(_batch),
            Value(primary.Timeline),
            Value(nowMs()),
            Value(changes.Select(change => (int)change.Key[0]).Distinct().Order().ToArray()),
            Value(locksDatabases),
            Value(locksDatabases ? [] : changes.Select(change => RowKeys.LockOf(change.Key)).Order().ToArray()),
            Column(batch, commit => lastChange += commit.Changes.Length),
            Column(batch, commit => clockAtZeroMs + (long)commit.Waiting.Deadline.TotalMilliseconds),
            Column(changes, change => (short)change.Kind),
            Column(changes, change => (short)change.Condition),
            Column(changes, change => change.Key),
            Column(changes, change => change.BasisVersion),
            Column(changes, change => change.BasisEndsAtMs),
            Column(changes, change => change.EndsAtMs),
            Column(changes, change => change.Version),
            Column(changes, change => change.Entry),
        ];
    }
}
