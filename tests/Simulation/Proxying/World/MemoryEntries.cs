using System.Buffers;
using Holdfast.Storage;
using Holdfast.Values;

namespace Holdfast.Simulation.Tests.Proxying.World;

/// <summary>A storage that commits several keys under their conditions, as the embedded store and PostgreSQL do.</summary>
internal sealed class MemoryEntries(TimeProvider time) : IEntryStore
{
    private readonly Dictionary<ReadOnlyMemory<byte>, Entry> _entries = new(BytesComparer.Instance);
    private long _version;

    public long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    public Action? AfterNextCommit { get; set; }

    /// <summary>A full disk takes only deletes and tombstones.</summary>
    public bool IsFull { get; set; }

    /// <summary>False makes a full disk refuse every put, as PostgreSQL may.</summary>
    public bool HasReserve { get; set; } = true;

    /// <summary>As a restored backup.</summary>
    public MemoryEntries Copy()
    {
        MemoryEntries copy = new(time) { _version = _version };
        _entries.ToList().ForEach(entry => copy._entries.Add(entry.Key, entry.Value));
        return copy;
    }

    public ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken) =>
        new(Find(key) is { } entry ? new EntryResult(StoreStatus.Ok, entry) : new(StoreStatus.NotFound));

    public ValueTask<WriteResult> CommitAsync(ReadOnlyMemory<Change> changes, CancellationToken cancellationToken)
    {
        foreach (var change in changes.Span)
        {
            if (IsFull && change.Kind is ChangeKind.Put or ChangeKind.Renew && !(HasReserve && change.MayUseDiskReserve))
            {
                return new(WriteResult.OutOfSpace("the disk is full"));
            }

            if (change.Judge(Find(change.Key)) is { Status: not StoreStatus.Ok } conflict)
            {
                return new(conflict);
            }
        }

        Array.ForEach(changes.ToArray(), Apply);
        (var after, AfterNextCommit) = (AfterNextCommit, null);
        after?.Invoke();
        return new(WriteResult.Ok);
    }

    ValueTask<Snapshot> IEntryStore.ReadManyAsync(
        IReadOnlyList<SessionKey> keys,
        WantsValue wantsValue,
        CancellationToken cancellationToken
    ) => new(new Snapshot(WriteResult.Ok, [.. keys.Select((key, index) => Find(key)?.KeepValueIf(wantsValue, index))]));

    private Entry? Find(SessionKey key) =>
        _entries.TryGetValue(key.Utf8, out var entry) && (entry.EndsAtMs == 0 || entry.EndsAtMs > NowMs)
            ? new BytesValue(entry.Kind, entry.Value.ToMemory(), entry.EndsAtMs, entry.Version, NowMs).Entry
            : null;

    private void Apply(Change change)
    {
        var key = change.Key.Utf8.ToArray();
        switch (change.Kind)
        {
            case ChangeKind.Put:
                _entries[key] = new BytesValue(
                    change.EntryKind,
                    change.Value.ToArray(),
                    change.EndsAtMs,
                    ++_version,
                    NowMs
                ).Entry;
                break;
            case ChangeKind.Renew when Find(change.Key) is { } entry:
                _entries[key] = entry with { EndsAtMs = change.EndsAtMs };
                break;
            case ChangeKind.Delete:
                _entries.Remove(key);
                break;
            case ChangeKind.Flush:
                _entries
                    .Keys.Where(other => Databases.DatabaseOf(other.Span) == Databases.DatabaseOf(key))
                    .ToList()
                    .ForEach(other => _entries.Remove(other));
                break;
        }
    }
}
