namespace Holdfast.Storage.Sealing;

/// <summary>Collects an answer of <see cref="IPageOwners.ListAsync"/> from the service's own entries, in the order of their positions.</summary>
public sealed class OwnerPageBuilder
{
    public const int MostEntries = 1000;

    private readonly List<long> _collections = [];
    private int _entries;
    private long _last;
    private long _next;

    /// <summary>Returns false if the page has ended.</summary>
    public bool TryAdd(long position, ReadOnlySpan<byte> storedKey)
    {
        if (position >= OwnerKey.EndPosition || (++_entries > MostEntries && position > _last))
        {
            _next = position < OwnerKey.EndPosition ? position : 0;
            return false;
        }

        _last = position;
        if (OwnerKey.CollectionOf(storedKey[^EntrySeal.NameBytes..]) is { } collection)
        {
            _collections.Add(collection);
        }

        return true;
    }

    public (WriteResult Result, List<long> Collections, long Cursor) ToPage(WriteResult result) => (result, _collections, _next);
}
