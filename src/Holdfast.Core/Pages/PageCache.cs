using Holdfast.Values.Paging;

namespace Holdfast.Pages;

/// <summary>Keeps decrypted pages by their addresses, in a table of a fixed size. Thread-safe.</summary>
/// <remarks>An address comes from a root that was just read, and names one version. So the cache is never outdated, also across instances.</remarks>
internal sealed class PageCache
{
    private const int Places = 16 * 1024;
    private const int MaxPageBytes = 4 * 1024;

    private readonly Cached?[] _pages = new Cached?[Places];

    public byte[]? Find(long collection, PageAddress address) =>
        PlaceOf(collection, address) is { } page && (page.Collection, page.Address) == (collection, address) ? page.Bytes : null;

    public void Add(long collection, PageAddress address, byte[] bytes)
    {
        if (bytes.Length <= MaxPageBytes)
        {
            PlaceOf(collection, address) = new(collection, address, bytes);
        }
    }

    /// <summary>A new version takes the place of the old one.</summary>
    private ref Cached? PlaceOf(long collection, PageAddress address) =>
        ref _pages[unchecked((ulong)(collection + address.Number)) % Places];

    private sealed record Cached(long Collection, PageAddress Address, byte[] Bytes);
}
