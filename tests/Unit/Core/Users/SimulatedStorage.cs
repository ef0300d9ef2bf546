using System.Buffers;
using System.Text;
using Holdfast.Sessions;
using Holdfast.Users;
using Holdfast.Users.History;

namespace Holdfast.Tests.Users;

/// <summary>The storage of a simulated site. Each command reports to a UserWatch, as a real transaction does.</summary>
internal sealed class SimulatedStorage : IEntryStore
{
    private readonly Dictionary<SessionKey, byte[]> _records = [];

    public Dictionary<SessionKey, ExpiredEntry> Entries { get; } = [];

    public long NowMs { get; set; } = 1_800_000_000_000;

    public StoreTraits Traits { get; set; } = StoreTraits.Default;

    public static SessionKey KeyOf(int database, string name) => Databases.KeyOf(database, Encoding.UTF8.GetBytes(name));

    public bool Get(UserWatch instance, SessionKey key)
    {
        var entry = Entries.GetValueOrDefault(key);
        var isLive = entry?.AtMs > NowMs;
        instance.Note(
            key,
            isLive ? new(KeyRead.Hit, KeyWrite.None, entry!.AtMs) : new(KeyRead.Miss, KeyWrite.None, 0, entry),
            NowMs
        );
        return isLive;
    }

    public void Set(UserWatch instance, SessionKey key, int ttlSeconds, KeyWrite write = KeyWrite.Save)
    {
        Entries[key] = new(NowMs + (ttlSeconds * 1000L), ttlSeconds);
        instance.Note(key, new(KeyRead.None, write, Entries[key].AtMs), NowMs);
    }

    public void Delete(UserWatch instance, params SessionKey[] keys)
    {
        foreach (var key in keys.Where(Entries.Remove))
        {
            Store(instance.History.PutOf(key, new(RecordKind.Deleted, NowMs) { By = "10.0.0.1", Keys = keys.Length }));
            if (keys.Length < KeyRecord.BulkKeys)
            {
                instance.Note(key, new(KeyRead.None, KeyWrite.Delete), NowMs);
            }
        }
    }

    public void Flush(UserWatch instance, int database, string by)
    {
        var keys = Entries.Keys.Where(key => Databases.DatabaseOf(key.Utf8.Span) == database).ToList().Count(Entries.Remove);
        Dictionary<int, KeyRecord> flushes = new()
        {
            [database] = new(RecordKind.Flushed, NowMs) { By = by, Keys = keys },
        };
        instance.Flushes.PutsOf(flushes).ForEach(Store);
        instance.Flushes.NoteCommitted(flushes);
    }

    public ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken) =>
        new(
            _records.TryGetValue(key, out var value) || Entries.GetValueOrDefault(key)?.AtMs > NowMs
                ? new EntryResult(StoreStatus.Ok, new BytesValue(default, value, 0, 0, NowMs).Entry)
                : new EntryResult(StoreStatus.NotFound)
        );

    public ValueTask<WriteResult> CommitAsync(ReadOnlyMemory<Change> changes, CancellationToken cancellationToken)
    {
        Array.ForEach(changes.ToArray(), Store);
        return new(WriteResult.Ok);
    }

    private void Store(Change put) => _records[put.Key] = put.Value.ToArray();
}
