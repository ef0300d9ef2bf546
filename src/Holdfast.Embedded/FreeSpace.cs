using Holdfast.Sessions;

namespace Holdfast.Embedded;

/// <summary>The room of a store: above <c>storage.embedded.min_free_bytes</c> on its disk, and below its bound.</summary>
internal sealed class FreeSpace(string folder, long minFreeBytes, StoreBound bound) : IFreeSpace
{
    public long BytesForValues => Math.Min(DiskSpace.FreeBytes(folder) - minFreeBytes, bound.FreeBytes);

    /// <summary>Returns the figures of the disk, or those of the bound if that would stop the writes first.</summary>
    public (long FreeBytes, long SizeBytes) ReadNearestLimit()
    {
        var (onDisk, belowBound) = (DiskSpace.FreeBytes(folder), bound.FreeBytes);
        return belowBound < onDisk - minFreeBytes
            ? (Math.Max(belowBound, 0), bound.MaxBytes)
            : (onDisk, DiskSpace.SizeBytes(folder));
    }
}
