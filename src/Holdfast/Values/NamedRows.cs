using System.Security.Cryptography;

namespace Holdfast.Values;

/// <summary>
/// The rows of a hash or set, in the order in which they were added. The first item of a row is its name, and no two rows have the same.
/// Finding, adding and removing a row take constant time on average.
/// </summary>
/// <remarks>A row is known by its position, until the next removal.</remarks>
/// <param name="width">The number of items in a row.</param>
internal sealed class NamedRows(int width, ReadOnlyMemory<byte> stored, IMemoryMeter meter)
{
    private readonly PackedItems _items = new(stored, meter);

    /// <summary>A removed row leaves a gap, so that no other row moves. At most half of the used places are gaps.</summary>
    private int[]? _handles;
    private int _used;
    private NameIndex? _index;
    private int _searches;

    public int Count => _items.Count / width;

    public long Size => _items.Size;

    public IEnumerable<int> Positions
    {
        get
        {
            Unpack();
            for (var position = 0; position < _used; position += width)
            {
                if (IsRow(position))
                {
                    yield return position;
                }
            }
        }
    }

    public ReadOnlyMemory<byte> this[int position, int column] => _items[_handles![position + column]];

    /// <summary>Returns the position of the row with a name, or null.</summary>
    public int? Find(ReadOnlySpan<byte> name)
    {
        Unpack();
        if (++_searches > NameIndex.SearchesWithout)
        {
            return (_index ??= new(Positions, Count, position => this[position, 0], meter)).Find(name);
        }

        for (var position = 0; position < _used; position += width)
        {
            if (IsRow(position) && name.SequenceEqual(this[position, 0].Span))
            {
                return position;
            }
        }

        return null;
    }

    /// <summary>Adds a row whose name <see cref="Find"/> has not found.</summary>
    public void Add(params ReadOnlySpan<ReadOnlyMemory<byte>> row)
    {
        if (_used == _handles!.Length)
        {
            meter.Hold(2L * _used * sizeof(int));
            Array.Resize(ref _handles, 2 * _used);
        }

        foreach (var item in row)
        {
            _handles[_used++] = _items.Add(item);
        }

        _index?.Add(_used - width);
    }

    /// <param name="column">Not that of the name.</param>
    public void Replace(int position, int column, ReadOnlyMemory<byte> item)
    {
        _items.Drop(_handles![position + column]);
        _handles[position + column] = _items.Add(item);
    }

    /// <summary>Returns whether there was a row with the name.</summary>
    public bool Remove(ReadOnlySpan<byte> name)
    {
        if (Find(name) is not { } position)
        {
            return false;
        }

        _index?.Remove(position);
        foreach (ref var handle in _handles.AsSpan(position, width))
        {
            _items.Drop(handle);
            handle = PackedItems.NoHandle;
        }

        if (_used > 2 * _items.Count)
        {
            CloseGaps();
        }

        return true;
    }

    /// <summary>Returns the positions of random rows.</summary>
    /// <param name="count">So many different ones at most; or, below 0, exactly so many that may repeat.</param>
    public int[] Draw(long count)
    {
        Unpack();
        if (count < 0 && Count > 0)
        {
            return [.. DrawForever().Take((int)-count)];
        }

        var wanted = (int)Math.Clamp(count, 0, Count);
        if (wanted < Count / 4)
        {
            return [.. DrawForever().Distinct().Take(wanted)];
        }

        int[] all = [.. Positions];
        RandomNumberGenerator.Shuffle(all.AsSpan());
        return all[..wanted];
    }

    public byte[] Pack()
    {
        Unpack();
        return _items.Pack(_handles.AsSpan(0, _used));
    }

    private bool IsRow(int position) => _handles![position] != PackedItems.NoHandle;

    private void Unpack()
    {
        if (_handles is null)
        {
            (_handles, _used) = (_items.Unpack(room: 4 * width), _items.Count);
        }
    }

    private void CloseGaps()
    {
        var kept = 0;
        foreach (var handle in _handles.AsSpan(0, _used))
        {
            if (handle != PackedItems.NoHandle)
            {
                _handles![kept++] = handle;
            }
        }

        (_used, _index) = (kept, null);
    }

    private IEnumerable<int> DrawForever()
    {
        while (true)
        {
            var position = RandomNumberGenerator.GetInt32(_used / width) * width;
            if (IsRow(position))
            {
                yield return position;
            }
        }
    }
}
