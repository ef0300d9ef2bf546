using System.Runtime.InteropServices;

namespace Holdfast.Engines.Embedded.RocksDb;

/// <summary>
/// The part of RocksDB's C API (rocksdb/c.h) that the store uses. This folder contains all code that touches native memory.
/// </summary>
/// <remarks>
/// The package's bindings are not used, because they are built by Reflection.Emit at start. That takes 350 ms and does not work ahead of
/// time. A pointer that C owns is <c>nint</c>. An error is a C string that the caller must free.
/// <para>
/// After an update of the package, compare these declarations with the header. The tests of opening, expiry and backup find
/// mistakes.
/// </para>
/// </remarks>
internal static unsafe partial class NativeMethods
{
    private const string Library = "rocksdb";

    [LibraryImport(Library)]
    internal static partial nint rocksdb_options_create();

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_destroy(nint options);

    [LibraryImport(Library)]
    internal static partial nint rocksdb_block_based_options_create();

    [LibraryImport(Library)]
    internal static partial void rocksdb_block_based_options_destroy(nint table);

    [LibraryImport(Library)]
    internal static partial void rocksdb_block_based_options_set_no_block_cache(nint table, byte value);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_block_based_table_factory(nint options, nint table);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    internal static partial void rocksdb_get_options_from_string(nint from, string settings, nint to, out nint error);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    internal static partial nint rocksdb_dbpath_create(string path, ulong targetSize);

    [LibraryImport(Library)]
    internal static partial void rocksdb_dbpath_destroy(nint path);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_cf_paths(nint options, nint[] paths, nuint count);

    [LibraryImport(Library)]
    internal static partial void rocksdb_options_set_compaction_filter(nint options, nint filter);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    internal static partial void rocksdb_set_options(nint database, int count, string[] names, string[] values, out nint error);

    [LibraryImport(Library)]
    internal static partial nint rocksdb_compactionfilter_create(
        nint state,
        delegate* unmanaged[Cdecl]<nint, void> destructor,
        delegate* unmanaged[Cdecl]<nint, int, byte*, nuint, byte*, nuint, byte**, nuint*, byte*, byte> filter,
        delegate* unmanaged[Cdecl]<nint, byte*> name);

    [LibraryImport(Library)]
    internal static partial void rocksdb_compactionfilter_destroy(nint filter);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    internal static partial nint rocksdb_open(nint options, string path, out nint error);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    internal static partial nint rocksdb_open_for_read_only(nint options, string path, byte errorIfWalExists, out nint error);

    [LibraryImport(Library)]
    internal static partial void rocksdb_close(nint database);

    [LibraryImport(Library)]
    internal static partial nint rocksdb_readoptions_create();

    [LibraryImport(Library)]
    internal static partial void rocksdb_readoptions_set_read_tier(nint options, int tier);

    [LibraryImport(Library)]
    internal static partial void rocksdb_readoptions_set_snapshot(nint options, nint snapshot);

    [LibraryImport(Library)]
    internal static partial nint rocksdb_create_snapshot(nint database);

    [LibraryImport(Library)]
    internal static partial void rocksdb_release_snapshot(nint database, nint snapshot);

    [LibraryImport(Library)]
    internal static partial void rocksdb_readoptions_destroy(nint options);

    [LibraryImport(Library)]
    internal static partial void rocksdb_readoptions_set_iterate_lower_bound(nint options, byte* key, nuint keyLength);

    [LibraryImport(Library)]
    internal static partial void rocksdb_readoptions_set_iterate_upper_bound(nint options, byte* key, nuint keyLength);

    [LibraryImport(Library)]
    internal static partial nint rocksdb_writeoptions_create();

    [LibraryImport(Library)]
    internal static partial void rocksdb_writeoptions_destroy(nint options);

    [LibraryImport(Library)]
    internal static partial void rocksdb_writeoptions_disable_WAL(nint options, int disables);

    [LibraryImport(Library)]
    internal static partial nint rocksdb_get_pinned(nint database, nint options, byte* key, nuint keyLength, out nint error);

    [LibraryImport(Library)]
    internal static partial byte* rocksdb_pinnableslice_value(nint slice, out nuint length);

    [LibraryImport(Library)]
    internal static partial void rocksdb_pinnableslice_destroy(nint slice);

    [LibraryImport(Library)]
    internal static partial nint rocksdb_create_iterator(nint database, nint options);

    [LibraryImport(Library)]
    internal static partial void rocksdb_iter_destroy(nint iterator);

