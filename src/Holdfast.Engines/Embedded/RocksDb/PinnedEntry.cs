using static Holdfast.Engines.Embedded.RocksDb.NativeMethods;

namespace Holdfast.Engines.Embedded.RocksDb;

/// <summary>An entry in the memory of RocksDB or of the journal, until it is disposed.</summary>
internal readonly unsafe ref struct PinnedEntry : IDisposable
{
    private readonly nint _slice;
    private readonly SharedResource? _owner;

    /// <param name="slice">Of RocksDB; 0 if there is no entry.</param>
    public PinnedEntry(nint slice)
    {
        _slice = slice;
        byte* value = rocksdb_pinnableslice_value(slice, out nuint length);
        Bytes = new ReadOnlySpan<byte>(value, checked((int)length));
    }

    /// <param name="owner">A reference that keeps the bytes valid, and that this takes over.</param>
    public PinnedEntry(ReadOnlySpan<byte> bytes, SharedResource? owner)
    {
        _owner = owner;
        Bytes = bytes;
    }

    /// <summary>Empty if there is no entry.</summary>
    public ReadOnlySpan<byte> Bytes { get; }

    public void Dispose()
    {
        _owner?.Dispose();
        if (_slice != 0)
        {
            rocksdb_pinnableslice_destroy(_slice);
        }
    }
}
