namespace Holdfast.Storage.Sealing;

/// <summary>Fills a page of an export from entries that come in the order of their positions.</summary>
public sealed class SealedPageBuilder
{
    public const int MostEntries = 250;

    private const int MostBytes = 4 * 1024 * 1024;

    private readonly List<SealedEntry> _entries = [];
    private long _bytes;
    private long _last;
    private long _next;

    /// <summary>Returns false if the page is full. It ends between two positions, because the next one starts at a position.</summary>
    public bool TryAdd(long position, ReadOnlySpan<byte> name, long endsAtMs, ReadOnlySpan<byte> entry)
    {
        if ((_entries.Count >= MostEntries || _bytes >= MostBytes) && position > _last)
        {
            _next = position;
            return false;
        }

        _entries.Add(new SealedEntry(name.ToArray(), endsAtMs, AddedExpiry.RemoveFrom(entry).ToArray()));
        _bytes += entry.Length;
        _last = position;
        return true;
    }

    public SealedPage ToPage(WriteResult result) => new(result, _entries, _next);
}
