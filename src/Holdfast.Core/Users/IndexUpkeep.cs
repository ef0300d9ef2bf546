using Holdfast.Records;
using Holdfast.Storage;
using Holdfast.Threading;
using Holdfast.Transactions.Logouts;

namespace Holdfast.Users;

/// <summary>Does the jobs of the <see cref="IndexQueue"/>. Thread-safe.</summary>
public sealed class IndexUpkeep(UserIndex index, TimeProvider time)
{
    /// <summary>So many jobs share a commit of the store.</summary>
    private const int JobsAtOnce = 32;

    /// <summary>A job that meets more conflicts belongs to a busy session or user, who will queue it again.</summary>
    private const int MaxAttempts = 8;

    private static readonly TimeSpan s_pauseAfterFailure = TimeSpan.FromSeconds(2);

    private readonly RecordStore _records = new(index.Store);

    private IEntryStore Store => index.Store;

    public async Task RunAsync(CancellationToken stopping)
    {
        while (await index.Queue.Jobs.WaitToReadAsync(stopping))
        {
            if (!await TryWorkAsync(stopping))
            {
                await time.DelayToTickAsync(s_pauseAfterFailure, stopping);
            }
        }
    }

    /// <summary>Does some of the waiting jobs. Returns false if the storage has failed one.</summary>
    private async Task<bool> TryWorkAsync(CancellationToken cancellationToken)
    {
        List<IndexJob> jobs = [];
        while (jobs.Count < JobsAtOnce && index.Queue.Jobs.TryRead(out var job))
        {
            jobs.Add(job);
        }

        // The jobs of one user would only conflict with each other.
        var results = await Task.WhenAll(
            jobs.GroupBy(job => job is IndexJob.NoteEnd end ? end.Owner : (object)job)
                .Select(async ofUser =>
                {
                    var hasWorked = true;
                    foreach (var job in ofUser)
                    {
                        hasWorked &= await TryDoAsync(job, cancellationToken);
                    }

                    return hasWorked;
                })
        );
        return Array.TrueForAll(results, hasWorked => hasWorked);
    }

    private async Task<bool> TryDoAsync(IndexJob job, CancellationToken cancellationToken)
    {
        try
        {
            for (var attempt = 0; attempt < MaxAttempts && index.Obstacle is null; attempt++)
            {
                await Task.Yield(); // an answer comes on a thread that serves clients
                IndexEdit edit = new(index, key => Store.ReadAsync(key, cancellationToken), cancellationToken);
                var isDone = job switch
                {
                    IndexJob.Enter(var key) => await TryEnterAsync(edit, key, cancellationToken),
                    IndexJob.NoteEnd end => await TryNoteEndAsync(edit, end, cancellationToken),
                    IndexJob.Tidy(var owner, var database) => await TryTidyAsync(edit, owner, database, cancellationToken),
                };
                if (isDone)
                {
                    break;
                }
            }

            return true;
        }
        catch (StoreFailedException failure)
        {
            return failure.IsDamaged; // the status reports a storage that fails
        }
        finally
        {
            index.Queue.NoteDone(job);
        }
    }

