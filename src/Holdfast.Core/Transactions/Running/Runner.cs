using System.Diagnostics;
using System.Runtime.CompilerServices;
using Holdfast.Operations;
using Holdfast.Sessions;
using Holdfast.Telemetry;
using Holdfast.Threading;

namespace Holdfast.Transactions.Running;

/// <summary>
/// Runs one work in a transaction, and owns all that follows an attempt which does not succeed: conflicts, locks, outages and doubts. Use
/// it from one thread at a time. docs/internals/design/transactions.md has the reasons.
/// </summary>
internal sealed class Runner(SessionService service, WaitingClient client, IWork work) : IDisposable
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

    private KeyLocks.Ticket? _ticket;
    private OutageWait? _outage;
    private int _conflicts;
    private long _firstConflictAt;
    private bool _hasOfferedToShare;

    public WaitingClient Client => client;

    public IWork Work => work;

    public long ArrivedAt => work.ArrivedAt;

    public bool IsBatch => work.CommandCount > 1;

    public StoreCalls Calls => new(service, this);

    /// <summary>Null for a work that needs none.</summary>
    public IArbiter? Arbiter { get; set; }

    /// <summary>For the calls of the store. The first attempt has only the store's own timeout.</summary>
    public CancellationToken Token => _outage?.Token ?? (Abandoned.CanBeCanceled ? Abandoned : client.Stopped);

    /// <summary>Ends a work whose client nothing stops. That is no failure of the storage.</summary>
    public CancellationToken Abandoned { get; init; }

    /// <summary>Whether the work must not reach the storage any more.</summary>
    public bool IsStopped => client.HasGivenUp(work.ArrivedAt) || _outage is { Token.IsCancellationRequested: true };

    /// <summary>Whether an outage would make the work wait. A write that has missed the window of its fence goes back to its proxy.</summary>
    public bool MayWait => !IsStopped && client.Fence?.Missed is null && (HasWaited || Age < client.Timeout);

    /// <summary>Whether the work has begun to wait for the storage. It has then been counted as a failed request.</summary>
    public bool HasWaited => _outage is not null;

    public bool HadConflict => _conflicts > 0;

    public bool HoldsLock => _ticket is { Granted.IsCompleted: true };

    public TimeSpan Age => service.Time.GetElapsedTime(work.ArrivedAt);

    private RunFailures Failures => new(service, this);

    /// <summary>Repeats the work until it has a result. It throws nothing.</summary>
    /// <remarks>The usual request waits only in this method, because each further async method costs processor time.</remarks>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<RunResult> RunAsync(Transaction transaction)
    {
        Attempt? attempt = null;
        RunResult? result = null;
        while (result is null)
        {
            try
            {
                if (attempt is Attempt.InDoubt doubt)
                {
                    attempt = await transaction.ConcludeAsync(doubt.Resolve(Token));
                }
                else if ((attempt = FindLockOfNamedKeys()) is null)
                {
                    await (Arbiter?.BeforeAttemptAsync() ?? default);
                    transaction.Begin();
                    await work.RunAsync();
                    attempt = FindLock(transaction) ?? await transaction.EndAsync();
                }
            }
            catch (OperationException limit) when (transaction is { HasUncheckedReads: true, HasSentCommit: false })
            {
                attempt = await Failures.ConfirmAsync(limit, transaction);
            }
            catch (Exception exception)
            {
                attempt = Failures.AttemptOf(exception, transaction);
            }

            result = attempt is Attempt.Done ? RunResult.Done.Instance : await RecoverAsync(attempt, transaction);
        }

        if (result is RunResult.Done)
        {
            // The messages join their queue under the lock, so that they have the order of the commits.
            var sending = transaction.AnnounceAsync();
            Unlock();
            result = await sending is { } unsent ? Failures.Fail(unsent, isInDoubt: true) : result;
        }

        _outage?.IsServed = result is not RunResult.Failed;
        Unlock();
        return result;
    }

    /// <summary>Takes the lock of a key within an attempt.</summary>
    /// <exception cref="AttemptException">Another transaction holds the lock.</exception>
    public void Lock(SessionKey key)
    {
        _ticket ??= new(service.Locks, [key]);
        if (!HoldsLock)
        {
            throw new AttemptException(new Attempt.Locked([key]));
        }
    }

    /// <summary>Waits for the locks of some keys. Returns null once it has them, or else the end of the work.</summary>
    /// <param name="skipsOutage">True to go on without the locks if their holder waits for the storage.</param>
    public async Task<RunResult?> LockAsync(SessionKey[] keys, bool skipsOutage = false)
    {
        if (_ticket is null || !(HasWaited || keys.All(_ticket.Covers))) // a work keeps its place from an outage
        {
            Unlock();
            _ticket = new(service.Locks, keys);
        }

        var granted = _ticket.WhenGrantedAsync();
        while (!HoldsLock)
        {
            _outage?.ReleasePermit();
            var isBehindOutage = _ticket.IsBehindOutage;
            if (isBehindOutage && skipsOutage)
            {
                break;
            }

            if (IsStopped || (isBehindOutage && !MayWait && Age >= s_lockTimeout))
            {
                return GiveUp(WriteError("an earlier write of the key waits for the storage"), isInDoubt: false);
            }

            if (isBehindOutage && MayWait && BeginWaiting(Operation.Write, isInDoubt: false) is { } end)
            {
                return end;
            }

            var timeout = HasWaited ? Timeout.InfiniteTimeSpan : s_lockCheckInterval;
            await granted.WaitAsync(timeout, service.Time, Token).ConfigureAwait(Continuations.Quietly);
        }

        await Task.Yield(); // a conflict ends on the store's writing thread
        return null;
    }

    /// <summary>Hands the locks to the runner of a shared work.</summary>
    public void PassLockTo(Runner shared)
    {
        Invariant.Check(HoldsLock && shared._ticket is null);
        (shared._ticket, _ticket) = (_ticket, null);
    }

    public void Dispose()
    {
        Unlock();
        _outage?.Dispose();
        _outage = null;
    }

    private static StorageError WriteError(string reason) => new(StoreOperation.Write, WriteResult.Unavailable(reason));

    /// <summary>Decides what follows an attempt that has not succeeded. Returns null when the next one may begin.</summary>
    private async Task<RunResult?> RecoverAsync(Attempt attempt, Transaction transaction)
    {
        var written = KeysToQueueFor(transaction);
        var (hasSentCommit, mustQueue) = (transaction.HasSentCommit, written.Length > 0);
        var skipsOutage = transaction.Changes == Changes.OptionalRenewals || (attempt is Attempt.Conflict && !mustQueue);
        Invariant.Check(hasSentCommit || attempt is not Attempt.InDoubt);
        if (hasSentCommit && transaction.Changes == Changes.OptionalRenewals)
        {
            if (attempt is Attempt.StorageFailed renewal)
            {
                Failures.Report(renewal.Error);
            }

            return RunResult.Done.Instance; // the client still gets the value that it has read
        }

        if (HoldsLock && attempt is Attempt.Conflict)
        {
            Arbiter?.NoteLost();
        }

        if (attempt is not Attempt.InDoubt)
        {
            transaction.Clear(); // a waiting work holds no values
        }

        return attempt switch
        {
            Attempt.Conflict(var keys) => CountConflict()
                ?? (mustQueue || _conflicts >= FewConflicts ? await QueueUpAsync(keys, skipsOutage) : null),
            Attempt.Locked when work is { Sharing: Sharing.Never, CommandCount: > 1 } => new RunResult.Split(), // its logouts go on
            Attempt.Locked(var keys) => await QueueUpAsync(keys, skipsOutage),
            Attempt.Outage(var error) when error.Result == LockedDatabase.Result && Age < s_blockedTimeout =>
                await WaitForDatabaseAsync(error, written),
            Attempt.Outage(var error) => await WaitForStorageAsync(
                error,
                transaction.Done,
                isInDoubt: hasSentCommit && IsStopped
            ),
            Attempt.InDoubt(var error, _) => await WaitForStorageAsync(
                error,
                transaction.Done & ~Operation.Read,
                isInDoubt: true
            ),
            Attempt.Refused(var error) => Failures.Fail(error, isInDoubt: hasSentCommit && !IsRefusedWhole(error)),
            Attempt.Threw(var error) => new RunResult.Failed(
                error,
                hasSentCommit,
                IsPermanent: error.Outcome != Outcome.Unavailable
            ),
            Attempt.Postponed(var until) => await WaitForAsync(until, transaction),
            Attempt.Overtaken(var key, var arrivedAt) when work.Sharing != Sharing.Shared => new RunResult.Overtaken(
                key,
                arrivedAt
            ),
            Attempt.NoReceipt when work.Sharing != Sharing.Shared => new RunResult.NoReceipt(),
            Attempt.MustSplit or Attempt.Overtaken or Attempt.NoReceipt => new RunResult.Split(),
            _ => throw new UnreachableException(),
        };
    }

    /// <summary>Other stores may have applied the first changes of a commit before their disk was full.</summary>
    private bool IsRefusedWhole(StorageError error) =>
        error.Result.Status == StoreStatus.OutOfSpace && service.Tombstones.AreAtomic;

    private async Task<RunResult?> WaitForAsync(Task until, Transaction transaction)
    {
        try
        {
            await until.WaitAsync(Token);
            return null;
        }
        catch (Exception exception)
        {
            return await RecoverAsync(Failures.AttemptOf(exception, transaction), transaction);
        }
    }

    /// <summary>The keys whose locks an attempt respects. A logout needs none, because its tombstone keeps the order.</summary>
    private static SessionKey[] KeysToQueueFor(Transaction transaction) =>
        [.. transaction.UsedSlots().Where(slot => slot.Stores || (slot.Deletes && slot.Leaves is null)).Select(slot => slot.Key)];

    /// <summary>A write of a hot key does not even read the value while another writer has the lock.</summary>
    private Attempt.Locked? FindLockOfNamedKeys() =>
        service.Locks.IsAnyTaken && work.Sharing != Sharing.Never && !HoldsLock && work.WrittenKeys.Any(service.Locks.IsTaken)
            ? new([.. work.WrittenKeys])
            : null;

    /// <summary>A write queues up behind the holder of a lock. Otherwise it could starve that holder, or overtake it in an outage.</summary>
    private Attempt.Locked? FindLock(Transaction transaction)
    {
        var mustLock = transaction.CreatesWithoutCondition;
        if (
            HoldsLock
            || !(mustLock || service.Locks.IsAnyTaken)
            || (transaction.Changes < Changes.Deletes && service.Waits.Waiting > 0)
        )
        {
            return null;
        }

        var keys = KeysToQueueFor(transaction);
        return mustLock || keys.Any(service.Locks.IsTaken) ? new(keys) : null;
    }

    private RunResult? CountConflict()
    {
        _firstConflictAt = _conflicts++ == 0 ? service.Time.GetTimestamp() : _firstConflictAt;
        if (IsBatch && _conflicts >= (work.Sharing == Sharing.Shared ? ManyConflicts : FewConflicts))
        {
            return new RunResult.Split();
        }

        return _conflicts >= ManyConflicts && service.Time.GetElapsedTime(_firstConflictAt) > s_conflictTimeout
            ? Failures.Fail(WriteError("other writers keep changing the keys of a transaction"), isInDoubt: false)
            : null;
    }

    private async Task<RunResult?> QueueUpAsync(SessionKey[] keys, bool skipsOutage)
    {
        var mayShare = work.Sharing == Sharing.Possible && !_hasOfferedToShare && service.Waits.Waiting == 0;
        _hasOfferedToShare = true;
        return mayShare ? new RunResult.Contended(keys) : await LockAsync(keys, skipsOutage);
    }

    /// <param name="operation">What has failed, for the metrics.</param>
    private async Task<RunResult?> WaitForStorageAsync(StorageError error, Operation operation, bool isInDoubt)
    {
        if (!MayWait)
        {
            return GiveUp(error, isInDoubt);
        }

        // Later writes of these keys queue up behind the work. Logouts do not: their tombstones put them in order.
        _ticket ??= work.WrittenKeys.Any() ? new(service.Locks, work.WrittenKeys) : null;
        _ticket?.IsInOutage = true;
        _conflicts = 0;
        Failures.Report(error);
        if (BeginWaiting(operation, isInDoubt) is { } end)
        {
            return end;
        }

        await _outage!.PauseAsync();
        if (client.HasClosed)
        {
            client.Stop(); // a client that has given up must not write later
        }

        return IsStopped ? GiveUp(error, isInDoubt) : null;
    }

    /// <summary>Later writes of these keys queue up behind the work, as in an outage. But no request counts as failed.</summary>
    private async Task<RunResult?> WaitForDatabaseAsync(StorageError error, SessionKey[] written)
    {
        if (work.Sharing == Sharing.Shared)
        {
            return new RunResult.Split();
        }

        _ticket ??= written.Length > 0 ? new(service.Locks, written) : null;
        await Task.Delay(LockedDatabase.PauseAfter(Age), service.Time, Token).ConfigureAwait(Continuations.Quietly);
        if (written.Length > 0 && Age >= s_lockTimeout && client.HasClosed)
        {
            client.Stop();
        }

        return IsStopped ? GiveUp(error, isInDoubt: false) : null;
    }

    /// <summary>Returns null if the work waits now. The clients of a shared work stay together only to resolve a doubt.</summary>
    private RunResult? BeginWaiting(Operation operation, bool isInDoubt)
    {
        if (work.Sharing == Sharing.Shared && !isInDoubt)
        {
            return new RunResult.Split();
        }

        _outage ??= OutageWait.TryBegin(client, work, operation);
        return HasWaited
            ? null
            : new RunResult.Failed(OperationException.Busy(service.Limits.BufferedBytes), isInDoubt, IsPermanent: true);
    }

    private RunResult GiveUp(StorageError error, bool isInDoubt)
    {
        if (Token.IsCancellationRequested || Age >= client.Timeout)
        {
            client.NoteTimeout(work.ArrivedAt);
        }

        return work.Sharing == Sharing.Shared && !isInDoubt ? new RunResult.Split() : Failures.Fail(error, isInDoubt);
    }

    private void Unlock()
    {
        Arbiter?.Release();
        _ticket?.Dispose();
        _ticket = null;
    }
}
