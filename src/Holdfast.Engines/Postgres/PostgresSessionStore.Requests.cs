using System.Runtime.CompilerServices;
using Holdfast.Engines.Postgres.Requests;
using Holdfast.Storage;

namespace Holdfast.Engines.Postgres;

/// <content>How a request enters its queue, waits, and ends.</content>
internal sealed partial class PostgresSessionStore
{
    private static EntryResult SingleEntry(Snapshot read) =>
        read.Entries is [var entry]
            ? new EntryResult(entry is null ? StoreStatus.NotFound : StoreStatus.Ok, entry) { Expired = read.Expired?[0] }
            : EntryResult.Failed(read.Result);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<T> SendAsync<T>(Read read, Func<Snapshot, T> select, CancellationToken cancellationToken)
    {
        if (await EnqueueAsync(_reads, read, cancellationToken).ConfigureAwait(false) is { } obstacle)
        {
            return select(Snapshot.Failed(WriteResult.Unavailable(obstacle)));
        }

        if (StandbyReads is { } standbys)
        {
            await standbys.HedgeAsync(read, cancellationToken).ConfigureAwait(false);
        }

        await WaitAsync(read.Task, read.Waiting, cancellationToken);

        // A request that is complete is not sent any more.
        if (!read.Task.IsCompleted && read.TrySetResult(Snapshot.Failed(WriteResult.Unavailable(ExplainWait(isWrite: false)))))
        {
            cancellationToken.ThrowIfCancellationRequested();
        }

        Snapshot snapshot = await read.Task.ConfigureAwait(false);
        long nowMs = NowMs;
        for (int index = 0; index < snapshot.Entries.Length; index++)
        {
            _recent.Remember(read.RowKeys[index], snapshot.Entries[index], nowMs);
        }

        return select(snapshot);
    }

    private ValueTask<WriteResult> CommitAsync(RowChange[] rows, bool callerWaits, CancellationToken cancellationToken)
    {
        TimeSpan patience = rows is [{ Kind: ChangeKind.Flush }, ..] ? s_flushPatience : _options.Timeout;
        PostgresCommit commit = new(rows, WaitingFor(patience, rows.Length)) { CallerWaits = callerWaits };
        return callerWaits && commit.LocksDatabases
            ? new(_lockWaits.SendLockingAsync(commit, cancellationToken))
            : SendAsync(commit, cancellationToken);
    }

    /// <summary>A bulk delete or a removal of many items has thousands of rows, and gets more time.</summary>
    private Waiting WaitingFor(TimeSpan patience, int rows = 1) =>
        new(Hosts.Now, patience + TimeSpan.FromSeconds(rows / 1000), _options.CompletesInline);

    private async ValueTask<WriteResult> SendAsync(PostgresCommit commit, CancellationToken cancellationToken)
    {
        if (await EnqueueAsync(_commits, commit, cancellationToken).ConfigureAwait(false) is { } obstacle)
        {
            return WriteResult.Unavailable(obstacle);
        }

        await WaitAsync(commit.Task, commit.Waiting, cancellationToken);
        if (!commit.Task.IsCompleted)
        {
            commit.Withdraw();
            if (commit.Sent is not null)
            {
                // PostgreSQL can apply it until its deadline. After an earlier error, it could undo the logout that follows.
                await WaitAsync(commit.Task, commit.Waiting, CancellationToken.None);
            }

            // A writer may have just failed it, because it was withdrawn.
            if (commit.TrySetResult(WriteResult.Unavailable(ExplainWait(isWrite: true))) || commit.Sent is null)
            {
                cancellationToken.ThrowIfCancellationRequested();
            }
        }

        WriteResult result = await commit.Task.ConfigureAwait(false);
        if (result == LockedDatabase.Result && !commit.WasBlocked)
        {
            return await _lockWaits.ResendWhileBlockedAsync(commit, cancellationToken).ConfigureAwait(false);
        }

        _recent.NoteCommit(commit.Changes, result, NowMs);
        return result.IsOutage() && commit.Sent is var (batch, place) ? ResultOf(batch, place, result) : result;
    }

    /// <summary>The result of a commit that was sent: what its receipt says, or else a doubt.</summary>
    private WriteResult ResultOf(SentBatch batch, int place, WriteResult failure) =>
        batch.IsResolved
            ? batch.ResultAt(place)
            : failure.InDoubt(async cancellationToken =>
            {
                PostgresCommit question = new([], WaitingFor(_options.Timeout)) { Resolves = batch };
                return ResultOf(batch, place, await SendAsync(question, cancellationToken).ConfigureAwait(false));
            });

    /// <summary>Returns why the request is not in the queue, or null.</summary>
    private async ValueTask<string?> EnqueueAsync<TRequest, TResult>(
        Gatherer<TRequest, TResult> queue,
        TRequest request,
        CancellationToken cancellationToken
    )
        where TRequest : PostgresRequest<TResult>
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (!_opening.IsDone && await _opening.AdmitEarlyAsync(cancellationToken).ConfigureAwait(false) is { } obstacle)
        {
            return obstacle;
        }

        return queue.TryAdd(request) ? null : $"too many requests wait: {ExplainWait(request is PostgresCommit)}";
    }

    /// <summary>Ends with the request, at its deadline, or when the caller gives up. It throws nothing.</summary>
    private ConfiguredTaskAwaitable WaitAsync(Task request, Waiting waiting, CancellationToken cancellationToken)
    {
        TimeSpan left = waiting.Deadline - Hosts.Now;
        return request
            .WaitAsync(left > TimeSpan.Zero ? left : TimeSpan.Zero, _time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private string ExplainWait(bool isWrite) =>
        Hosts.FindObstacle()
        ?? (isWrite ? _writeHealth.FindProblem() : null)
        ?? Hosts.Refusal
        ?? _links.Select(link => link.LastFailure).FirstOrDefault(failure => failure is not null)
        ?? "PostgreSQL did not answer within postgres.timeout";
}
