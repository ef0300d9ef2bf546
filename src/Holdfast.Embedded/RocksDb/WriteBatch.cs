using System.Buffers;
using Holdfast.Sealing;
using static Holdfast.Embedded.RocksDb.NativeMethods;

namespace Holdfast.Embedded.RocksDb;

/// <summary>A batch of writes that RocksDB applies as one, reused from commit to commit.</summary>
internal sealed unsafe class WriteBatch : IDisposable
{
    public nint Handle { get; } = rocksdb_writebatch_create();

    public void Clear() => rocksdb_writebatch_clear(Handle);

    /// <summary>Encrypts the value and adds the entry. Returns its <see cref="EntryKey.WriteIdOf"/>.</summary>
    public long Put(EntryKey key, EntryHeader header, in ReadOnlySequence<byte> value, IdSeal? seal = null)
    {
        int length = EntryKey.EntryBytes(value.Length, header);
        byte[] entry = ArrayPool<byte>.Shared.Rent(length);
        key.Encrypt(header, value, entry.AsSpan(0, length), seal);
        fixed (
            byte* keyPointer = key.Stored,
                entryPointer = entry
        )
        {
            rocksdb_writebatch_put(Handle, keyPointer, (nuint)key.Stored.Length, entryPointer, (nuint)length);
        }

        long writeId = EntryKey.WriteIdOf(entry.AsSpan(0, length));
        ArrayPool<byte>.Shared.Return(entry);
        return writeId;
    }

    public void Delete(EntryKey key)
    {
        fixed (byte* pointer = key.Stored)
        {
            rocksdb_writebatch_delete(Handle, pointer, (nuint)key.Stored.Length);
        }
    }

    public void Delete(KeyRange range)
    {
        byte[] from = range.BoundAt(0);
        byte[] to = range.BoundAt(KeyRange.Positions);
        fixed (
            byte* lower = from,
                upper = to
        )
        {
            rocksdb_writebatch_delete_range(Handle, lower, (nuint)from.Length, upper, (nuint)to.Length);
        }
    }

    public void Dispose() => rocksdb_writebatch_destroy(Handle);
}
