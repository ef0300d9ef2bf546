using Holdfast.Values.Paging;

namespace Holdfast.Pages;

/// <summary>Keeps decrypted pages by their addresses, in tables of a fixed size. Thread-safe.</summary>
/// <remarks>An address comes from a root, and names one version. So the cache is never outdated, also across instances.</remarks>
internal sealed class PageCache
{
    /// <summary>A page gives up its place after so many reads of other pages for that place, without one of its own.</summary>
    /// <remarks>Most leaves of a huge collection are not read again soon. To keep each would only make work for the garbage collector.</remarks>
    public const int Patience = 8;

    private const int MaxPageBytes = 4 * 1024;

    /// <summary>Each command needs branches, so leaves cannot displace them.</summary>
    private readonly Cached?[] _branches = new Cached?[8 * 1024];
    private readonly Cached?[] _leaves = new Cached?[12 * 1024];

    public byte[]? Find(long collection, PageAddress address) =>
        PlaceOf(_branches, collection, address)?.Use(collection, address)
        ?? PlaceOf(_leaves, collection, address)?.Use(collection, address);

    /// <summary>For a page that was written. The next write often changes it again.</summary>
    public void Add(long collection, PageAddress address, byte[] bytes)
    {
        if (bytes.Length <= MaxPageBytes)
        {
            PlaceOf(TableFor(bytes), collection, address) = new(collection, address, bytes);
        }
    }

    /// <summary>For a page that was read.</summary>
    public void Offer(long collection, PageAddress address, byte[] bytes)
    {
        if (PlaceOf(TableFor(bytes), collection, address)?.YieldsTo(collection, address) ?? true)
        {
            Add(collection, address, bytes);
        }
    }

    private static ref Cached? PlaceOf(Cached?[] table, long collection, PageAddress address) =>
        ref table[unchecked((uint)(collection + address.Number)) % (uint)table.Length];

    private Cached?[] TableFor(byte[] page) => PageFormat.HeightOf(page) > 0 ? _branches : _leaves;

    private sealed class Cached(long ownCollection, PageAddress ownAddress, byte[] bytes)
    {
        /// <summary>Threads may lose each other's updates. That only changes which page stays.</summary>
        private int _refusals;

        public byte[]? Use(long collection, PageAddress address)
        {
            if ((collection, address) != (ownCollection, ownAddress))
            {
                return null;
            }

            _refusals = 0;
            return bytes;
        }

        /// <summary>Another version of the page takes its place at once.</summary>
        public bool YieldsTo(long collection, PageAddress address) =>
            (collection, address.Number) == (ownCollection, ownAddress.Number) || ++_refusals >= Patience;
    }
}
