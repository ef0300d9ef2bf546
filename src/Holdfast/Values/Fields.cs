namespace Holdfast.Values;

/// <summary>The fields of a hash, in the order in which they were added.</summary>
/// <param name="items">Fields and values in turn. The methods change this list.</param>
internal sealed class Fields(List<ReadOnlyMemory<byte>> items)
{
    /// <summary>A few searches cost less than an index.</summary>
    private const int SearchesWithoutIndex = 8;

    private Dictionary<ReadOnlyMemory<byte>, int>? _index;
    private int _searches;

    public ReadOnlyMemory<byte>? Find(ReadOnlyMemory<byte> field) =>
        IndexOf(field) is >= 0 and var at ? items[at + 1] : default(ReadOnlyMemory<byte>?);

    /// <summary>Returns true if the field is new.</summary>
    public bool Set(ReadOnlyMemory<byte> field, ReadOnlyMemory<byte> value)
    {
        if (IndexOf(field) is >= 0 and var at)
        {
            items[at + 1] = value;
            return false;
        }

        _index?.Add(field, items.Count);
        items.AddRange(field, value);
        return true;
    }

    /// <summary>Returns how many fields were there.</summary>
    public int Remove(IEnumerable<ReadOnlyMemory<byte>> fields)
    {
        var unwanted = fields.ToHashSet(BytesComparer.Instance);
        var kept = 0;
        for (var at = 0; at < items.Count; at += 2)
        {
            if (!unwanted.Contains(items[at]))
            {
                items[kept++] = items[at];
                items[kept++] = items[at + 1];
            }
        }

        var removed = items.Count - kept;
        items.RemoveRange(kept, removed);
        _index = null;
        return removed / 2;
    }

    private int IndexOf(ReadOnlyMemory<byte> field)
    {
        if (++_searches > SearchesWithoutIndex)
        {
            _index ??= Enumerable
                .Range(0, items.Count / 2)
                .ToDictionary(pair => items[2 * pair], pair => 2 * pair, BytesComparer.Instance);
            return _index.GetValueOrDefault(field, -1);
        }

        for (var at = 0; at < items.Count; at += 2)
        {
            if (items[at].Span.SequenceEqual(field.Span))
            {
                return at;
            }
        }

        return -1;
    }
}
