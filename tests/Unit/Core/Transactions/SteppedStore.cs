using Holdfast.Storage;

namespace Holdfast.Tests.Transactions;

/// <summary>One instance's way to a shared store. It counts its calls, and lets a test act before each.</summary>
internal sealed class SteppedStore(IEntryStore store) : IEntryStore
{
    public int Calls { get; private set; }

    /// <summary>Gets the number of the call, from 1. Any other result than Ok is the answer in the store's place.</summary>
    public Func<int, Task<WriteResult>> Before { get; set; } = _ => Task.FromResult(WriteResult.Ok);

    public long NowMs => store.NowMs;

    public Capabilities Capabilities => store.Capabilities;

    StoreTraits IEntryStore.Traits => store.Traits;

    StoreState IEntryStore.State => store.State;

    public async ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken) =>
        await Before(++Calls) is { Status: not StoreStatus.Ok } answer
            ? new EntryResult(answer.Status, Reason: answer.Reason)
            : await store.ReadAsync(key, cancellationToken);

    public async ValueTask<WriteResult> CommitAsync(ReadOnlyMemory<Change> changes, CancellationToken cancellationToken) =>
        await Before(++Calls) is { Status: not StoreStatus.Ok } answer
            ? answer
            : await store.CommitAsync(changes, cancellationToken);
}
