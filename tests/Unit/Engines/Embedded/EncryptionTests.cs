using System.Buffers;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage;
using Holdfast.Storage.Sealing;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Engines.Embedded.Tests;

/// <summary>A stolen disk or backup has no id and no value of a session.</summary>
public sealed class EncryptionTests : IDisposable
{
    private readonly DataFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task No_file_of_the_store_or_of_a_backup_contains_an_id_or_a_value()
    {
        string backup = Path.Combine(_folder.Path, "backup");
        await using (EmbeddedSessionStore store = _folder.Open())
        {
            for (int i = 0; i < 100; i++)
            {
                await store.Set($"KEYMARKER{i}", $"VALUEMARKER{i}", ttlSeconds: 100);
            }

            await store.CompactAllAsync(); // some entries are in tables, and some in the log
            for (int i = 0; i < 100; i += 4)
            {
                await store.Delete($"KEYMARKER{i}");
                await store.Set($"KEYMARKER{i + 1}", $"VALUEMARKER{i}");
                await store.Touch($"KEYMARKER{i + 2}", ttlSeconds: 1_000);
            }

            await store.BackupAsync(backup, _ => { }, CancellationToken.None);
            await store.Set("KEYMARKER", "VALUEMARKER");
            Assert.Equal("VALUEMARKER2", await store.Get("KEYMARKER2"));
        }

        Assert.NotEmpty(DataFolder.FilesWith("rocksdb", _folder.Path)); // the search works
        Assert.Empty(DataFolder.FilesWith("MARKER", _folder.Path));
    }

    [Fact]
    public async Task A_changed_entry_is_reported_and_not_served()
    {
        (DataDirectory folder, RocksDatabase database) = DataDirectory.Open(_folder.Data, TimeProvider.System, NullLogger.Instance);
        byte[] digest = new byte[EntryKey.DigestBytes];
        EntryKey key = new("key"u8, digest);
        digest[key.Stored.Length] ^= 1; // a wrong secret under the right key
        using (WriteBatch batch = new())
        {
            batch.Put(key, new EntryHeader(ExpiresAtMs: 0), new ReadOnlySequence<byte>([1, 2, 3]));
            database.Write(batch);
            database.Flush();
        }

        database.Dispose();
        folder.Dispose();

        await using EmbeddedSessionStore store = _folder.Open();
        SessionKey id = new("key"u8.ToArray());
        ReadResult read = await store.GetAsync(id, CancellationToken.None);
        WriteResult renewal = await store.TouchAsync(id, new SessionTtl(60), CancellationToken.None);

        Assert.Equal((StoreStatus.Unavailable, "an entry on disk is damaged"), (read.Status, read.Reason));
        Assert.True((await ((IEntryStore)store).ReadAsync(id, CancellationToken.None)).IsDamaged);
        Assert.Equal(StoreStatus.Unavailable, renewal.Status);
        Assert.Equal(StoreStatus.Ok, (await store.Set("key", "new")).Status);
        Assert.Equal("new", await store.Get("key"));
    }
}
