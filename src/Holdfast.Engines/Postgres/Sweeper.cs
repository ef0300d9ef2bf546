using Holdfast.Engines.Postgres.Connecting;
using Holdfast.Engines.Postgres.Hosts;
using Holdfast.Engines.Postgres.Requests;
using Holdfast.Engines.Postgres.Tables;
using Holdfast.Engines.Postgres.Vacuum;
using Holdfast.Storage;
using Holdfast.Storage.Sealing;
using Npgsql;
using static Holdfast.Engines.Postgres.Connecting.Commands;

namespace Holdfast.Engines.Postgres;

/// <summary>Removes ended entries and old receipts in small batches. Each instance does, and none waits for a lock.</summary>
/// <remarks>
/// Only the due time of a row is indexed, and its expiry is not. So a renewal can stay within its page (a HOT update). A stub
/// keeps the header and the nonce, which has the TTL. That is why a renewal with another TTL writes an entry of up to 64 KiB
/// again.
/// <para>
/// The index keeps the swept rows while any transaction can see them. So a sweep continues where the last one has ended, and starts
/// over only when the transactions from before the last such start are gone.
/// </para>
/// </remarks>
/// <param name="history">For so long, the stub of an expired session stays.</param>
internal sealed class Sweeper(
    HostWatch hosts,
    Chores chores,
    VacuumWatch vacuum,
    StoreMetrics metrics,
    RemovalClock clock,
    TimeSpan history,
    TimeProvider time,
    ILogger logger
)
{
    /// <summary>The end of a stub, which no clock can bring back to life. Its true end is in the column of the version.</summary>
    public const long StubEndMs = 1;

    private const int BatchRows = 500;

    /// <summary>Only a sweep that starts over removes receipts, and that may be the first for hours.</summary>
    private const int BatchReceipts = 20_000;

    /// <summary>A commit that has just found an entry alive must still find its row.</summary>
    private const long GraceMs = 60_000;

    /// <summary>
    /// A row that is due but was renewed gets its end as the next date. An expired session loses its value, and stays as a stub until
    /// the history is over.
    /// </summary>
    private static readonly string s_entriesSql = $"""
        WITH due AS (
          SELECT key, ends_at_ms BETWEEN 1 AND $1 AS has_ended, ends_at_ms = {StubEndMs} AS is_stub,
            get_byte(key, 0) <> {DatabaseCode.Own} AS is_of_client,
            ends_at_ms > $1 - $3 AND get_byte(key, 0) <> {DatabaseCode.Own} AND length(entry) >= {EntrySeal.EntryBytes(
            0
        )} AS stays
          FROM holdfast_entries WHERE due_at_ms BETWEEN $4 AND $1 ORDER BY due_at_ms LIMIT $2 FOR UPDATE SKIP LOCKED
        ), removed AS (
          DELETE FROM holdfast_entries WHERE key = ANY (ARRAY(SELECT key FROM due WHERE has_ended AND NOT stays))
        ), emptied AS (
          UPDATE holdfast_entries SET ends_at_ms = {StubEndMs}, version = ends_at_ms, due_at_ms = ends_at_ms + $3,
            entry = substring(entry FOR length({KeyListing.HeaderSql}) + {Cipher.NonceBytes})
          WHERE key = ANY (ARRAY(SELECT key FROM due WHERE has_ended AND stays))
        ), postponed AS (
          UPDATE holdfast_entries SET due_at_ms = nullif(ends_at_ms, 0) WHERE key = ANY (ARRAY(SELECT key FROM due WHERE NOT has_ended))
        )
        SELECT count(*), count(*) FILTER (WHERE has_ended AND NOT is_stub),
          count(*) FILTER (WHERE has_ended AND NOT is_stub AND is_of_client) FROM due
        """;

    /// <summary>Where the next batch must begin. That includes the rows that were skipped because of a lock.</summary>
    private const string RestSql = "SELECT coalesce(min(due_at_ms), $2) FROM holdfast_entries WHERE due_at_ms BETWEEN $1 AND $2";

    /// <summary>The last logout before <c>$2</c> stays, because an instance may still look for it.</summary>
    private const string ReceiptsSql = $"""
        DELETE FROM holdfast_receipts WHERE $1 > 0 AND writer IN (
          SELECT writer FROM holdfast_receipts WHERE written_at < $2 AND writer IS DISTINCT FROM (
            SELECT writer FROM holdfast_receipts WHERE written_at < $2 AND {BatchReceipt.OfLogoutsSql} LIMIT 1)
          LIMIT $1 FOR UPDATE SKIP LOCKED)
        """;

    /// <summary>No batch is repeated for that long.</summary>
    private static readonly TimeSpan s_receiptsKeptFor = TimeSpan.FromHours(2);

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(5);

    private volatile Progress _progress = new(default, 0);

    /// <summary>A search for due rows may begin at this time.</summary>
    public long SweptUntilMs(Primary primary) =>
        _progress is var swept && swept.Server == primary.Answer.StartedAt ? swept.UntilMs : 0;

    public async Task RunAsync()
    {
        string? reported = null;
        while (true)
        {
            await Task.Delay(s_interval, time, hosts.Stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (hosts.Stopping.IsCancellationRequested)
            {
                return;
            }

            // The lack of a primary that takes writes is reported elsewhere.
            if (hosts.PrimaryAnswer is not { IsReadOnly: false })
            {
                continue;
            }

            string? problem = (await SweepAsync().ConfigureAwait(false)).Reason;
            if (
                problem is not null
                && problem != reported
                && hosts.FindObstacle() is null
                && !hosts.Stopping.IsCancellationRequested
            )
            {
                logger.SweepFailed(problem);
            }

            reported = problem;
        }
    }

    /// <summary>Goes on until no row is due. A full disk has no room for stubs.</summary>
    public async Task<WriteResult> SweepAsync()
    {
        VacuumAnswer? horizon = await vacuum.AskAsync().ConfigureAwait(false);
        WriteResult result = await SweepAsync(horizon, (long)history.TotalMilliseconds).ConfigureAwait(false);
        return result.Status == StoreStatus.OutOfSpace ? await SweepAsync(horizon, historyMs: 0).ConfigureAwait(false) : result;
    }

    private async Task<WriteResult> SweepAsync(VacuumAnswer? horizon, long historyMs)
    {
        bool startsOver = horizon is null || horizon.OldestXid >= _progress.StartXid;
        long due;
        WriteResult result;
        do
        {
            due = 0;
            result = await chores.RunAsync(SweepBatchAsync, CancellationToken.None).ConfigureAwait(false);
        } while (result.Status == StoreStatus.Ok && due == BatchRows);

        return result;

        // A sweep that is lost is made again. So it waits for no standby, and holds no row meanwhile.
        // It does flush its commit, because a flush in the background can leave the WAL of a standby ending inside a record.
        async Task SweepBatchAsync(NpgsqlConnection connection, Primary primary)
        {
            startsOver |= _progress.Server != primary.Answer.StartedAt;
            Progress progress = startsOver ? new(primary.Answer.StartedAt, horizon?.NextXid ?? 0) : _progress;
            long untilMs = clock.Read().CertainMs - GraceMs;
            DateTime oldReceipts = DateTimeOffset.FromUnixTimeMilliseconds(hosts.NowMs).UtcDateTime - s_receiptsKeptFor;
            await using NpgsqlBatch transaction = connection.Transaction(
                primary.Guard(),
                Statement("SET LOCAL synchronous_commit = local"),
                Statement(ReceiptsSql, Value(startsOver ? BatchReceipts : 0), Value(oldReceipts)),
                Statement($"SELECT {UseIndexesSql}"),
                Statement(s_entriesSql, Value(untilMs), Value(BatchRows), Value(historyMs), Value(progress.UntilMs)),
                Statement(RestSql, Value(progress.UntilMs), Value(untilMs))
            );
            await using NpgsqlDataReader row = await transaction.ExecuteReaderAsync().ConfigureAwait(false);
            await primary.ConfirmAsync(row).ConfigureAwait(false);
            await row.NextResultAsync().ConfigureAwait(false);
            await row.ReadAsync().ConfigureAwait(false);
            due = row.GetInt64(0);
            metrics.CountRemoved(row.GetInt64(1));
            long expiredKeys = row.GetInt64(2);
            await row.NextResultAsync().ConfigureAwait(false);
            await row.ReadAsync().ConfigureAwait(false);
            progress = progress with { UntilMs = row.GetInt64(0) };
            await row.NextResultAsync().ConfigureAwait(false); // the commit
            metrics.CountExpiredKeys(expiredKeys);
            (_progress, startsOver) = (progress, false);
        }
    }

    /// <param name="Server">Another server may have lost the last sweeps.</param>
    /// <param name="StartXid">The id of the next transaction when a sweep last started over.</param>
    /// <param name="UntilMs">The rows that were due earlier are swept.</param>
    private sealed record Progress(DateTimeOffset Server, long StartXid, long UntilMs = 0);
}
