using System.Buffers;
using System.Runtime.CompilerServices;
using Holdfast.Access;
using Holdfast.Sessions;
using Holdfast.Telemetry;

namespace Holdfast.Operations;

/// <summary>The one way from both doors to the store, with the rules that hold for both.</summary>
/// <remarks>
/// A failure of the store is an outcome, and has been logged and counted. Writes and deletes cannot be cancelled: a logout must take effect
/// even if its client is gone. The methods pool their state, because nearly every request waits in one of them.
/// </remarks>
/// <param name="defaultLife">For writes that name no life.</param>
internal sealed class SessionService(ISessionStore store, Limits limits, StorageFailures failures, SessionTtl defaultLife)
{
    public Limits Limits => limits;

    public StorageFailures Failures => failures;

    public SessionTtl DefaultLife => defaultLife;

    public static Rights RightsFor(Operation operation) =>
        ((operation & Operation.Read) != 0 ? Rights.Read : Rights.None)
        | ((operation & (Operation.Write | Operation.Renew)) != 0 ? Rights.Write : Rights.None)
        | ((operation & Operation.Delete) != 0 ? Rights.Delete : Rights.None);

    /// <summary>Returns the rights that a caller lacks for an operation on a key.</summary>
    public static Rights FindMissingRights(Caller caller, Operation operation, ReadOnlySpan<byte> key) =>
        caller.FindMissing(RightsFor(operation), key);

    /// <returns>A value exactly if the outcome is <see cref="Outcome.Done"/>. Dispose of it.</returns>
    /// <exception cref="OperationCanceledException">The caller gave up.</exception>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<(Outcome Outcome, SessionValue? Value)> ReadAsync(SessionKey key, CancellationToken cancellationToken)
    {
        try
        {
            var read = await store.GetAsync(key, cancellationToken);
            return (failures.Judge(StoreOperation.Read, read.Status, read.Reason, key), read.Value);
        }
        catch (Exception fault) when (fault is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            return (failures.Faulted(StoreOperation.Read, fault, key.RequestId), null);
        }
    }

    /// <returns><see cref="Outcome.Exists"/> or <see cref="Outcome.Missing"/> if the condition does not hold.</returns>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<Outcome> WriteAsync(
        SessionKey key,
        ReadOnlySequence<byte> value,
        SessionTtl life,
        Precondition condition
    )
    {
        try
        {
            var written = await (
                condition switch
                {
                    Precondition.Absent => store.SetIfAbsentAsync(key, value, life, CancellationToken.None),
                    Precondition.Present => store.SetIfPresentAsync(key, value, life, CancellationToken.None),
                    _ => store.SetAsync(key, value, life, CancellationToken.None),
                }
            );
            return failures.Judge(StoreOperation.Write, written.Status, written.Reason, key);
        }
        catch (Exception fault)
        {
            return failures.Faulted(StoreOperation.Write, fault, key.RequestId);
        }
    }

    /// <inheritdoc cref="WriteAsync"/>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<Outcome> DeleteAsync(SessionKey key, Precondition condition)
    {
        if (condition == Precondition.Absent)
        {
            var (outcome, value) = await ReadAsync(key, CancellationToken.None);
            value?.Dispose();
            return outcome switch
            {
                Outcome.Done => Outcome.Exists,
                Outcome.Missing => Outcome.Done,
                _ => outcome,
            };
        }

        try
        {
            var deleted = await (
                condition == Precondition.Present
                    ? store.DeleteIfPresentAsync(key, CancellationToken.None)
                    : store.DeleteAsync(key, CancellationToken.None)
            );
            return failures.Judge(StoreOperation.Delete, deleted.Status, deleted.Reason, key);
        }
        catch (Exception fault)
        {
            return failures.Faulted(StoreOperation.Delete, fault, key.RequestId);
        }
    }

    /// <summary>Gives a new life to whatever the key has.</summary>
    public async ValueTask<Outcome> RenewAsync(SessionKey key, SessionTtl life)
    {
        try
        {
            var renewed = await store.TouchAsync(key, life, CancellationToken.None);
            return failures.Judge(StoreOperation.Write, renewed.Status, renewed.Reason, key);
        }
        catch (Exception fault)
        {
            return failures.Faulted(StoreOperation.Write, fault, key.RequestId);
        }
    }

    /// <summary>
    /// Gives a new life to a value that is being served. Call this before the answer leaves, so that the client's next write comes later.
    /// There is no outcome: a failed renewal must never cost the client its value, which would log out a user.
    /// </summary>
    /// <param name="key">Must stay valid until the task has completed.</param>
    /// <param name="served">May be disposed of as soon as the task is returned.</param>
    public async Task RenewServedAsync(SessionKey key, SessionValue served, SessionTtl life)
    {
        if (life.IsMetBy(served.TtlSecondsLeft))
        {
            return;
        }

        try
        {
            var renewed = await store.RenewAsync(key, served, life, CancellationToken.None);
            failures.Judge(StoreOperation.Write, renewed.Status, renewed.Reason, key);
        }
        catch (Exception fault)
        {
            failures.Faulted(StoreOperation.Write, fault, key.RequestId);
        }
    }
}
