using System.Buffers;
using Holdfast.Storage.Sealing;
using static Holdfast.Engines.Embedded.RocksDb.NativeMethods;

namespace Holdfast.Engines.Embedded.RocksDb;

/// <summary>A batch of writes that RocksDB applies as one.</summary>
internal sealed unsafe class WriteBatch : IDisposable
{
    public nint Handle { get; } = rocksdb_writebatch_create();

    public void Clear() => rocksdb_writebatch_clear(Handle);

    /// <summary>Encrypts the value and adds the entry.</summary>
    public void Put(EntryKey key, EntryHeader header, in ReadOnlySequence<byte> value)
    {
        int length = EntryKey.EntryBytes(value.Length, header);
        byte[] entry = ArrayPool<byte>.Shared.Rent(length);
        key.Encrypt(header, value, entry.AsSpan(0, length));
        Put(key.Stored, entry.AsSpan(0, length));
        ArrayPool<byte>.Shared.Return(entry);
    }

    public void Put(ReadOnlySpan<byte> storedKey, ReadOnlySpan<byte> entry)
    {
        fixed (
            byte* keyPointer = storedKey,
                entryPointer = entry
        )
        {
            rocksdb_writebatch_put(Handle, keyPointer, (nuint)storedKey.Length, entryPointer, (nuint)entry.Length);
        }
    }

    public void Delete(ReadOnlySpan<byte> storedKey)
    {
        fixed (byte* pointer = storedKey)
        {
            rocksdb_writebatch_delete(Handle, pointer, (nuint)storedKey.Length);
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
