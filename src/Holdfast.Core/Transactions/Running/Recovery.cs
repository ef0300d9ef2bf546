using System.Diagnostics;
using Holdfast.Operations;
using Holdfast.Storage;
using Holdfast.Telemetry;
using Holdfast.Threading;
using Holdfast.Transactions.Requests;

namespace Holdfast.Transactions.Running;

/// <summary>Decides what follows an attempt that has not succeeded, and waits for that: conflicts, locks, outages and doubts.</summary>
public readonly struct Recovery(Work work)
{
    /// <summary>After so many conflicts, a batch is split, and even a read or a logout takes the locks. Each could otherwise lose for ever.</summary>
    private const int FewConflicts = 4;

    /// <summary>After so many conflicts, a shared batch is split. Other work fails once <see cref="s_conflictTimeout"/> has passed too.</summary>
    private const int ManyConflicts = 32;

    private static readonly TimeSpan s_conflictTimeout = TimeSpan.FromSeconds(2.5);

    /// <summary>A request that cannot wait for the storage still waits this long behind one that does.</summary>
    private static readonly TimeSpan s_lockTimeout = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan s_lockCheckInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>A locked database is no outage until a request has waited this long.</summary>
    private static readonly TimeSpan s_blockedTimeout = TimeSpan.FromSeconds(30);

    private SessionService Service => work.Service;

    /// <summary>Returns null when the next attempt may begin, or else the end of the work.</summary>
    public async Task<RunResult?> RecoverAsync(Attempt attempt)
    {
        var written = Queueing.KeysOf(work.Transaction);
        var (hasSentCommit, mustQueue) = (work.HasSentCommit, written.Length > 0);
        var skipsOutage = work.Changes == Changes.OptionalRenewals || (attempt is Attempt.Conflict && !mustQueue);
        Invariant.Check(hasSentCommit || attempt is not Attempt.InDoubt);
        if (hasSentCommit && work.Changes == Changes.OptionalRenewals)
        {
            if (attempt is Attempt.StorageFailed renewal)
            {
                RunFailures.Report(work, renewal.Error);
            }

            return RunResult.Done.Instance; // the client still gets the value that it has read
        }

        if (work.HoldsLock && attempt is Attempt.Conflict)
        {
            work.Arbiter?.NoteLost();
        }

        if (attempt is not Attempt.InDoubt)
        {
            work.DropAttempt(); // a waiting work holds no values
        }

        return attempt switch
        {
            Attempt.Conflict(var keys) => CountConflict()
                ?? (mustQueue || work.Conflicts >= FewConflicts ? await QueueUpAsync(keys, skipsOutage) : null),
            Attempt.Locked when work is { Sharing: Sharing.Never, CommandCount: > 1 } => new RunResult.Split(), // its logouts go on
            Attempt.Locked(var keys) => await QueueUpAsync(keys, skipsOutage),
            Attempt.Outage(var error) when error.Result == LockedDatabase.Result && work.Age < s_blockedTimeout =>
                await WaitForDatabaseAsync(error, written),
            Attempt.Outage(var error) => await WaitForStorageAsync(
                error,
                work.Transaction.Done,
                isInDoubt: hasSentCommit && work.IsStopped
            ),
            Attempt.InDoubt(var error, _) => await WaitForStorageAsync(
                error,
                work.Transaction.Done & ~Operation.Read,
                isInDoubt: true
            ),
            Attempt.Refused(var error) => RunFailures.Fail(work, error, isInDoubt: hasSentCommit && !IsRefusedWhole(error)),
            Attempt.Threw(var error) => new RunResult.Failed(
                error,
                hasSentCommit,
                IsPermanent: error.Outcome != Outcome.Unavailable
            ),
            Attempt.Postponed(var until) => await WaitForAsync(until),
            Attempt.Overtaken(var key, var arrivedAt) when work.Sharing != Sharing.Shared => new RunResult.Overtaken(
                key,
                arrivedAt
            ),
            Attempt.NoReceipt when work.Sharing != Sharing.Shared => new RunResult.NoReceipt(),
            Attempt.MustSplit or Attempt.Overtaken or Attempt.NoReceipt => new RunResult.Split(),
            _ => throw new UnreachableException(),
        };
    }

    /// <summary>Waits for the locks of some keys. Returns null once it has them, or else the end of the work.</summary>
    /// <param name="skipsOutage">True to go on without the locks if their holder waits for the storage.</param>
    public async Task<RunResult?> LockAsync(SessionKey[] keys, bool skipsOutage = false)
    {
        if (work.Ticket is null || !(work.HasWaited || keys.All(work.Ticket.Covers))) // a work keeps its place from an outage
        {
            work.Unlock();
            work.Ticket = new(Service.Locks, keys);
        }

        var granted = work.Ticket.WhenGrantedAsync();
        while (!work.HoldsLock)
        {
            work.Outage?.ReleasePermit();
            var isBehindOutage = work.Ticket.IsBehindOutage;
            if (isBehindOutage && skipsOutage)
            {
                break;
            }

            if (work.IsStopped || (isBehindOutage && !work.MayWait && work.Age >= s_lockTimeout))
            {
                return GiveUp(WriteError("an earlier write of the key waits for the storage"), isInDoubt: false);
            }

            if (isBehindOutage && work.MayWait && BeginWaiting(Operation.Write, isInDoubt: false) is { } end)
            {
                return end;
            }

            var timeout = work.HasWaited ? Timeout.InfiniteTimeSpan : s_lockCheckInterval;
            await granted.WaitAsync(timeout, Service.Time, work.Token).ConfigureAwait(Continuations.Quietly);
        }

        await Task.Yield(); // a conflict ends on the store's writing thread
        return null;
    }

    private static StorageError WriteError(string reason) => new(StoreOperation.Write, WriteResult.Unavailable(reason));

    /// <summary>Other stores may have applied the first changes of a commit before their disk was full.</summary>
    private bool IsRefusedWhole(StorageError error) =>
        error.Result.Status == StoreStatus.OutOfSpace && Service.Tombstones.AreAtomic;

    private async Task<RunResult?> WaitForAsync(Task until)
    {
        try
        {
            await until.WaitAsync(work.Token);
            return null;
        }
        catch (Exception exception)
        {
            return await RecoverAsync(RunFailures.AttemptOf(work, exception));
        }
    }

    private RunResult? CountConflict()
    {
        work.FirstConflictAt = work.Conflicts++ == 0 ? Service.Time.GetTimestamp() : work.FirstConflictAt;
        if (work.IsBatch && work.Conflicts >= (work.Sharing == Sharing.Shared ? ManyConflicts : FewConflicts))
        {
            return new RunResult.Split();
        }

        return work.Conflicts >= ManyConflicts && Service.Time.GetElapsedTime(work.FirstConflictAt) > s_conflictTimeout
            ? RunFailures.Fail(work, WriteError("other writers keep changing the keys of a transaction"), isInDoubt: false)
            : null;
    }

    private async Task<RunResult?> QueueUpAsync(SessionKey[] keys, bool skipsOutage)
    {
        var mayShare = work.Sharing == Sharing.Possible && !work.WasOfferedSharing && Service.Waits.Waiting == 0;
        work.WasOfferedSharing = true;
        return mayShare ? new RunResult.Contended(keys) : await LockAsync(keys, skipsOutage);
    }

    /// <param name="operation">What has failed, for the metrics.</param>
    private async Task<RunResult?> WaitForStorageAsync(StorageError error, Operation operation, bool isInDoubt)
    {
        if (!work.MayWait)
        {
            return GiveUp(error, isInDoubt);
        }

        // Later writes of these keys queue up behind the work. Logouts do not: their tombstones put them in order.
        work.Ticket ??= work.WrittenKeys.Any() ? new(Service.Locks, work.WrittenKeys) : null;
        work.Ticket?.IsInOutage = true;
        work.Conflicts = 0;
        RunFailures.Report(work, error);
        if (BeginWaiting(operation, isInDoubt) is { } end)
        {
            return end;
        }

        await work.Outage!.PauseAsync();
        if (work.Client.HasClosed)
        {
            work.Client.Stop(); // a client that has given up must not write later
        }

        return work.IsStopped ? GiveUp(error, isInDoubt) : null;
    }

    /// <summary>Later writes of these keys queue up behind the work, as in an outage. But no request counts as failed.</summary>
    private async Task<RunResult?> WaitForDatabaseAsync(StorageError error, SessionKey[] written)
    {
        if (work.Sharing == Sharing.Shared)
        {
            return new RunResult.Split();
        }

        work.Ticket ??= written.Length > 0 ? new(Service.Locks, written) : null;
        await Task.Delay(LockedDatabase.PauseAfter(work.Age), Service.Time, work.Token).ConfigureAwait(Continuations.Quietly);
        if (written.Length > 0 && work.Age >= s_lockTimeout && work.Client.HasClosed)
        {
            work.Client.Stop();
        }

        return work.IsStopped ? GiveUp(error, isInDoubt: false) : null;
    }

    /// <summary>Returns null if the work waits now. The clients of a shared work stay together only to resolve a doubt.</summary>
    private RunResult? BeginWaiting(Operation operation, bool isInDoubt)
    {
        if (work.Sharing == Sharing.Shared && !isInDoubt)
        {
            return new RunResult.Split();
        }

        work.Outage ??= OutageWait.TryBegin(work, operation, onlyReads: operation == Operation.Read && !work.WrittenKeys.Any());
        return work.HasWaited
            ? null
            : new RunResult.Failed(OperationException.Busy(Service.Limits.BufferedBytes), isInDoubt, IsPermanent: true);
    }

    private RunResult GiveUp(StorageError error, bool isInDoubt)
    {
        if (work.Token.IsCancellationRequested || work.Age >= work.Client.Timeout)
        {
            work.Client.NoteTimeout(work.ArrivedAt);
        }

        return work.Sharing == Sharing.Shared && !isInDoubt ? new RunResult.Split() : RunFailures.Fail(work, error, isInDoubt);
    }
}
