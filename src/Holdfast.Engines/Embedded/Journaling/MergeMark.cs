using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Engines.Embedded.RocksDb;

namespace Holdfast.Engines.Embedded.Journaling;

/// <summary>The entry in which RocksDB says how much of the journal it has. Each merge writes it last.</summary>
/// <param name="Generation">The last one that it has whole.</param>
internal readonly record struct MergeMark(long Generation)
{
    private static ReadOnlySpan<byte> Id => OwnEntries.MergeMarkId;

    /// <summary>Returns null if there is none.</summary>
    /// <exception cref="RocksDbException">The database cannot be read.</exception>
    public static MergeMark? Read(RocksDatabase database)
    {
        EntryKey key = new(Id, stackalloc byte[EntryKey.DigestBytes]);
        using PinnedEntry entry = database.Get(key);
        return entry.Bytes.IsEmpty ? null : Parse(entry.Bytes);
    }

    /// <exception cref="RocksDbException">The entry is damaged.</exception>
    public static MergeMark Parse(ReadOnlySpan<byte> entry)
    {
        byte[] value = new EntryKey(Id, stackalloc byte[EntryKey.DigestBytes]).Decrypt(entry);
        return new(BinaryPrimitives.ReadInt64LittleEndian(value)); // up to 0.7, a byte with a format follows
    }

    public void AddTo(WriteBatch batch)
    {
        byte[] value = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(value, Generation);
        batch.Put(new EntryKey(Id, stackalloc byte[EntryKey.DigestBytes]), default, new ReadOnlySequence<byte>(value));
    }
}
