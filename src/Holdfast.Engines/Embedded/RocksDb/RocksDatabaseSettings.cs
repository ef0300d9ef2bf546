using static Holdfast.Engines.Embedded.RocksDb.NativeMethods;

namespace Holdfast.Engines.Embedded.RocksDb;

/// <summary>The options of RocksDB, with the reason for each choice.</summary>
/// <remarks>
/// Huge pages, interpolation search in the index, and compactions at the lowest priority were tried, and gain nothing.
/// </remarks>
internal static class RocksDatabaseSettings
{
    // Small enough for a replay of the journal within a second.
    public const long GenerationMaxBytes = 32 * 1024 * 1024;
    private const long GenerationMinBytes = 2 * 1024 * 1024;

    // RocksDB's defaults, which suit a large disk.
    private const long BaseLevelMaxBytes = 256 * 1024 * 1024;
    private const long CompactionMaxBytes = 25 * GenerationMaxBytes;

    /// <summary>Returns native options. Destroy them after the database is open.</summary>
    /// <param name="compact">Whether RocksDB compacts files in the background, which needs extra disk space.</param>
    /// <param name="hasOwnLog">True for a format without the journal. RocksDB then refuses a database that lacks one of its logs.</param>
    /// <param name="bound">The <see cref="StoreBound"/>, which counts as a small disk.</param>
    public static nint Create(
        string path,
        ExpiryCompactionFilter expiry,
        bool create,
        bool compact,
        bool hasOwnLog,
        long bound = StoreBound.None
    )
    {
        nint options = rocksdb_options_create();
        DisableBlockCache(options);
        rocksdb_get_options_from_string(
            options,
            string.Join(';', List(path, create, compact, hasOwnLog, bound)),
            options,
            out nint error
        );
        ThrowOnError(error);
        rocksdb_options_set_compaction_filter(options, expiry.Handle);
        DisableAutomaticResume(options, path);
        return options;
    }

    /// <summary>The options that a text can set, as RocksDB itself writes them.</summary>
    /// <inheritdoc cref="Create" path="/param"/>
    public static string[] List(string path, bool create, bool compact, bool hasOwnLog, long bound = StoreBound.None)
    {
        return
        [
            $"create_if_missing={Text(create)}",
            $"error_if_exists={Text(create)}",
            "paranoid_checks=true",
            "wal_recovery_mode=kTolerateCorruptedTailRecords", // a torn last record was never acknowledged; other damage is refused
            $"track_and_verify_wals={Text(hasOwnLog)}",
            $"track_and_verify_wals_in_manifest={Text(hasOwnLog)}",
            $"write_buffer_size={2 * GenerationBytes(path, bound)}", // a merge makes one file
            "avoid_flush_during_shutdown=true", // the journal still has what an unfinished merge has written
            $"target_file_size_base={GenerationBytes(path, bound)}", // half of the reserve is then enough to rewrite any file
            // The first level holds second versions of entries, and a compaction needs room for a copy of its files.
            $"max_bytes_for_level_base={ShareOfDisk(path, bound, 32, 2 * GenerationMinBytes, BaseLevelMaxBytes)}",
            $"max_compaction_bytes={ShareOfDisk(path, bound, 8, 8 * GenerationMinBytes, CompactionMaxBytes)}",
            "manifest_preallocation_size=65536", // the default, 4 MiB, takes the last space of a full disk
            $"disable_auto_compactions={Text(!compact)}",
            "compression=kNoCompression", // encrypted values cannot be compressed
            "max_open_files=1024",
            "max_background_jobs=2",
            "bytes_per_sync=1048576", // no burst of write-back in front of a sync of the journal
            "keep_log_file_num=4",
            "max_log_file_size=4194304",
            "info_log_level=WARN_LEVEL",
            "stats_dump_period_sec=0",
            "periodic_compaction_seconds=43200", // twice a day: otherwise expired entries would stay on disk while there are no writes
            // A filter of 10 bits a key has 1 % false positives. 85 % of a production store's reads miss.
            "block_based_table_factory={filter_policy=bloomfilter:10:false;block_size=4096}",
        ];

        static string Text(bool value) => value ? "true" : "false";
    }

    /// <summary>
    /// The size of a generation of the journal, and of a table file. Opening the database merges up to two generations. On a small disk,
    /// the space of the reserve must be enough for their files.
    /// </summary>
    public static long GenerationBytes(string path, long bound = StoreBound.None) =>
        ShareOfDisk(path, bound, 64, GenerationMinBytes, GenerationMaxBytes);

    private static long ShareOfDisk(string path, long bound, int divisor, long minBytes, long maxBytes) =>
        Math.Clamp(Math.Min(bound, DiskSpace.SizeBytes(DiskSpace.NearestExisting(path))) / divisor, minBytes, maxBytes);

    /// <summary>
    /// Keys are hashes, so the neighbours of an entry are of no use, and <see cref="ValueCache"/> has what is read again. In a text of
    /// options, <c>no_block_cache</c> leaves the default cache in use.
    /// </summary>
    private static void DisableBlockCache(nint options)
    {
        nint table = rocksdb_block_based_options_create();
        rocksdb_block_based_options_set_no_block_cache(table, 1);
        rocksdb_options_set_block_based_table_factory(options, table);
        rocksdb_block_based_options_destroy(table);
    }

    /// <summary>
    /// By default, RocksDB resumes writes when a full disk has space again. That would take the space that the reserve has released.
    /// With a log of its own, the database could even fail to open afterwards. RocksDB does not resume if a path is set, even the path of the database.
    /// </summary>
    private static void DisableAutomaticResume(nint options, string path)
    {
        nint same = rocksdb_dbpath_create(path, ulong.MaxValue);
        rocksdb_options_set_cf_paths(options, [same], 1);
        rocksdb_dbpath_destroy(same);
    }
}
