namespace Holdfast.Storage.Systems;

/// <summary>Sizes caches and buffers for the memory of a small container or machine.</summary>
/// <param name="HeapBytes">The most that .NET allocates: three quarters of a container's limit, or all memory of a machine.</param>
public readonly record struct MemoryBudget(long HeapBytes)
{
    private const long Mebibyte = 1024 * 1024;

    /// <summary>The part of the heap that no cache may count on.</summary>
    private const long FixedBytes = 48 * Mebibyte;

    /// <summary>The heap under a limit of 128 MiB.</summary>
    private const long SmallestBytes = 96 * Mebibyte;

    /// <summary>The heap under a limit of 2 GiB. The usual sizes fit into it at once, although a buffered value has several copies.</summary>
    private const long AmpleBytes = 1536 * Mebibyte;

    public static MemoryBudget OfProcess { get; } = new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);

    public static MemoryBudget Smallest => new(SmallestBytes);

    /// <summary>The container's limit that gives this heap.</summary>
    public long LimitMebibytes => HeapBytes / 3 * 4 / Mebibyte;

    public bool IsAmple => HeapBytes >= AmpleBytes;

    /// <summary>What all caches and buffers may take together.</summary>
    public long SpareBytes => Math.Max(HeapBytes, SmallestBytes) - FixedBytes;

    /// <summary>Shrinks a size or a number of places, all by the same factor.</summary>
    public long Fit(long usual) => IsAmple ? usual : usual * SpareBytes / (AmpleBytes - FixedBytes);
}
