using Holdfast.Storage;

namespace Holdfast.Engines.Embedded;

/// <summary>The room of a store: above <c>storage.embedded.min_free_bytes</c> on its disk, and below its bound.</summary>
internal sealed class FreeSpace(string folder, long minFreeBytes, StoreBound bound) : IFreeSpace
{
    public long BytesForValues => Math.Min(DiskSpace.FreeBytes(folder) - minFreeBytes, bound.FreeBytes);

    /// <summary>Whether the bound would stop the writes before the disk does.</summary>
    public bool IsBoundNearer => bound.FreeBytes < DiskSpace.FreeBytes(folder) - minFreeBytes;

    /// <summary>Returns the figures of the disk, or those of the bound if that would stop the writes first.</summary>
    public (long FreeBytes, long SizeBytes) ReadNearestLimit() =>
        IsBoundNearer
            ? (Math.Max(bound.FreeBytes, 0), bound.MaxBytes)
            : (DiskSpace.FreeBytes(folder), DiskSpace.SizeBytes(folder));
}
