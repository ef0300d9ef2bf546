using System.Buffers;
using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using Holdfast.Access;
using Holdfast.Configuration;
using Holdfast.Messaging;
using Holdfast.Operations.Waiting;
using Holdfast.Sessions;
using Holdfast.Telemetry;
using Holdfast.Telemetry.Writers;

namespace Holdfast.Operations;

/// <summary>The one way from both doors to the store, with the rules that hold for both. What needs more than one step is a <see cref="Transaction"/>.</summary>
/// <remarks>
/// A failure of the store is an outcome, and has been logged and counted. A client that disconnects cancels a write only while that
/// waits for the storage: a logout must take effect even if its client is gone. The methods pool their state, because nearly every request waits in one of them.
/// </remarks>
/// <param name="meters">Its exporter must have started, because earlier values are lost.</param>
internal sealed class SessionService(
    SessionServiceOptions options,
    IEntryStore store,
    IMeterFactory meters,
    TimeProvider time,
    ILogger logger
)
{
    private static readonly TimeSpan s_followTimeout = TimeSpan.FromSeconds(2);

    private long _commits;

    public IEntryStore Store => store;

    public TimeProvider Time => time;

    public ILogger Logger => logger;

    public Limits Limits { get; } = new(options.Limits, options.Redis, meters);

    /// <summary>While it is true, requests fail at once, so that their clients go to another instance.</summary>
    public Func<bool> HasLeftPool { get; init; } = () => false;

    /// <summary>Is called after each read that the storage has answered.</summary>
    public Action? NoteServedRead { get; init; }

    public StorageWaits Waits { get; } = new(options.Redis.StorageWait, meters, time);

    public StorageFailures Failures { get; } = new(meters, logger);

    public Refusals Refusals { get; } = new(meters, time, logger);

    public RecentWriters Writers { get; } = new(time);

    public DefaultLife DefaultLife { get; } = new(options.Redis.DefaultTtl, options.Service.DefaultTtl, store, logger);

    /// <summary>For the warning that a list leaves out keys, which each of its pages would give.</summary>
    public OnceAMinute UnlistedWarning { get; } = new(time);

    /// <summary>Null for a store that cannot count its keys.</summary>
    public KeyspaceCounts? Keyspace { get; } = store.Capabilities.Listing is { } listing ? new(listing, time) : null;

    public FinalLogouts Logouts { get; } = new(options.FinalLogout, store, meters, time, logger);

    /// <summary>For the commands of clients; null if the store can neither count nor list now.</summary>
    public IKeyListing? Listing => store.Capabilities.Listing ?? store.Capabilities.SlowListing;

    public KeyLocks Locks { get; } = new();

    public Watches Watches { get; } = new();

    /// <remarks>The start asks for it first, before any request can.</remarks>
    public Broker Broker => field ??= new(options.Redis, store, new MessageBudget(Limits), meters, time, logger, OldBus);

    /// <summary>Passes messages through the old store of a move. Null without <c>move.from</c>.</summary>
    public IOldBus? OldBus { private get; init; }

    /// <summary>The successful commits of both doors since the start.</summary>
    public long Commits => Interlocked.Read(ref _commits);

    public static Rights RightsFor(Operation operation) =>
        ((operation & Operation.Read) != 0 ? Rights.Read : Rights.None)
        | ((operation & (Operation.Write | Operation.Renew | Operation.Publish)) != 0 ? Rights.Write : Rights.None)
        | ((operation & Operation.Delete) != 0 ? Rights.Delete : Rights.None)
        | ((operation & Operation.List) != 0 ? Rights.List : Rights.None)
        | ((operation & Operation.Flush) != 0 ? Rights.Flush : Rights.None);

    /// <summary>Returns the rights that a caller lacks for an operation on a key.</summary>
    public static Rights FindMissingRights(Caller caller, Operation operation, ReadOnlySpan<byte> key) =>
        caller.FindMissing(RightsFor(operation), key);

    /// <summary>The same for an operation without keys. A list shows only the caller's keys, but a flush takes those of everybody.</summary>
    public static Rights FindMissingRights(Caller caller, Operation operation) =>
        operation == Operation.Flush ? FindMissingRights(caller, operation, []) : RightsFor(operation) & ~caller.Rights;

    /// <inheritdoc cref="ReadAsync(SessionKey, StorageWait?, CancellationToken)"/>
    public ValueTask<(Outcome Outcome, Entry? Entry)> ReadAsync(SessionKey key, CancellationToken cancellationToken) =>
        ReadAsync(key, wait: null, cancellationToken);

    /// <returns>An entry exactly if the outcome is <see cref="Outcome.Done"/>. Dispose of its value.</returns>
    /// <exception cref="OperationCanceledException">The caller gave up.</exception>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<(Outcome Outcome, Entry? Entry)> ReadAsync(
        SessionKey key,
        StorageWait? wait,
        CancellationToken cancellationToken
    )
    {
        StoreCalls calls = new(this, wait);
        try
        {
            var read = await calls.ReadAsync(key, cancellationToken);
            if (read.Status is StoreStatus.Ok or StoreStatus.NotFound)
            {
                NoteServedRead?.Invoke();
            }

            return (calls.Judge(StoreOperation.Read, read.Result, key), read.Entry);
        }
        catch (Exception fault) when (fault is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            return (calls.Judge(StoreOperation.Read, fault, key), null);
        }
    }

    /// <inheritdoc cref="IEntryStore.ReadManyAsync"/>
    /// <returns>Entries exactly if the outcome is <see cref="Outcome.Done"/>.</returns>
    public async ValueTask<(Outcome Outcome, Snapshot Snapshot)> ReadManyAsync(
        List<SessionKey> keys,
        WantsValue wantsValue,
        StorageWait wait
    )
    {
        StoreCalls calls = new(this, wait);
        try
        {
            var read = await calls.ReadManyAsync(keys, wantsValue);
            if (read.Result.Status == StoreStatus.Ok)
            {
                NoteServedRead?.Invoke();
            }

            return (calls.Judge(StoreOperation.Read, read.Result, keys[0]), read);
        }
        catch (Exception fault)
        {
            return (calls.Judge(StoreOperation.Read, fault, keys[0]), default);
        }
    }

    /// <param name="life">Null for <c>default_ttl</c>.</param>
    /// <returns><see cref="Outcome.Exists"/> or <see cref="Outcome.Missing"/> if the condition does not hold.</returns>
    public ValueTask<Outcome> WriteAsync(
        SessionKey key,
        in ReadOnlySequence<byte> value,
        SessionTtl? life,
        Condition condition
    ) =>
        CommitInOrderAsync(
            new Change(ChangeKind.Put, key, condition)
            {
                Value = value,
                EndsAtMs = (life ?? options.Service.DefaultTtl).EndFrom(store.NowMs),
            },
            condition == Condition.Absent ? Intent.Create : Intent.None
        );

    /// <returns><see cref="Outcome.Exists"/> or <see cref="Outcome.Missing"/> if the condition does not hold.</returns>
    public ValueTask<Outcome> DeleteAsync(SessionKey key, Condition condition) =>
        condition == Condition.Absent ? ConfirmAbsenceAsync(key)
        : Broker.Events.Classes.SendsDel ? DeleteWithEventAsync(key, condition)
        : CommitInOrderAsync(new Change(ChangeKind.Delete, key, condition), Intent.LogOut);

    /// <summary>
    /// Gives a new life to an entry that is being served, unless its value has been replaced since. There is no outcome: a failed renewal
    /// must never cost the client its value, which would log out a user.
    /// </summary>
    /// <param name="key">Must stay valid until the task has completed.</param>
    /// <param name="served">Its value may be disposed of as soon as the task is returned.</param>
    public Task RenewServedAsync(SessionKey key, in Entry served, SessionTtl life) =>
        life.IsMetBy(served.Value.TtlSecondsLeft)
            ? Task.CompletedTask
            : CommitAsync(
                    new[]
                    {
                        new Change(ChangeKind.Renew, key, Condition.SameValue)
                        {
                            Basis = served,
                            EndsAtMs = life.EndFrom(store.NowMs),
                        },
                    }
                )
                .AsTask();

    /// <param name="marks">What <see cref="FinalLogouts.Plan"/> has made of the changes.</param>
    /// <returns><see cref="Outcome.Exists"/> or <see cref="Outcome.Missing"/> if a condition does not hold.</returns>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<Outcome> CommitAsync(
        Change[] changes,
        List<Mark>? marks = null,
        StorageWait? wait = null,
        Fence[]? fences = null
    )
    {
        StoreCalls calls = new(this, wait, fences);
        var operation = StoreCalls.OperationOf(changes);
        try
        {
            var committed = await (marks is null ? calls.CommitAsync(changes) : Logouts.CommitAsync(calls, changes, marks));
            if (committed.Status == StoreStatus.Ok)
            {
                Watches.NoteWritten(changes);
                Interlocked.Increment(ref _commits);
            }

            return calls.Judge(operation, committed, changes[0].Key);
        }
        catch (Exception fault) when (fault is not OperationException)
        {
            return calls.Judge(operation, fault, changes[0].Key);
        }
    }

    private ValueTask<Outcome> CommitInOrderAsync(in Change change, Intent intent)
    {
        List<Mark>? marks = null;
        Logouts.Plan(change, 0, intent, ref marks);

        // Where a condition is a read before the write, the lock gives a creation one winner within this instance.
        var needsLock =
            Locks.IsTaken(change.Key) || (change.Condition == Condition.Absent && !store.Supports(change.Key, Need.Conditions));
        var isBehindWrite = !Waits.Writes.IsEmpty && Waits.Writes.HasEarlier(change.Key, (time.GetTimestamp(), long.MaxValue));
        return needsLock || isBehindWrite ? WaitAndCommitAsync(change, marks) : CommitAsync([change], marks);

        async ValueTask<Outcome> WaitAndCommitAsync(Change change, List<Mark>? marks)
        {
            if (!await TryFollowWritesAsync(change.Key))
            {
                const string Reason = "an earlier write of the key waits for the storage";
                return Failures.Judge(StoreCalls.OperationOf([change]), WriteResult.Unavailable(Reason), change.Key);
            }

            using var held = await Locks.TakeAsync([change.Key]);
            return await CommitAsync([change], marks);
        }
    }

    /// <summary>Waits for the Redis commands that hold their place at this key, but only as long as an HTTP request may.</summary>
    private async Task<bool> TryFollowWritesAsync(SessionKey key)
    {
        using CancellationTokenSource timeout = new(s_followTimeout, time);
        var following = Waits.Writes.WhenFirstAsync([key], (time.GetTimestamp(), long.MaxValue), timeout.Token);
        await following.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return following.IsCompletedSuccessfully;
    }

    /// <summary>Only a delete that demands an entry tells whether there was one. A missing key still needs its delete.</summary>
    private async ValueTask<Outcome> DeleteWithEventAsync(SessionKey key, Condition condition)
    {
        var outcome = await CommitInOrderAsync(new Change(ChangeKind.Delete, key, Condition.Present), Intent.LogOut);
        if (outcome == Outcome.Done)
        {
            Broker.Events.Send(KeyEvent.Del, [key]);
        }

        return outcome == Outcome.Missing && condition == Condition.Always
            ? await CommitInOrderAsync(new Change(ChangeKind.Delete, key), Intent.LogOut)
            : outcome;
    }

    private async ValueTask<Outcome> ConfirmAbsenceAsync(SessionKey key)
    {
        var (outcome, entry) = await ReadAsync(key, CancellationToken.None);
        entry?.Value.Dispose();
        return outcome switch
        {
            Outcome.Done => Outcome.Exists,
            Outcome.Missing => Outcome.Done,
            _ => outcome,
        };
    }
}
