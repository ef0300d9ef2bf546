using System.Reflection;
using System.Runtime.InteropServices;
using Holdfast.Embedded.Commit;

namespace Holdfast.Embedded.Tests;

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

    private static T FieldOf<T>(object owner, string name) =>
        (T)owner.GetType().GetField(name, BindingFlags.Instance | BindingFlags.NonPublic)!.GetValue(owner)!;

    [DllImport("rocksdb", EntryPoint = "rocksdb_compact_range")]
    private static extern void CompactRange(nint database, nint start, nuint startLength, nint limit, nuint limitLength);
}
