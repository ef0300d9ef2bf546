using static Holdfast.Engines.Embedded.RocksDb.NativeMethods;

namespace Holdfast.Engines.Embedded.RocksDb;

/// <summary>The state of a database at one moment.</summary>
internal sealed class RocksSnapshot : IDisposable
{
    private readonly nint _database;

    public RocksSnapshot(nint database)
    {
        (_database, Handle) = (database, rocksdb_create_snapshot(database));
        rocksdb_readoptions_set_snapshot(ReadOptions, Handle);
    }

    public nint Handle { get; }

    public long Sequence => (long)rocksdb_snapshot_get_sequence_number(Handle);

    public nint ReadOptions { get; } = rocksdb_readoptions_create();

    public void Dispose()
    {
        rocksdb_readoptions_destroy(ReadOptions);
        rocksdb_release_snapshot(_database, Handle);
    }
}
