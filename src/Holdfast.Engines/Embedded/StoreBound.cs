using Holdfast.Engines.Embedded.RocksDb;

namespace Holdfast.Engines.Embedded;

/// <summary><c>storage.embedded.max_bytes</c>: the store acts as if it had a disk of this size for itself.</summary>
/// <remarks>
/// The journal and the reserve count with their full sizes from the start. So only the table files change the free space, and a full
/// journal can always be merged.
/// </remarks>
/// <param name="maxBytes"><see cref="None"/> for no bound.</param>
/// <param name="tableBytes">Measures the table files.</param>
internal sealed class StoreBound(string folder, long maxBytes, Func<long> tableBytes)
{
    public const long None = long.MaxValue;

    public const string Reached = "the store has reached storage.embedded.max_bytes";

    /// <summary>The reserve has the size of four generations, and the journal has two.</summary>
    private const int FixedGenerations = 6;

    private readonly long _fixedBytes = FixedGenerations * RocksDatabaseSettings.GenerationBytes(folder, maxBytes);

    public long MaxBytes => maxBytes;

    /// <summary>Negative beyond the bound.</summary>
    public long FreeBytes => maxBytes == None ? None : maxBytes - _fixedBytes - tableBytes();
}
