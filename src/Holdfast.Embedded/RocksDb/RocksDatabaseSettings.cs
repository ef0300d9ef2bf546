using static Holdfast.Embedded.RocksDb.NativeMethods;

namespace Holdfast.Embedded.RocksDb;

/// <summary>The options of RocksDB, with the reason for each choice.</summary>
internal static class RocksDatabaseSettings
{
    // Small enough for a replay of the log within a second.
    private const long MemtableMaxBytes = 32 * 1024 * 1024;
    private const long MemtableMinBytes = 2 * 1024 * 1024;

    /// <summary>Returns native options. Destroy them after the database is open.</summary>
    /// <param name="compact">Whether RocksDB compacts files in the background, which needs extra disk space.</param>
    public static nint Create(string path, ExpiryCompactionFilter expiry, bool create, bool compact)
    {
        string[] settings =
        [
            $"create_if_missing={(create ? 1 : 0)}",
            $"error_if_exists={(create ? 1 : 0)}",
            "paranoid_checks=1",
            "wal_recovery_mode=kTolerateCorruptedTailRecords", // a torn last record was never acknowledged; other damage is refused
            "track_and_verify_wals=1",
            "track_and_verify_wals_in_manifest=1",
            $"write_buffer_size={MemtableBytes(path)}",
            $"target_file_size_base={MemtableBytes(path)}", // half of the reserve is then enough to rewrite any file
            "max_write_buffer_number=3",
            "memtable_max_range_deletions=256", // after each flush of a database, the next read sorts all of them again
            "memtable_whole_key_filtering=1",
            "memtable_prefix_bloom_size_ratio=0.05",
            "manifest_preallocation_size=64K", // the default, 4 MiB, takes the last space of a full disk
            $"disable_auto_compactions={(compact ? 0 : 1)}",
            "compression=kNoCompression", // encrypted values cannot be compressed
            "max_open_files=1024",
            "max_background_jobs=2",
            "bytes_per_sync=1M", // no burst of write-back in front of an fsync of the log
            "keep_log_file_num=4",
            "max_log_file_size=4M",
            "info_log_level=WARN_LEVEL",
            "stats_dump_period_sec=0",
            "periodic_compaction_seconds=43200", // twice a day: otherwise expired entries would stay on disk while there are no writes
            // A filter of 10 bits a key has 1 % false positives. 85 % of a production store's reads miss.
            // No block cache: keys are hashes, so the neighbours of an entry are of no use, and ValueCache has what is read again.
            "block_based_table_factory={filter_policy=bloomfilter:10:false;no_block_cache=true;block_size=4K}",
        ];
        nint options = rocksdb_options_create();
        rocksdb_get_options_from_string(options, string.Join(';', settings), options, out nint error);
        ThrowOnError(error);
        rocksdb_options_set_compaction_filter(options, expiry.Handle);
        DisableAutomaticResume(options, path);
        return options;
    }

    /// <summary>
    /// The size of the memtable. The log has at most three times this size, because RocksDB keeps up to three memtables. Opening the
    /// database writes the log's entries to a file. On a small disk, the space of the reserve must be enough for this file.
    /// </summary>
    public static long MemtableBytes(string path) =>
        Math.Clamp(DiskSpace.SizeBytes(DiskSpace.NearestExisting(path)) / 64, MemtableMinBytes, MemtableMaxBytes);

    /// <summary>
    /// By default, RocksDB resumes writes when a full disk has space again. It can then record a wrong size for the failed log, and the
    /// database cannot be opened any more. RocksDB does not resume if a path is set, even the path of the database.
    /// </summary>
    private static void DisableAutomaticResume(nint options, string path)
    {
        nint same = rocksdb_dbpath_create(path, ulong.MaxValue);
        rocksdb_options_set_cf_paths(options, [same], 1);
        rocksdb_dbpath_destroy(same);
    }
}
