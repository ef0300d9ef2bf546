using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Holdfast.Storage.Sealing;
using static Holdfast.Engines.Embedded.RocksDb.NativeMethods;

namespace Holdfast.Engines.Embedded.RocksDb;

/// <summary>The compaction filter that lets RocksDB reclaim expired entries while it rewrites files anyway. It also applies the <see cref="Pace"/>.</summary>
/// <remarks>
/// RocksDB replaces a dropped entry by a tombstone if older versions may exist in lower levels, so old values cannot return. RocksDB calls
/// the filter on background threads. The filter must not throw.
/// </remarks>
internal sealed unsafe class ExpiryCompactionFilter : IDisposable
{
    private static readonly byte[] Name = "holdfast.expiry\0"u8.ToArray();
    private static readonly GCHandle PinnedName = GCHandle.Alloc(Name, GCHandleType.Pinned);

    private readonly Func<long> _certainMs;
    private readonly GCHandle _self;

    /// <param name="certainMs">Returns the time up to which expired entries may be dropped.</param>
    public ExpiryCompactionFilter(Func<long> certainMs)
    {
        _certainMs = certainMs;
        _self = GCHandle.Alloc(this);
        Handle = rocksdb_compactionfilter_create(GCHandle.ToIntPtr(_self), &OnDestroy, &Filter, &GetName);
    }

    public nint Handle { get; }

    /// <summary>The disk takes real time, even if a test controls the clock for expiry.</summary>
    public CompactionPace Pace { get; } = new(TimeProvider.System);

    public void Dispose()
    {
        rocksdb_compactionfilter_destroy(Handle);
        _self.Free();
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static void OnDestroy(nint state)
    {
        // The handle is freed by Dispose, after the filter.
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static byte* GetName(nint state) => (byte*)PinnedName.AddrOfPinnedObject();

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static byte Filter(
        nint state,
        int level,
        byte* key,
        nuint keyLength,
        byte* value,
        nuint valueLength,
        byte** newValue,
        nuint* newValueLength,
        byte* valueChanged
    )
    {
        ExpiryCompactionFilter filter = (ExpiryCompactionFilter)GCHandle.FromIntPtr(state).Target!;
        ReadOnlySpan<byte> entry = new(value, (int)valueLength);
        bool isExpired = EntryHeader.TryRead(entry, out EntryHeader header) && header.IsExpired(filter._certainMs());
        if (isExpired || ObsoleteEntries.OfThisThread?.Contains(new(key, (int)keyLength), entry) is true)
        {
            return 1;
        }

        if (filter.Pace.PauseAfter((long)(keyLength + valueLength)) is { Ticks: > 0 } pause)
        {
#pragma warning disable RS0030 // The thread belongs to RocksDB, and cannot await.
            Thread.Sleep(pause);
#pragma warning restore RS0030
        }

        return 0;
    }
}
