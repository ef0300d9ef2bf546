using Holdfast.Records;
using Holdfast.Storage;
using Holdfast.Threading;

namespace Holdfast.Users;

/// <summary>Keeps <see cref="IndexHead.CompleteFromMs"/> true. Use it from one thread at a time.</summary>
/// <remarks>
/// A session without a row enters at its next use. So once the index is kept, it is complete when the last entry that may be such a
/// session has expired. One walk over the headers of the entries finds that time.
/// </remarks>
public sealed class CompletenessWatch(UserIndex index, TimeProvider time)
{
    private const int EntriesPerPage = 2000;
    private const int TicksPerRead = 60;

    /// <summary>Stands in for the TTL of sessions that have none, or whose store cannot be walked.</summary>
    private const long UsualLongestTtlMs = 30 * TimeSpan.MillisecondsPerDay;

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_pauseAfterFailure = TimeSpan.FromSeconds(10);

    private readonly RecordStore _records = new(index.Store);
    private long _ticks;
    private bool _hasStarted;
    private bool _hasNotedObstacle;

    private IEntryStore Store => index.Store;

    public async Task RunAsync(CancellationToken stopping)
    {
        await (index.Roster.Own is null ? Task.CompletedTask : index.Roster.FirstRound.WaitAsync(stopping));
        while (true)
        {
            var pause = s_interval;
            try
            {
                await TickAsync(stopping);
            }
            catch (StoreFailedException)
            {
                pause = s_pauseAfterFailure; // the status reports a storage that fails
            }

            await time.DelayToTickAsync(pause, stopping);
        }
    }

    /// <summary>The work of one second. As a rule, it needs no storage.</summary>
    /// <exception cref="StoreFailedException">The storage has failed.</exception>
    private async Task TickAsync(CancellationToken cancellationToken)
    {
        if (index.Obstacle is not null)
        {
            if (!_hasNotedObstacle)
            {
                await UpdateAsync(
                    head => head with { CompleteFromMs = IndexHead.NotExamined },
                    creates: false,
                    cancellationToken
                );
                _hasNotedObstacle = true;
            }

            return;
        }

        if (!_hasStarted)
        {
            await UpdateAsync(head => head.For(index.Attributes), creates: true, cancellationToken);
        }
        else if (index.Roster.Own is not null && ++_ticks % TicksPerRead == 0)
        {
            await UpdateAsync(head => head, creates: false, cancellationToken); // the status names the applications of all instances
        }

        (_hasStarted, _hasNotedObstacle) = (true, false);
        if (index.Head is not { CompleteFromMs: not IndexHead.NotExamined })
        {
            var epoch = (await UpdateAsync(head => head, creates: true, cancellationToken))!.Epoch;
            var lastExpiryMs = await FindLastExpiryAsync(epoch, cancellationToken);
            await UpdateAsync(
                head => head.Epoch == epoch && index.Obstacle is null ? head with { CompleteFromMs = lastExpiryMs } : head,
                creates: false,
                cancellationToken
            );
        }

        if (index.Queue.GapUntilMs is var gapMs && gapMs > index.Head?.CompleteFromMs)
        {
            await UpdateAsync(
                head => head with { CompleteFromMs = Math.Max(head.CompleteFromMs, gapMs) },
                creates: false,
                cancellationToken
            );
        }
    }

    /// <summary>The time after which a session with this expiry no longer counts as missing.</summary>
    public static long EndOfGap(long expiresAtMs, long nowMs) =>
        expiresAtMs == 0 ? nowMs + UsualLongestTtlMs : Math.Min(expiresAtMs, OwnerStamp.Forever);

    /// <summary>Returns null if there is no head, and none was created.</summary>
    private async Task<IndexHead?> UpdateAsync(
        Func<IndexHead, IndexHead> change,
        bool creates,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            IndexEdit edit = new(index, key => Store.ReadAsync(key, cancellationToken), cancellationToken);
            var head = await edit.ReadHeadAsync();
            await Task.Yield(); // an answer comes on a thread that serves clients
            if (edit.HasChanges && !creates)
            {
                return null;
            }

            edit.Head = change(head) is var changed && changed != head ? changed : head;
            if (!edit.HasChanges || await _records.TryCommitAsync([.. edit.ListRecordChanges()], cancellationToken))
            {
                return index.Head = edit.Head;
            }
        }
    }

    /// <summary>Returns 0 if no entry can be a session without a row.</summary>
    private async Task<long> FindLastExpiryAsync(uint epoch, CancellationToken cancellationToken)
    {
        if (!index.HasStamps || Store.Capabilities.Listing is not { } listing)
        {
            return await HasKeysAsync(cancellationToken) ? EndOfGap(expiresAtMs: 0, Store.NowMs) : 0;
        }

        var (result, databases) = await Store.Capabilities.FindDatabasesAsync(cancellationToken);
        result.ThrowIfFailed();
        var lastMs = 0L;
        foreach (var database in databases)
        {
            var cursor = 0L;
            do
            {
                var page = await listing.ListAsync(database, cursor, EntriesPerPage, cancellationToken);
                page.Result.ThrowIfFailed();
                var unindexed = (page.Heads ?? []).Where(head => head.MayBeSession && !HasRow(head, epoch));
                lastMs = unindexed.Aggregate(lastMs, (last, head) => Math.Max(last, EndOfGap(head.EndsAtMs, Store.NowMs)));
                cursor = page.Cursor;
            } while (cursor != 0 && index.Obstacle is null);
        }

        return lastMs;
    }

    /// <summary>While the index has rested, a renewal may have taken a session beyond its row.</summary>
    private static bool HasRow(StoredHead head, uint epoch) =>
        head.Header.Owners is { } stamp && stamp.Epoch == epoch && Coverage.IsSafe(stamp.CoveredUntilMs, head.EndsAtMs);

    /// <summary>Reads only the first rows of each table. It takes a table that has more for one with keys of clients.</summary>
    private async Task<bool> HasKeysAsync(CancellationToken cancellationToken)
    {
        if (Store.Capabilities.TableScan is not { } scan)
        {
            return true;
        }

        for (var table = 0; table < scan.Tables; table++)
        {
            var (result, keys, cursor) = await scan.ScanAsync(table, cursor: 0, cancellationToken);
            result.ThrowIfFailed();
            if (cursor != 0 || keys.Any(key => Databases.DatabaseOf(key.Utf8.Span) is not null))
            {
                return true;
            }
        }

        return false;
    }
}
