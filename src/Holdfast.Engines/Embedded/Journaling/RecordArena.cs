using System.Buffers;
using Holdfast.Storage.Systems;

namespace Holdfast.Engines.Embedded.Journaling;

/// <summary>The records of one generation, and their bytes. Both come from pools. One thread allocates, and any may read the cost.</summary>
/// <remarks>A record lives for seconds. If it were a new object, the garbage collector would copy it twice, and stop all requests for that.</remarks>
internal sealed class RecordArena : IDisposable
{
    private const int ChunkBytes = 1024 * 1024;
    private const int SlabRecords = 4096;

    /// <summary>The object of a record. RocksDB needs less than this for an entry, in memory and in a file.</summary>
    private const int RecordOverheadBytes = 96;

    private readonly List<byte[]> _chunks = [];
    private readonly List<JournalRecord?[]> _slabs = [];
    private Memory<byte> _free;
    private int _records;
    private long _costBytes;

    /// <summary>The memory of its records, and of the gaps between them.</summary>
    public long CostBytes => Volatile.Read(ref _costBytes);

    /// <summary>Returns a record whose bytes the caller fills. It is valid until the arena is disposed.</summary>
    public JournalRecord Allocate(int bytes)
    {
        long cost = bytes + RecordOverheadBytes;
        if (_free.Length < bytes)
        {
            cost += _free.Length;
            _free = TakeChunk(bytes);
        }

        if (_records % SlabRecords == 0)
        {
            _slabs.Add(ArrayPool<JournalRecord?>.Shared.Rent(SlabRecords));
        }

        JournalRecord record = _slabs[^1][_records++ % SlabRecords] ??= new();
        record.Reset(_free[..bytes]);
        _free = _free[bytes..];
        Volatile.Write(ref _costBytes, _costBytes + cost);
        return record;
    }

    public void Dispose()
    {
        foreach (JournalRecord?[] slab in _slabs)
        {
            Array.ForEach(slab, static record => record?.Reset(default)); // or the slab would keep the chunks alive
            ArrayPool<JournalRecord?>.Shared.Return(slab);
        }

        _chunks.ForEach(static chunk => ArrayPool<byte>.Shared.Return(chunk));
    }

    /// <summary>The pool can double the size of a large record, and then keeps that array.</summary>
    private byte[] TakeChunk(int bytes)
    {
        if (bytes > ChunkBytes && !MemoryBudget.OfProcess.IsAmple)
        {
            return GC.AllocateUninitializedArray<byte>(bytes);
        }

        _chunks.Add(ArrayPool<byte>.Shared.Rent(Math.Max(bytes, ChunkBytes)));
        return _chunks[^1];
    }
}