    [LibraryImport(Library)]
    internal static partial void rocksdb_iter_seek_to_first(nint iterator);

    [LibraryImport(Library)]
    internal static partial byte rocksdb_iter_valid(nint iterator);

    [LibraryImport(Library)]
    internal static partial void rocksdb_iter_next(nint iterator);

    [LibraryImport(Library)]
    internal static partial byte* rocksdb_iter_key(nint iterator, out nuint length);

    [LibraryImport(Library)]
    internal static partial byte* rocksdb_iter_value(nint iterator, out nuint length);

    [LibraryImport(Library)]
    internal static partial void rocksdb_iter_get_error(nint iterator, out nint error);

    [LibraryImport(Library)]
    internal static partial nint rocksdb_writebatch_create();

    [LibraryImport(Library)]
    internal static partial void rocksdb_writebatch_destroy(nint batch);

    [LibraryImport(Library)]
    internal static partial void rocksdb_writebatch_clear(nint batch);

    [LibraryImport(Library)]
    internal static partial void rocksdb_writebatch_put(nint batch, byte* key, nuint keyLength, byte* value, nuint valueLength);

    [LibraryImport(Library)]
    internal static partial void rocksdb_writebatch_delete(nint batch, byte* key, nuint keyLength);

    [LibraryImport(Library)]
    internal static partial void rocksdb_writebatch_delete_range(nint batch, byte* from, nuint fromLength, byte* to, nuint toLength);

    [LibraryImport(Library)]
    internal static partial void rocksdb_delete_file_in_range(nint database, byte* from, nuint fromLength, byte* to, nuint toLength, out nint error);

    [LibraryImport(Library)]
    internal static partial void rocksdb_write(nint database, nint options, nint batch, out nint error);

    [LibraryImport(Library)]
    internal static partial void rocksdb_flush(nint database, nint options, out nint error);

    [LibraryImport(Library)]
    internal static partial nint rocksdb_flushoptions_create();

    [LibraryImport(Library)]
    internal static partial void rocksdb_flushoptions_destroy(nint options);

    [LibraryImport(Library)]
    internal static partial nint rocksdb_compaction_options_create();

    [LibraryImport(Library)]
    internal static partial void rocksdb_compaction_options_destroy(nint options);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    internal static partial void rocksdb_compact_files(
        nint database, nint options, string[] names, nuint count, int outputLevel, int outputPathId, nint outputNames,
        nint outputCount, nint jobInfo, out nint error);

    [LibraryImport(Library)]
    internal static partial nint rocksdb_livefiles(nint database);

    [LibraryImport(Library)]
    internal static partial int rocksdb_livefiles_count(nint files);

    [LibraryImport(Library)]
    internal static partial nint rocksdb_livefiles_name(nint files, int index);

    [LibraryImport(Library)]
    internal static partial int rocksdb_livefiles_level(nint files, int index);

    [LibraryImport(Library)]
    internal static partial nuint rocksdb_livefiles_size(nint files, int index);

    [LibraryImport(Library)]
    internal static partial ulong rocksdb_livefiles_entries(nint files, int index);

    [LibraryImport(Library)]
    internal static partial ulong rocksdb_livefiles_deletions(nint files, int index);

    [LibraryImport(Library)]
    internal static partial ulong rocksdb_snapshot_get_sequence_number(nint snapshot);

    [LibraryImport(Library)]
    internal static partial void rocksdb_livefiles_destroy(nint files);

    [LibraryImport(Library)]
    internal static partial nint rocksdb_checkpoint_object_create(nint database, out nint error);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    internal static partial void rocksdb_checkpoint_create(nint checkpoint, string path, ulong logSizeForFlush, out nint error);

    [LibraryImport(Library)]
    internal static partial void rocksdb_checkpoint_object_destroy(nint checkpoint);

    [LibraryImport(Library)]
    internal static partial void rocksdb_cancel_all_background_work(nint database, byte wait);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    internal static partial int rocksdb_property_int(nint database, string name, out ulong value);

    [LibraryImport(Library)]
    internal static partial void rocksdb_free(nint memory);

    /// <summary>Throws if there is an error, and frees the error's text.</summary>
    internal static void ThrowOnError(nint error)
    {
        if (error != 0)
        {
            string message = Marshal.PtrToStringUTF8(error) ?? "unknown error";
            rocksdb_free(error);
            throw new RocksDbException(message);
        }
    }
}
