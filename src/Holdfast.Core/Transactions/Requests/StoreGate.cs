using System.Runtime.CompilerServices;
using Holdfast.Health;
using Holdfast.Operations;
using Holdfast.Storage;
using Holdfast.Telemetry;

namespace Holdfast.Transactions.Requests;

/// <summary>The one way of all requests to the store. It is closed while the instance has left the pool. Thread-safe.</summary>
public sealed class StoreGate(IEntryStore store, ServiceHealth health, StorageFailures failures, TimeProvider time)
{
    private static readonly WriteResult s_leftPool = WriteResult.Permanent("this instance has left the pool");

    private long _commits;

    public IEntryStore Store => store;

    public StorageFailures Failures => failures;

    public TimeProvider Time => time;

    /// <summary>Requests that keep losing a key, or that wait for the storage, queue up here.</summary>
    public KeyLocks Locks { get; } = new();

    /// <summary>While it is true, requests fail at once, so that their clients go to another instance.</summary>
    public bool HasLeftPool => health.LeftPool is not null;

    /// <summary>Why no request may reach the store; null if they may.</summary>
    public WriteResult? Obstacle => HasLeftPool ? s_leftPool : null;

    /// <summary>The successful commits of both listeners since the start.</summary>
    public long Commits => Interlocked.Read(ref _commits);

    /// <summary>Call this after each read that the storage has answered.</summary>
    public void NoteServedRead() => health.Probe.NoteServedRead();

    public void NoteCommitted() => Interlocked.Increment(ref _commits);

    /// <summary>One call of the store, for one of Holdfast's own records. A failure counts as that of a request.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<Outcome> CommitOnceAsync(Change change)
    {
        Invariant.Check(Databases.DatabaseOf(change.Key.Utf8.Span) is null);
        try
        {
            var result = Obstacle ?? await store.CommitOneAsync(change, CancellationToken.None);
            if (result.Status == StoreStatus.Ok)
            {
                NoteCommitted();
            }

            return failures.Judge(StoreOperation.Write, result, change.Key);
        }
        catch (Exception fault)
        {
            return failures.Faulted(StoreOperation.Write, fault, change.Key.RequestId);
        }
    }
}
