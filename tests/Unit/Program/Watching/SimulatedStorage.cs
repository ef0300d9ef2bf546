using System.Buffers;
using System.Text;
using Holdfast.Frameworks;
using Holdfast.Observing;
using Holdfast.Storage;
using Holdfast.Watching;

namespace Holdfast.Tests.Watching;

/// <summary>The storage of a simulated site. Each command reports to a UserWatch, as a real transaction does.</summary>
internal sealed class SimulatedStorage : IEntryStore
{
    private readonly Dictionary<SessionKey, byte[]> _records = [];

    public Dictionary<SessionKey, Stored> Entries { get; } = [];

    public long NowMs { get; set; } = 1_800_000_000_000;

    public StoreTraits Traits { get; set; } = StoreTraits.Default;

    public Capabilities Capabilities { get; set; } = Capabilities.Default;

    /// <summary>Each read of this key fails.</summary>
    public SessionKey? Damaged { get; set; }

    public Func<Task> BeforeRead { get; set; } = () => Task.CompletedTask;

    public static SessionKey KeyOf(int database, string name) => Databases.KeyOf(database, Encoding.UTF8.GetBytes(name));

    public bool Has(SessionKey key) => Entries.GetValueOrDefault(key)?.ExpiresAtMs > NowMs;

    public bool Get(Connection client, SessionKey key)
    {
        var entry = Entries.GetValueOrDefault(key);
        client.Note(
            key,
            Has(key)
                ? new(KeyRead.Hit, KeyWrite.None, entry!.Expiry) { Size = entry.Size, Value = entry.Value }
                : new(KeyRead.Miss, KeyWrite.None, 0, entry is null ? null : new(entry.ExpiresAtMs, entry.TtlSeconds))
        );
        return Has(key);
    }

    /// <param name="ttlSeconds">0 for none.</param>
    public void Set(
        Connection client,
        SessionKey key,
        int ttlSeconds,
        KeyWrite write = KeyWrite.Save,
        int size = 100,
        bool hasLogin = false,
        ValueView? value = null
    )
    {
        if (write != KeyWrite.Renew || Has(key))
        {
            var expiresAtMs = ttlSeconds == 0 ? long.MaxValue : NowMs + (ttlSeconds * 1000L);
            Entries[key] =
                write == KeyWrite.Renew
                    ? Entries[key] with
                    {
                        ExpiresAtMs = expiresAtMs,
                        TtlSeconds = ttlSeconds,
                    }
                    : new(expiresAtMs, ttlSeconds, size, hasLogin)
                    {
                        Value = value ?? ValueView.Of("cached"u8.ToArray().AsMemory()),
                    };
            client.Note(
                key,
                new(KeyRead.None, write, Entries[key].Expiry)
                {
                    Size = write == KeyWrite.Renew ? 0 : size,
                    Value = Entries[key].Value,
                }
            );
        }
    }

    public void Delete(Connection client, params SessionKey[] keys)
    {
        foreach (var key in keys.Where(Entries.Remove))
        {
            if (!Traits.HasOtherWriters)
            {
                Store(
                    client.Instance.History.PutOf(key, new(RecordKind.Deleted, NowMs) { By = client.Address, Keys = keys.Length })
                );
            }

            if (keys.Length < KeyRecord.BulkKeys)
            {
                client.Note(key, new(KeyRead.None, KeyWrite.Delete));
            }
        }
    }

    public Connection Connect(UserWatch instance, string address = "10.0.0.1") => new(this, instance, address);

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

    public async ValueTask<EntryResult> ReadAsync(SessionKey key, CancellationToken cancellationToken)
    {
        await BeforeRead();
        return key.Equals(Damaged) ? EntryResult.Failed(WriteResult.Damaged("damaged"))
            : _records.TryGetValue(key, out var value) || Has(key)
                ? new EntryResult(
                    StoreStatus.Ok,
                    new BytesValue(default, value, 0, 0, NowMs).Entry with
                    {
                        EndsAtMs = Entries.GetValueOrDefault(key)?.Expiry ?? 0,
                    }
                )
            : new EntryResult(StoreStatus.NotFound);
    }

    public ValueTask<WriteResult> CommitAsync(ReadOnlyMemory<Change> changes, CancellationToken cancellationToken)
    {
        Array.ForEach(changes.ToArray(), Store);
        return new(WriteResult.Ok);
    }

    private void Store(Change put) => _records[put.Key] = put.Value.ToArray();

    public sealed record Stored(long ExpiresAtMs, int TtlSeconds, int Size, bool HasLogin)
    {
        public ValueView Value { get; init; } = ValueView.Unknown;

        public long Expiry => TtlSeconds == 0 ? 0 : ExpiresAtMs;
    }

    public sealed class Connection(SimulatedStorage storage, UserWatch instance, string address) : IRequester
    {
        public UserWatch Instance => instance;

        public string Origin => address;

        public string Address => address;

        public ConnectionNotes Notes { get; } = new();

        public void Note(SessionKey key, KeyUse use) => instance.NoteUse(key, use, this, storage.NowMs);
    }
}
