using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Holdfast.Engines.Embedded.Files;
using Holdfast.Engines.Embedded.RocksDb;
using static Holdfast.Engines.Embedded.RocksDb.NativeMethods;

namespace Holdfast.Engines.Embedded.Tests.Files;

/// <summary>Makes a store as the versions without a journal leave it: its last writes are only in the log of RocksDB.</summary>
internal static class EarlierStore
{
    /// <summary>Returns the path of the log.</summary>
    /// <param name="writes">A null value is a delete.</param>
    public static string Write(DataFolder folder, params IEnumerable<(string Key, string? Value)> writes)
    {
        AtomicFile.MakePrivateFolder(folder.Data);
        using ExpiryCompactionFilter expiry = new(() => 0);
        nint settings = RocksDatabaseSettings.Create(folder.Database, expiry, create: true, compact: true, hasOwnLog: true);
        nint database = rocksdb_open(settings, folder.Database, out nint error);
        ThrowOnError(error);
        nint logged = rocksdb_writeoptions_create();
        foreach ((string name, string? value) in writes)
        {
            using WriteBatch batch = new();
            EntryKey key = new(Encoding.UTF8.GetBytes(name), new byte[EntryKey.DigestBytes]);
            if (value is null)
            {
                batch.Delete(key.Stored);
            }
            else
            {
                batch.Put(key, default, new ReadOnlySequence<byte>(Encoding.UTF8.GetBytes(value)));
            }

            rocksdb_write(database, logged, batch.Handle, out error);
            ThrowOnError(error);
        }

        rocksdb_close(database);
        rocksdb_writeoptions_destroy(logged);
        rocksdb_options_destroy(settings);
        new FormatFile(folder.Data).Write(FormatFile.Encrypted);
        return Directory.GetFiles(folder.Database, "*.log").Single();
    }

    /// <summary>Where the records of a log begin: 32 KiB blocks; a checksum (4), a length (2), a type (1), the payload.</summary>
    public static List<int> RecordsOf(byte[] log)
    {
        List<int> records = [];
        for (int at = 0; at + 7 <= log.Length; )
        {
            int left = 32_768 - (at % 32_768);
            if (left < 7)
            {
                at += left;
                continue;
            }

            records.Add(at);
            at += 7 + BinaryPrimitives.ReadUInt16LittleEndian(log.AsSpan(at + 4));
        }

        return records;
    }
}