    /// <summary>The stamp goes into the entry as a renewal that keeps the expiry. So the session keeps its version, and no WATCH notices.</summary>
    private async Task<bool> TryEnterAsync(IndexEdit edit, SessionKey key, CancellationToken cancellationToken)
    {
        var epoch = (await edit.ReadHeadAsync()).Epoch;
        var read = await _records.ReadEntriesAsync([key], withValues: true, cancellationToken);
        read.Result.ThrowIfFailed();
        using var value = read.Entries[0]?.Value;
        var nowMs = Store.NowMs;
        if (
            read.Entries[0] is not { } entry
            || (entry.Owners?.Epoch == epoch && Coverage.IsCurrent(entry.Owners.CoveredUntilMs, entry.EndsAtMs))
        )
        {
            return true;
        }

        if (index.Recognize(key, entry) is not { } session || index.UsersOf(key, session) is not [_, ..] users)
        {
            index.Seen.NoteGuest(key, entry.Version, nowMs);
            return true;
        }

        var row = index.RowOf(key, entry.EndsAtMs, nowMs);
        row = await KeepCoverageAsync(edit, users, entry.TtlSeconds > 0 ? row with { TtlSeconds = entry.TtlSeconds } : row);
        foreach (var (application, owner) in users)
        {
            edit[owner] = edit[owner].Enter(row, continues: true);
            edit.Head = edit.Head.With(application, row.CoveredUntilMs, nowMs);
        }

        OwnerStamp stamp = new(UserIndex.OwnersOf(users), epoch, row.CoveredUntilMs);
        Change restamp = new(ChangeKind.Renew, key, Condition.Unchanged)
        {
            Basis = entry,
            EndsAtMs = entry.EndsAtMs,
            Slack = entry.Slack,
            GrantedTtlSeconds = entry.TtlSeconds,
            Leeway = Leeway.None,
            IsSession = true,
            Owners = stamp,
        };
        if (!await TryCommitAsync(edit, index.HasStamps ? [restamp] : [], cancellationToken))
        {
            return false;
        }

        index.Head = edit.Head;
        index.Seen.NoteUser(key, stamp, nowMs);
        return true;
    }

    /// <summary>Without stamps, each instance checks a session again after a while. That needs no write if its rows still cover it.</summary>
    private static async ValueTask<IndexedSession> KeepCoverageAsync(IndexEdit edit, User[] users, IndexedSession row)
    {
        var coveredUntilMs = long.MaxValue;
        foreach (var user in users)
        {
            coveredUntilMs = Math.Min(
                coveredUntilMs,
                (await edit.ReadAsync(user.Owner)).LastRowOf(row.Digest)?.CoveredUntilMs ?? 0
            );
        }

        return Coverage.IsCurrent(coveredUntilMs, row.ExpiresAtMs) ? row with { CoveredUntilMs = coveredUntilMs } : row;
    }

    private async Task<bool> TryNoteEndAsync(IndexEdit edit, IndexJob.NoteEnd job, CancellationToken cancellationToken)
    {
        var record = await edit.ReadAsync(job.Owner);
        var read = await _records.ReadEntriesAsync([job.Key], withValues: !index.HasStamps, cancellationToken);
        read.Result.ThrowIfFailed();
        using var value = read.Entries[0]?.Value;
        var isLiveAgain = read.Entries[0] is { } entry && index.OwnersOf(job.Key, entry).Contains(job.Owner);
        edit[job.Owner] = record.NoteEnd(Tombstones.DigestOf(job.Key), job.End, isLiveAgain);
        return await TryCommitAsync(edit, [], cancellationToken);
    }

    private async Task<bool> TryTidyAsync(IndexEdit edit, UInt128 owner, int database, CancellationToken cancellationToken)
    {
        if ((await edit.ReadAsync(owner)).WantsTidying(Store.NowMs))
        {
            edit[owner] = edit[owner].Tidy(await edit.LookAsync(owner, database), Store.NowMs);
        }

        return await TryCommitAsync(edit, [], cancellationToken);
    }

    /// <summary>Returns false after a conflict.</summary>
    private async Task<bool> TryCommitAsync(IndexEdit edit, Change[] more, CancellationToken cancellationToken)
    {
        if (Store.Supports(Need.MultiKeyCommits))
        {
            return (!edit.HasChanges && more is [])
                || await _records.TryCommitAsync([.. more, .. edit.ListRecordChanges()], cancellationToken);
        }

        foreach (var change in edit.ListRecordChanges().Where(change => change.Kind != ChangeKind.Check))
        {
            if (!await _records.TryCommitAsync([change], cancellationToken))
            {
                return false;
            }
        }

        return true;
    }
}
