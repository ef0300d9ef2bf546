using Holdfast.Operations;
using Holdfast.Storage;
using Holdfast.Telemetry;
using Holdfast.Threading;
using Holdfast.Transactions.Requests;
using Holdfast.Values;

namespace Holdfast.Transactions.Running;

/// <summary>Decides what follows an attempt that has not succeeded, and waits for that: conflicts, locks, outages and doubts.</summary>
public readonly struct Recovery(Request request)
{
    /// <summary>After so many conflicts, a batch is split, and even a read or a logout takes the locks. Each could otherwise lose for ever.</summary>
    private const int FewConflicts = 4;

    /// <summary>After so many conflicts, a shared batch is split. Any other request fails once <see cref="s_conflictTimeout"/> has passed too.</summary>
    private const int ManyConflicts = 32;

    private static readonly TimeSpan s_conflictTimeout = TimeSpan.FromSeconds(2.5);

    /// <summary>A request that cannot wait for the storage still waits this long behind one that does.</summary>
    private static readonly TimeSpan s_lockTimeout = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan s_lockCheckInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>A locked database is no outage until a request has waited this long.</summary>
    private static readonly TimeSpan s_blockedTimeout = TimeSpan.FromSeconds(30);

    private StoreGate Gate => request.Gate;

    /// <summary>Returns null when the next attempt may begin, or else the end of the request.</summary>
    public async Task<Attempt?> RecoverAsync(Attempt attempt)
    {
        var written = request.Transaction.ListKeysToLock();
        var (hasSentCommit, mustQueue) = (request.HasSentCommit, written.Length > 0);
        var skipsOutage = request.Changes == Changes.OptionalRenewals || (attempt is Attempt.Conflict && !mustQueue);
        Invariant.Check(hasSentCommit || attempt is not Attempt.InDoubt);
        if (hasSentCommit && request.Changes == Changes.OptionalRenewals)
        {
            if (attempt is Attempt.StorageFailed renewal)
            {
                Report(renewal.Error);
            }

            return Attempt.Done.Instance; // the client still gets the value that it has read
        }

        if (request.HoldsLock && attempt is Attempt.Conflict)
        {
            request.Arbiter?.NoteLost();
        }

        if (attempt is not Attempt.InDoubt)
        {
            request.DropAttempt(); // a waiting request holds no values
        }

        return attempt switch
        {
            Attempt.Conflict(var keys) => CountConflict()
                ?? (mustQueue || request.Conflicts >= FewConflicts ? await QueueUpAsync(keys, skipsOutage) : null),
            Attempt.Locked when request is { Sharing: Sharing.Never, CommandCount: > 1 } => new Attempt.Split(), // its logouts go on
            Attempt.Locked(var keys) => await QueueUpAsync(keys, skipsOutage),
            Attempt.Outage(var error) when error.Result == LockedDatabase.Result && request.Age < s_blockedTimeout =>
                await WaitForDatabaseAsync(error, written),
            Attempt.Outage(var error) => await WaitForStorageAsync(
                error,
                request.Transaction.Done,
                isInDoubt: hasSentCommit && request.IsStopped
            ),
            Attempt.InDoubt(var error, _) => await WaitForStorageAsync(
                error,
                request.Transaction.Done & ~Operation.Read,
                isInDoubt: true
            ),
            Attempt.Refused(var error) => Fail(error, isInDoubt: hasSentCommit && !IsRefusedWhole(error)),
            Attempt.Postponed(var until) => await WaitForAsync(until),
            Attempt.Overtaken or Attempt.NoReceipt when request.Sharing == Sharing.Shared => new Attempt.Split(),
            Attempt.Done or Attempt.Failed or Attempt.Split or Attempt.Overtaken or Attempt.NoReceipt => attempt,
        };
    }

    /// <summary>Waits for the locks of some keys. Returns null once it has them, or else the end of the request.</summary>
    /// <param name="skipsOutage">True to go on without the locks if their holder waits for the storage.</param>
    public async Task<Attempt?> LockAsync(SessionKey[] keys, bool skipsOutage = false)
    {
        if (request.Ticket is null || !(request.HasWaited || keys.All(request.Ticket.Covers))) // a request keeps its place from an outage
        {
            request.Unlock();
            request.Ticket = new(Gate.Locks, keys);
        }

        var granted = request.Ticket.WhenGrantedAsync();
        while (!request.HoldsLock)
        {
            request.Outage?.ReleasePermit();
            var isBehindOutage = request.Ticket.IsBehindOutage;
            if (isBehindOutage && skipsOutage)
            {
                break;
            }

            if (request.IsStopped || (isBehindOutage && !request.MayWait && request.Age >= s_lockTimeout))
            {
                return GiveUp(WriteError("an earlier write of the key waits for the storage"), isInDoubt: false);
            }

            if (isBehindOutage && request.MayWait && BeginWaiting(Operation.Write, isInDoubt: false) is { } end)
            {
                return end;
            }

            var timeout = request.HasWaited ? Timeout.InfiniteTimeSpan : s_lockCheckInterval;
            await granted.WaitAsync(timeout, Gate.Time, request.Token).ConfigureAwait(Continuations.Quietly);
        }

        await Task.Yield(); // a conflict ends on the store's writing thread
        return null;
    }

    /// <summary>Says what an exception means for the attempt that it has ended.</summary>
    public Attempt AttemptOf(Exception exception)
    {
        var lastCall = request.ErrorOf(StoreCalls.Stopped);
        return exception switch
        {
            AttemptException ended => ended.Attempt,
            OperationCanceledException when request.Abandoned.IsCancellationRequested => Fail(
                OperationException.StorageFailed(Outcome.Unavailable)
            ),
            OperationCanceledException when request.Token.IsCancellationRequested => new Attempt.Outage(lastCall),
            DamagedValueException damage => new Attempt.Refused(lastCall with { Result = WriteResult.Damaged(damage.Message) }),
            StoreFailedException failure => Attempt.Of(lastCall with { Result = failure.Result }),
            OperationException limit => Fail(limit),
            var bug => Fail(
                OperationException.StorageFailed(Gate.Failures.Faulted(lastCall.Operation, bug, lastCall.Key.RequestId))
            ),
        };
    }

    /// <summary>A refusal counts only if the values that have caused it are current.</summary>
    public async Task<Attempt> ConfirmAsync(OperationException limit)
    {
        try
        {
            return await request.Transaction.CheckReadsAsync() as Attempt.Conflict ?? AttemptOf(limit);
        }
        catch (Exception exception)
        {
            return AttemptOf(exception);
        }
    }

    public Attempt.Failed Fail(StorageError error, bool isInDoubt) =>
        new(
            OperationException.StorageFailed(Report(error), isPermanent: error.Result.IsPermanent && !Gate.HasLeftPool),
            isInDoubt,
            IsPermanent: !error.Result.IsOutage()
        );

    private Attempt.Failed Fail(OperationException error) =>
        new(error, request.HasSentCommit, IsPermanent: error.Outcome != Outcome.Unavailable);

    /// <summary>Logs and counts a failure. An outage counts once, and a write that its proxy has cancelled is no storage error.</summary>
    private Outcome Report(StorageError error) =>
        (request.HasWaited && error.Result.IsOutage()) || request.Client.Fence is { HasStoppedWrite: true }
            ? Outcome.Unavailable
            : Gate.Failures.Judge(error.Operation, error.Result, error.Key);

    private static StorageError WriteError(string reason) => new(StoreOperation.Write, WriteResult.Unavailable(reason));

    /// <summary>Other stores may have applied the first changes of a commit before their disk was full.</summary>
    private bool IsRefusedWhole(StorageError error) =>
        error.Result.Status == StoreStatus.OutOfSpace && request.Transaction.Tombstones.AreAtomic;

    private async Task<Attempt?> WaitForAsync(Task until)
    {
        try
        {
            await until.WaitAsync(request.Token);
            return null;
        }
        catch (Exception exception)
        {
            return await RecoverAsync(AttemptOf(exception));
        }
    }

    private Attempt? CountConflict()
    {
        request.FirstConflictAt = request.Conflicts++ == 0 ? Gate.Time.GetTimestamp() : request.FirstConflictAt;
        if (request.IsBatch && request.Conflicts >= (request.Sharing == Sharing.Shared ? ManyConflicts : FewConflicts))
        {
            return new Attempt.Split();
        }

        return request.Conflicts >= ManyConflicts && Gate.Time.GetElapsedTime(request.FirstConflictAt) > s_conflictTimeout
            ? Fail(WriteError("other writers keep changing the keys of a transaction"), isInDoubt: false)
            : null;
    }

    private async Task<Attempt?> QueueUpAsync(SessionKey[] keys, bool skipsOutage)
    {
        var mayShare = request.Sharing == Sharing.Possible && !request.WasOfferedSharing && request.Client.Waits.Waiting == 0;
        request.WasOfferedSharing = true;
        return mayShare ? new Attempt.Locked(keys) : await LockAsync(keys, skipsOutage);
    }

    /// <param name="operation">What has failed, for the metrics.</param>
    private async Task<Attempt?> WaitForStorageAsync(StorageError error, Operation operation, bool isInDoubt)
    {
        if (!request.MayWait)
        {
            return GiveUp(error, isInDoubt);
        }

        // Later writes of these keys queue up behind the request. Logouts do not: their tombstones put them in order.
        request.Ticket ??= request.WrittenKeys.Any() ? new(Gate.Locks, request.WrittenKeys) : null;
        request.Ticket?.IsInOutage = true;
        request.Conflicts = 0;
        Report(error);
        if (BeginWaiting(operation, isInDoubt) is { } end)
        {
            return end;
        }

        await request.Outage!.PauseAsync();
        if (request.Client.HasClosed)
        {
            request.Client.Stop(); // a client that has given up must not write later
        }

        return request.IsStopped ? GiveUp(error, isInDoubt) : null;
    }

    /// <summary>Later writes of these keys queue up behind the request, as in an outage. But no request counts as failed.</summary>
    private async Task<Attempt?> WaitForDatabaseAsync(StorageError error, SessionKey[] written)
    {
        if (request.Sharing == Sharing.Shared)
        {
            return new Attempt.Split();
        }

        request.Ticket ??= written.Length > 0 ? new(Gate.Locks, written) : null;
        await Task.Delay(LockedDatabase.PauseAfter(request.Age), Gate.Time, request.Token).ConfigureAwait(Continuations.Quietly);
        if (written.Length > 0 && request.Age >= s_lockTimeout && request.Client.HasClosed)
        {
            request.Client.Stop();
        }

        return request.IsStopped ? GiveUp(error, isInDoubt: false) : null;
    }

    /// <summary>Returns null if the request waits now. The clients of a shared request stay together only to resolve a doubt.</summary>
    private Attempt? BeginWaiting(Operation operation, bool isInDoubt)
    {
        if (request.Sharing == Sharing.Shared && !isInDoubt)
        {
            return new Attempt.Split();
        }

        request.Outage ??= OutageWait.TryBegin(
            request,
            operation,
            onlyReads: operation == Operation.Read && !request.WrittenKeys.Any()
        );
        return request.HasWaited
            ? null
            : new Attempt.Failed(OperationException.Busy(request.Client.Limits.BufferedBytes), isInDoubt, IsPermanent: true);
    }

    private Attempt GiveUp(StorageError error, bool isInDoubt)
    {
        if (request.Token.IsCancellationRequested || request.Age >= request.Client.Timeout)
        {
            request.Client.NoteTimeout(request.ArrivedAt);
        }

        return request.Sharing == Sharing.Shared && !isInDoubt ? new Attempt.Split() : Fail(error, isInDoubt);
    }
}
