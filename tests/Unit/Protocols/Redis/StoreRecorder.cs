using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Text;
using Holdfast.Engines;
using Holdfast.Storage;
using Microsoft.Extensions.Logging;

namespace Holdfast.Tests.Redis;

/// <summary>Stands between a server and its store. It notes the calls for the keys of clients, and lets a test act in them.</summary>
internal sealed class StoreRecorder : IEngine, IEntryStore
{
    private readonly ConcurrentQueue<string> _calls = [];
    private IEngine _engine = null!;
    private IEntryStore _store = null!;
    private long _returnedBytes;

    /// <summary>Any other result than Ok is the answer in the store's place.</summary>
    public Func<Change[], Task<WriteResult>> BeforeCommit { get; set; } = _ => Task.FromResult(WriteResult.Ok);

    /// <summary>The caller of a read continues on the thread that completes this.</summary>
    public Func<Task> AfterRead { get; set; } = () => Task.CompletedTask;

    /// <summary>Also runs for Holdfast's own keys.</summary>
    public Func<SessionKey, Task> BeforeSingleRead { get; set; } = _ => Task.CompletedTask;

    /// <summary>The key of database 0 that the store reports as damaged.</summary>
    public string? DamagedKey { get; set; }

    /// <summary>What the store recalls of each key.</summary>
    public Dictionary<SessionKey, Entry?> Copies { get; } = [];

    /// <summary>False to keep each collection in one entry, as Cassandra does.</summary>
    public bool HasPages { get; set; } = true;

    /// <summary>The size of all values that reads have returned.</summary>
    public long ReturnedBytes => Volatile.Read(ref _returnedBytes);

    public IEntryStore Store => _store;

    public string Name => _engine.Name;

    public long NowMs => _store.NowMs;

    Capabilities IEntryStore.Capabilities => HasPages ? _store.Capabilities : _store.Capabilities with { PageOwners = null };

    StoreTraits IEntryStore.Traits => _store.Traits;

    StoreState IEntryStore.State => _store.State;

    EngineCapabilities IEngine.Capabilities => _engine.Capabilities;

    /// <summary>The calls since the last time, such as "read a b" and "commit a".</summary>
    public List<string> TakeCalls()
    {
        List<string> calls = [];
        while (_calls.TryDequeue(out var call))
        {
            calls.Add(call);
        }

        return calls;
    }

    public IEngine Around(IEngine engine)
    {
        _engine = engine;
        return this;
    }

    public string Describe() => _engine.Describe();

    public IEntryStore Open(ILoggerFactory loggers, IMeterFactory meters)
    {
        _store = _engine.Open(loggers, meters);
        return this;
    }

    public ValueTask CloseAsync() => _engine.CloseAsync();

    public Task<EngineStatus> ReadStatusAsync(StoreHealth storage, CancellationToken cancellationToken) =>
        _engine.ReadStatusAsync(storage, cancellationToken);

    public Entry? Recall(SessionKey key) => Copies.GetValueOrDefault(key);

    public async ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken)
    {
        await BeforeSingleRead(key);
        var read =
            Encoding.Latin1.GetString(key.Utf8.Span) == DamagedKey
                ? EntryResult.Failed(WriteResult.Damaged("a bit has flipped"))
                : await _store.ReadAsync(key, cancellationToken);
        Interlocked.Add(ref _returnedBytes, read.Entry?.Value.Length ?? 0);
        await (Note("read", [key]) ? AfterRead() : Task.CompletedTask);
        return read;
    }

    public async ValueTask<Snapshot> ReadManyAsync(
        IReadOnlyList<SessionKey> keys,
        WantsValue wantsValue,
        CancellationToken cancellationToken
    )
    {
        var read = await _store.ReadManyAsync(keys, wantsValue, cancellationToken);
        Interlocked.Add(ref _returnedBytes, read.Entries.Sum(entry => (long?)entry?.Value.Length ?? 0));
        await (Note("read", keys) ? AfterRead() : Task.CompletedTask);
        return read;
    }

    public async ValueTask<WriteResult> CommitAsync(ReadOnlyMemory<Change> changes, CancellationToken cancellationToken)
    {
        var all = changes.ToArray();
        return
            Note("commit", all.Select(change => change.Key)) && await BeforeCommit(all) is { Status: not StoreStatus.Ok } answer
            ? answer
            : await _store.CommitAsync(changes, cancellationToken);
    }

    /// <summary>Returns false for a call that has only Holdfast's own keys.</summary>
    private bool Note(string call, IEnumerable<SessionKey> keys)
    {
        string[] names =
        [
            .. keys.Where(key => Databases.DatabaseOf(key.Utf8.Span) is not null)
                .Select(key => Encoding.Latin1.GetString(Databases.NameOf(key).Span)),
        ];
        if (names.Length > 0)
        {
            _calls.Enqueue($"{call} {string.Join(' ', names)}");
        }

        return names.Length > 0;
    }
}
