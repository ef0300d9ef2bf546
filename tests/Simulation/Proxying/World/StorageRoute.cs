using System.Buffers;
using System.Text;
using Holdfast.Storage;

namespace Holdfast.Simulation.Tests.Proxying.World;

/// <summary>The way from one process to its storage. A call that is cut off fails after the timeout, and still arrives when the cut ends.</summary>
internal sealed class StorageRoute(IEntryStore store, Cable cable, TimeSpan timeout, SimulatedProcess process) : IEntryStore
{
    private static readonly WriteResult s_timedOut = WriteResult.Unavailable("the storage does not answer");

    /// <summary>With a token, each call waits on a task of its own. Of several that await one task, all but the first go to the thread pool.</summary>
    private static readonly CancellationTokenSource s_never = new();

    public long NowMs => store.NowMs;

    public Capabilities Capabilities { get; set; } = store.Capabilities;

    StoreTraits IEntryStore.Traits => store.Traits;

    StoreState IEntryStore.State => store.State;

    /// <summary>Whether a call for a client's key fails at once. Probes do not notice that.</summary>
    public bool FailsClients { get; set; }

    /// <summary>What a slow disk or a distant standby adds to each commit.</summary>
    public TimeSpan CommitDelay { get; set; }

    /// <summary>As <see cref="FailsClients"/>, for one key of database 0.</summary>
    public string? FailingKey { get; set; }

    /// <summary>Whether a commit that begins with a tombstone fails, as on a node with a full disk.</summary>
    public bool RefusesTombstones { get; set; }

    /// <summary>Collects the keys of clients that calls have named; null to collect none.</summary>
    public HashSet<string>? AskedKeys { get; set; }

    public ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken) =>
        CallAsync(key, () => store.ReadAsync(key, s_never.Token), EntryResult.Failed(s_timedOut));

    public async ValueTask<WriteResult> CommitAsync(ReadOnlyMemory<Change> changes, CancellationToken cancellationToken)
    {
        if (RefusesTombstones && Tombstone.IsKey(changes.Span[0].Key))
        {
            return WriteResult.OutOfSpace("the disk is full");
        }

        // The caller takes its memory back after the timeout.
        var copies = Array.ConvertAll(changes.ToArray(), change =>
            change with
            {
                Key = Copy(change.Key),
                Value = new(change.Value.ToArray()),
            }
        );
        await Task.Delay(CommitDelay, process.Time, CancellationToken.None);
        return await SendOnceAsync(copies[0].Key, token => store.CommitAsync(copies, token));
    }

    public ValueTask<StoreHealth> CheckHealthAsync(CancellationToken cancellationToken) =>
        CallAsync(
            RecordFamilies.StorageId.Key,
            () => store.CheckHealthAsync(s_never.Token),
            StoreHealth.Unhealthy(s_timedOut.Reason!)
        );

    ValueTask<Snapshot> IEntryStore.ReadManyAsync(
        IReadOnlyList<SessionKey> keys,
        WantsValue wantsValue,
        CancellationToken cancellationToken
    )
    {
        List<SessionKey> copies = [.. keys.Select(Copy)];
        return CallAsync(
            copies[0],
            () => store.ReadManyAsync(copies, (_, _) => true, s_never.Token),
            Snapshot.Failed(s_timedOut)
        );
    }

    private static SessionKey Copy(SessionKey key) => new(key.Utf8.ToArray());

    private ValueTask<WriteResult> SendOnceAsync(SessionKey key, Resolver send)
    {
        Task<WriteResult>? sent = null;
        return AskAsync();

        // As by a receipt: the question reaches the storage after the commit.
        ValueTask<WriteResult> AskAsync() => CallAsync(key, () => new(sent ??= SendAsync()), s_timedOut.InDoubt(_ => AskAsync()));

        // A doubt of the store itself takes this way too. Within the process, its library would go to the thread pool.
        async Task<WriteResult> SendAsync()
        {
            var result = await send(s_never.Token);
            return result.Resolve is { } resolve ? result.InDoubt(_ => SendOnceAsync(key, resolve)) : result;
        }
    }

    private async ValueTask<T> CallAsync<T>(SessionKey key, Func<ValueTask<T>> call, T failure)
    {
        if (Databases.DatabaseOf(key.Utf8.Span) is not null)
        {
            var name = Encoding.Latin1.GetString(key.Utf8.Span);
            AskedKeys?.Add(name);
            if (FailsClients || name == FailingKey)
            {
                return failure;
            }
        }

        TaskCompletionSource<T> answer = new();
        cable.Send(() => _ = SimulatedProcess.Outside(() => AnswerAsync(call, answer)));
        await using var timer = process.Time.CreateTimer(
            _ => answer.TrySetResult(failure),
            null,
            timeout,
            Timeout.InfiniteTimeSpan
        );
        return await answer.Task;
    }

    private async Task AnswerAsync<T>(Func<ValueTask<T>> call, TaskCompletionSource<T> answer)
    {
        var result = await call();
        cable.Send(() => process.Run(() => answer.TrySetResult(result)));
    }
}
