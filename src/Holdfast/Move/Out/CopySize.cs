namespace Holdfast.Move.Out;

/// <summary>Estimates the memory that the keys of a store need in Redis during a move out.</summary>
/// <param name="Bytes">The size of the stored entries, without pages.</param>
/// <param name="PagedBytes">The size of all pages.</param>
/// <param name="LargestPagedBytes">The pages of the largest collection, which Redis holds twice during its hand-over.</param>
internal sealed record CopySize(long Keys, long Bytes, long PagedBytes = 0, long LargestPagedBytes = 0)
{
    /// <summary>For the tables of keys and expiries, and for the member of the ledger.</summary>
    private const int BytesPerKey = 250;

    /// <summary>The size classes of jemalloc are up to a quarter apart.</summary>
    private const double AllocatorFactor = 1.25;

    /// <summary>Redis gives each item of a large collection its own allocations.</summary>
    private const int PagedFactor = 3;

    private const int ConnectionBytes = 256 * 1024;

    /// <param name="copied">The keys that Redis has already.</param>
    public long FindNeededBytes(long copied)
    {
        var perKey = BytesPerKey + (((Bytes * AllocatorFactor) + (PagedBytes * PagedFactor)) / Math.Max(1, Keys));
        var script = Math.Min(Courier.BytesPerScript, perKey * Math.Min(Keys, Courier.KeysPerScript));
        return (long)((Math.Max(0, Keys - copied) * perKey) + (LargestPagedBytes * PagedFactor) + script + ConnectionBytes);
    }
}
