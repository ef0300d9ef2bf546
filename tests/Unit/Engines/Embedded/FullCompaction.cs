using System.Reflection;
using System.Runtime.InteropServices;
using Holdfast.Engines.Embedded.Commit;
using Holdfast.Engines.Embedded.RocksDb;

namespace Holdfast.Engines.Embedded.Tests;

/// <summary>Does at once what RocksDB does within half a day. The store has no use for that, so this reaches into it.</summary>
internal static class FullCompaction
{
    /// <summary>Merges the journal, and rewrites all files.</summary>
    public static async Task CompactAllAsync(this EmbeddedSessionStore store)
    {
        await store.MergeAsync();
        using var database = FieldOf<CurrentDatabase>(store, "_current").TryAcquire()!;
        CompactRange(FieldOf<nint>(database, "<database>P"), 0, 0, 0, 0); // the parameter of its constructor
    }

    /// <summary>Gives a few hundred kilobytes as many files and levels as a large store has.</summary>
    public static void UseTinyFiles(this EmbeddedSessionStore store)
    {
        string[] names =
        [
            "target_file_size_base",
            "max_bytes_for_level_base",
            "max_bytes_for_level_multiplier",
            "level0_file_num_compaction_trigger",
            "disable_auto_compactions",
        ];
        using var database = FieldOf<CurrentDatabase>(store, "_current").TryAcquire()!;
        NativeMethods.rocksdb_set_options(
            FieldOf<nint>(database, "<database>P"),
            names.Length,
            names,
            ["8192", "65536", "3", "1", "false"],
            out var error
        );
        NativeMethods.ThrowOnError(error);
    }

    /// <summary>Merges the journal, and waits for the compactions that follow. Returns the number of levels with files.</summary>
    public static async Task<int> SettleFilesAsync(this EmbeddedSessionStore store)
    {
        await store.MergeAsync();
        using var database = FieldOf<CurrentDatabase>(store, "_current").TryAcquire()!;
        await Eventually.TrueAsync(
            () => database.Property("rocksdb.compaction-pending") + database.Property("rocksdb.num-running-compactions") == 0,
            "the end of the compactions"
        );
        return database.ListFiles().DistinctBy(file => file.Level).Count();
    }

    private static T FieldOf<T>(object owner, string name) =>
        (T)owner.GetType().GetField(name, BindingFlags.Instance | BindingFlags.NonPublic)!.GetValue(owner)!;

    [DllImport("rocksdb", EntryPoint = "rocksdb_compact_range")]
    private static extern void CompactRange(nint database, nint start, nuint startLength, nint limit, nuint limitLength);
}
