using System.Buffers.Binary;
using System.Security.Cryptography;
using Holdfast.Engines.Postgres.Connecting;
using Holdfast.Engines.Postgres.Hosts;
using Holdfast.Engines.Postgres.Tables;
using Holdfast.Engines.Postgres.Vacuum;
using Holdfast.Storage;
using Npgsql;
using static Holdfast.Engines.Postgres.Connecting.Commands;

namespace Holdfast.Engines.Postgres.Requests;

/// <summary>Sends batches of commits on one connection. <c>holdfast_commit</c> in schema.sql is the other half.</summary>
/// <remarks>
/// Each batch has a number, and leaves a receipt in its own transaction. So a batch whose answer was lost is simply sent
/// again, to whichever host is the primary then. If its time runs out first, the receipt is read before the next batch replaces it.
/// <para>
/// After a timeout, the writer could safely go on under a new id. But each new id would leave another backend waiting for a lost
/// standby.
/// </para>
/// </remarks>
/// <param name="nowMs">The time by which entries end.</param>
internal sealed class BatchWriter(
    PrimaryLink link,
    HostWatch hosts,
    VacuumWatch vacuum,
    StoreMetrics metrics,
    WriteHealth health,
    StandbyWait standbys,
    Func<long> nowMs
) : ISender<PostgresCommit>
{
    /// <summary>All sessions of a server share a few thousand locks. A larger batch locks its databases instead.</summary>
    public const int KeyLocksMax = 256;

    /// <summary>Old versions of a receipt stay while a long transaction runs, and each one makes the next update slower.</summary>
    private const int BatchesPerId = 1000;

    /// <summary>Another server than the primary does nothing, and returns no row. Neither does a table that a restore has just replaced.</summary>
    private const string Sql = $"""
        SELECT holdfast_commit($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, $17), clock_timestamp(),
          {Markers.EntriesFileSql}, {DurableCommitSql}
        WHERE pg_postmaster_start_time() = $18 AND coalesce({Markers.EntriesFileSql}, $19) = $19
        """;

    /// <summary>While the primary's clock is wrong, a receipt gets the store's time, or it would be swept too early or count as the newest.</summary>
    private const string RedateSql =
        "UPDATE holdfast_receipts SET written_at = to_timestamp($2::float8 / 1000) WHERE writer = $1 AND pg_postmaster_start_time() = $3";

    /// <summary>Well before the sweeper would remove the row.</summary>
    private static readonly TimeSpan s_spareRenewal = TimeSpan.FromMinutes(30);

    /// <summary>A full disk has no room for a new receipt. So logouts then use this one, whose row was written while there was room.</summary>
    private readonly long _spare = BatchReceipt.UndatedWriter(DrawId());
    private TimeSpan _spareDueAt;
    private long _batchOfNextId = BatchesPerId;
    private long _id = DrawId();
    private long _batch;
    private SentBatch? _inDoubt;

    /// <summary>A flush can take minutes, so it comes last and alone. Blocked commits must not block those of other databases.</summary>
    public async Task SendAsync(List<PostgresCommit> batch)
    {
        if (batch.Exists(commit => commit.Resolves is not null))
        {
            List<PostgresCommit> questions = batch.FindAll(commit => commit.Resolves is not null);
            WriteResult resolved = await ResolveAsync(questions.Select(question => question.Resolves!), questions)
                .ConfigureAwait(false);
            questions.ForEach(question => question.TrySetResult(resolved));
            batch = batch.FindAll(commit => commit.Resolves is null);
        }

        if (batch.FindAll(commit => !commit.Flushes && !commit.WasBlocked) is [_, ..] quick)
        {
            await SendTogetherAsync(quick).ConfigureAwait(false);
        }

        foreach (var blocked in batch.FindAll(commit => commit.WasBlocked).GroupBy(commit => commit.DatabaseLocks))
        {
            await SendTogetherAsync([.. blocked]).ConfigureAwait(false);
        }

        foreach (PostgresCommit flush in batch.Where(commit => commit.Flushes))
        {
            await SendTogetherAsync([flush]).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Sends the batches in doubt again, without their changes. One that was applied returns its receipt. Any other leaves a
    /// receipt now, so that it can no longer be applied.
    /// </summary>
    private async Task<WriteResult> ResolveAsync(IEnumerable<SentBatch> doubts, List<PostgresCommit> waiting)
    {
        foreach (SentBatch doubt in doubts)
        {
            WriteResult sent = doubt.IsResolved ? WriteResult.Ok : await RunAsync(doubt, [], waiting).ConfigureAwait(false);
            if (sent.Status != StoreStatus.Ok)
            {
                health.Note(sent, hasValues: false);
                return sent with { Reason = health.FindProblem() ?? sent.Reason };
            }
        }

        return WriteResult.Ok;
    }

    /// <param name="commits">Empty to apply nothing.</param>
    /// <param name="waiting">The requests whose time it may take.</param>
    private async Task<WriteResult> RunAsync(SentBatch batch, List<PostgresCommit> commits, List<PostgresCommit> waiting)
    {
        (short[] Outcomes, BatchReceipt? Receipt) answer = ([], null);
        WriteResult sent = await link.RunAsync(
                async (connection, primary) =>
                    answer = await CommitAsync(connection, primary, batch, commits).ConfigureAwait(false),
                waiting.Max(commit => commit.Waiting.Deadline),
                waiting.Max(commit => commit.Waiting.Patience),
                () => waiting.Exists(commit => !commit.Task.IsCompleted)
            )
            .ConfigureAwait(false);

        // Not earlier: the answer of a primary that was replaced meanwhile does not count.
        if (sent.Status == StoreStatus.Ok)
        {
            if (answer.Receipt!.MayBeLogout)
            {
                hosts.Acknowledged(answer.Receipt);
            }

            batch.Resolve(answer.Outcomes);
        }

        return sent;
    }

    private async Task SendTogetherAsync(List<PostgresCommit> batch)
    {
        if (
            _inDoubt is not null
            && await ResolveAsync([_inDoubt], batch).ConfigureAwait(false) is { Status: not StoreStatus.Ok } obstacle
        )
        {
            batch.ForEach(commit => commit.TrySetResult(obstacle));
            return;
        }

        Invariant.Check(_inDoubt is null or { IsResolved: true }); // this batch replaces the receipt of that one
        Invariant.Check(batch.Count == 1 || !batch.Exists(commit => commit.Flushes));
        metrics.CountBatch("write", batch.Count);
        SentBatch numbered = new(WriterOf(batch), ++_batch, batch.Count);
        WriteResult sent = await RunAsync(numbered, batch, batch).ConfigureAwait(false);
        if (!link.HasRepeated || batch.TrueForAll(commit => commit.Sent is null))
        {
            numbered.ResolveAsSkipped(); // changes nothing after a success
        }

        _inDoubt = numbered.IsResolved ? null : numbered;
        if (sent.Status == StoreStatus.Ok && _batch >= _batchOfNextId && !health.IsDiskFull)
        {
            (_id, _batchOfNextId) = (DrawId(), _batch + BatchesPerId);
        }

        if (sent.Status == StoreStatus.Ok && numbered.Writer == _spare)
        {
            _spareDueAt = hosts.Now + s_spareRenewal;
        }

        // Logouts must not fail with the writes beside them. Only a first attempt is known to have changed nothing.
        bool triesRemovalsAlone = sent.Status == StoreStatus.OutOfSpace && batch.Count > 1 && !link.HasRepeated;
        List<PostgresCommit> removals = triesRemovalsAlone ? batch.FindAll(commit => commit.OnlyRemoves) : [];
        health.Note(sent, hasValues: batch.Exists(commit => !commit.OnlyRemoves));
        for (int index = 0; index < batch.Count; index++)
        {
            if (!removals.Contains(batch[index]))
            {
                batch[index]
                    .TrySetResult(
                        sent.Status == StoreStatus.Ok
                            ? numbered.ResultAt(index)
                            : sent with
                            {
                                Reason = health.FindProblem() ?? sent.Reason,
                            }
                    );
            }
        }

        foreach (PostgresCommit removal in removals)
        {
            await SendTogetherAsync([removal]).ConfigureAwait(false);
        }
    }

    private long WriterOf(List<PostgresCommit> batch)
    {
        if (!batch.Exists(commit => Array.Exists(commit.Changes, change => change.MayLogOut)))
        {
            return BatchReceipt.HarmlessWriter(_id);
        }

        TimeSpan left = batch.Max(commit => commit.Waiting.Deadline) - hosts.Now;
        return health.IsDiskFull || hosts.Now >= _spareDueAt
            ? _spare
            : BatchReceipt.DatedWriter(_id, hosts.NowMs + (long)left.TotalMilliseconds);
    }

    private static long DrawId() => BinaryPrimitives.ReadInt64LittleEndian(RandomNumberGenerator.GetBytes(sizeof(long)));

    private static NpgsqlParameter Column<TRow, T>(IEnumerable<TRow> rows, Func<TRow, T> cell) =>
        Value(rows.Select(cell).ToArray());

    private async Task<(short[] Outcomes, BatchReceipt Receipt)> CommitAsync(
        NpgsqlConnection connection,
        Primary primary,
        SentBatch batch,
        List<PostgresCommit> commits
    )
    {
        bool isUnconfirmed = false;
        void NoteCancelledWait(object sender, NpgsqlNoticeEventArgs notice) =>
            isUnconfirmed |= notice.Notice.Routine == "SyncRepWaitForLSN"; // the text depends on the server's language

        (short[], BatchReceipt) answer;
        long? rightTimeMs = hosts.Clock.PrimaryAheadMs == 0 ? null : hosts.NowMs;
        NpgsqlBatchCommand[] redating = rightTimeMs is { } ms
            ? [Statement(RedateSql, Value(batch.Writer), Value(ms), Value(primary.Answer.StartedAt.UtcDateTime))]
            : [];
        connection.Notice += NoteCancelledWait;
        try
        {
            await using NpgsqlBatch transaction = connection.Transaction([
                .. vacuum.ListHints(),
                Statement(Sql, ArgumentsOf(batch, commits, primary)),
                .. redating,
            ]);
            if (primary.IsDirect)
            {
                await transaction.PrepareAsync().ConfigureAwait(false);
            }

            await using NpgsqlDataReader row = await transaction.ExecuteReaderAsync().ConfigureAwait(false);
            if (!await row.ReadAsync().ConfigureAwait(false))
            {
                throw new IOException($"{Primary.OtherServer}, or the table of sessions was just replaced");
            }

            Primary.ConfirmTable(row.GetFieldValue<long?>(2), primary.EntriesFile); // the commit may have waited for the restore's lock
            DateTimeOffset writtenAt = rightTimeMs is { } at ? DateTimeOffset.FromUnixTimeMilliseconds(at) : row.GetDateTime(1);
            answer = (row.GetFieldValue<short[]>(0), new BatchReceipt(batch.Writer, batch.Number, writtenAt));
            await row.NextResultAsync().ConfigureAwait(false); // the answer to COMMIT
        }
        catch (PostgresException error)
            when (error.SqlState == PostgresErrorCodes.QueryCanceled && commits is [{ Flushes: true }])
        {
            throw new HopelessException(
                $"the flush has deleted nothing: {error.MessageText}. If it needs longer, raise statement_timeout for Holdfast's user",
                error
            );
        }
        finally
        {
            connection.Notice -= NoteCancelledWait;
        }

        if (isUnconfirmed)
        {
            throw new IOException("the wait for the synchronous standby was cancelled");
        }

        // A batch without commits asks for an earlier one, which may have been a logout.
        if (commits is [] || commits.Exists(commit => Array.Exists(commit.Changes, change => change.NeedsStandby)))
        {
            await standbys.WaitAsync(connection, primary).ConfigureAwait(false);
        }

        health.NoteConfirmed(primary.Answer);
        return answer;
    }

    /// <summary>In the order of the parameters of <c>holdfast_commit</c>.</summary>
    private NpgsqlParameter[] ArgumentsOf(SentBatch batch, List<PostgresCommit> commits, Primary primary)
    {
        List<RowChange> changes = [.. commits.SelectMany(commit => commit.Changes)];
        List<RowChange> locked = changes.FindAll(change => change.NeedsLock);
        bool locksDatabases = locked.Count > KeyLocksMax || commits.Exists(commit => commit.Flushes);
        long clockAtZeroMs = hosts.Clock.PrimaryNowMs(TimeSpan.Zero);

        // The function skips a commit whose deadline stays 0.
        (int[] lastChanges, long[] deadlinesMs) = (new int[batch.Commits], new long[batch.Commits]);
        for (int place = 0, lastChange = 0; place < commits.Count; place++)
        {
            PostgresCommit commit = commits[place];
            lastChanges[place] = lastChange += commit.Changes.Length;
            deadlinesMs[place] = commit.TrySend(batch, place)
                ? clockAtZeroMs + (long)commit.Waiting.Deadline.TotalMilliseconds
                : 0;
        }

        return
        [
            Value(batch.Writer),
            Value(batch.Number),
            Value(primary.Answer.Timeline!.Value),
            Value(nowMs()),
            Value(locked.Select(change => RowKeys.DatabaseLockOf(change.Key)).Distinct().Order().ToArray()),
            locksDatabases
                ? Value(true)
                : new NpgsqlParameter { NpgsqlDbType = NpgsqlTypes.NpgsqlDbType.Boolean, Value = DBNull.Value },
            Value(locksDatabases ? [] : locked.Select(change => RowKeys.LockOf(change.Key)).Order().ToArray()),
            Value(lastChanges),
            Value(deadlinesMs),
            Column(changes, change => (short)change.KindOfRow),
            Column(changes, change => (short)change.Condition),
            Column(changes, change => change.Key),
            Column(changes, change => change.BasisVersion),
            Column(changes, change => change.BasisEndsAtMs),
            Column(changes, change => change.EndsAtMs),
            Column(changes, change => change.Version),
            Column(changes, change => change.Entry),
            Value(primary.Answer.StartedAt.UtcDateTime),
            Value(primary.EntriesFile!.Value),
        ];
    }
}
