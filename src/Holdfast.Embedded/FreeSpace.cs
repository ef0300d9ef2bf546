using Holdfast.Sessions;

namespace Holdfast.Embedded;

/// <summary>The space of a data folder above <c>storage.embedded.min_free_bytes</c>.</summary>
internal sealed class FreeSpace(string folder, long minFreeBytes) : IFreeSpace
{
    public long BytesForValues => DiskSpace.FreeBytes(folder) - minFreeBytes;
}
