using System.Security.Cryptography;

namespace Holdfast.Values;

/// <summary>
/// The rows of a hash or set, in the order in which they were added. The first item of a row is its name, and no two rows have the same.
/// Finding, adding and removing a row take constant time on average.
/// </summary>
/// <remarks>
/// The stored rows are never unpacked. A search reads their bytes, and packing copies the bytes between the edits. The position of a row is
/// the handle of its name.
/// </remarks>
/// <param name="width">The number of items in a row: 1, or 2 for a name with a value.</param>
internal sealed class NamedRows(int width, ReadOnlyMemory<byte> stored, IMemoryMeter meter)
{
    /// <summary>An edit's place in the dictionary, which doubles when it grows.</summary>
    private const int EditBytes = 48;

    private readonly PackedItems _items = new(stored, meter);

    /// <summary>The handle of the new value by position, or <see cref="PackedItems.NoHandle"/> for a removed row.</summary>
    private Dictionary<int, int>? _edits;
    private List<int>? _added;

    /// <summary>The positions from which random rows are drawn. At most half of them are of removed rows.</summary>
    private List<int>? _drawable;
    private NameIndex? _index;
    private int _searches;

    public int Count => _items.Count / width;

    public long Size => _items.Size;

    public IEnumerable<int> Positions
    {
        get
        {
            for (var position = PackedItems.FirstHandle; position < stored.Length; position = _items.Skip(position, width))
            {
                if (IsRow(position))
                {
                    yield return position;
                }
            }

            for (var index = 0; index < _added?.Count; index++)
            {
                if (IsRow(_added[index]))
                {
                    yield return _added[index];
                }
            }
        }
    }

    public ReadOnlyMemory<byte> this[int position, int column] => _items[HandleOf(position, column)];

    /// <summary>Returns the position of the row with a name, or null.</summary>
    public int? Find(ReadOnlySpan<byte> name)
    {
        if (++_searches > NameIndex.SearchesWithout)
        {
            return (_index ??= new(Positions, Count, position => _items[position], meter)).Find(name);
        }

        for (var index = 0; index < _added?.Count; index++)
        {
            if (IsRow(_added[index]) && name.SequenceEqual(_items[_added[index]].Span))
            {
                return _added[index];
            }
        }

        return _items.FindStored(name, width) is { } found && IsRow(found) ? found : null;
    }

    /// <summary>Adds a row whose name <see cref="Find"/> has not found.</summary>
    public void Add(params ReadOnlySpan<ReadOnlyMemory<byte>> row)
    {
        var position = _items.Add(row[0]);
        foreach (var item in row[1..])
        {
            _items.Add(item);
        }

        (_added ??= []).Add(position);
        _drawable?.Add(position);
        _index?.Add(position);
    }

    public void ReplaceValue(int position, ReadOnlyMemory<byte> value)
    {
        _items.Drop(HandleOf(position, column: 1));
        NoteEdit(position, _items.Add(value));
    }

    /// <summary>Returns whether there was a row with the name.</summary>
    public bool Remove(ReadOnlySpan<byte> name)
    {
        if (Find(name) is not { } position)
        {
            return false;
        }

        _index?.Remove(position);
        for (var column = 0; column < width; column++)
        {
            _items.Drop(HandleOf(position, column));
        }

        NoteEdit(position, PackedItems.NoHandle);
        return true;
    }

    /// <summary>Returns the positions of random rows.</summary>
    /// <param name="count">So many different ones at most; or, below 0, exactly so many that may repeat.</param>
    public int[] Draw(long count)
    {
        if (_drawable is null || _drawable.Count > 2 * Count)
        {
            meter.Hold((long)Count * sizeof(int));
            _drawable = new(Count);
            _drawable.AddRange(Positions);
        }

        if (count < 0 && Count > 0)
        {
            return [.. DrawForever().Take((int)-count)];
        }

        var wanted = (int)Math.Clamp(count, 0, Count);
        if (wanted < Count / 4)
        {
            return [.. DrawForever().Distinct().Take(wanted)];
        }

        int[] all = [.. _drawable.Where(IsRow)];
        RandomNumberGenerator.Shuffle(all.AsSpan());
        return all[..wanted];
    }

    public byte[] Pack()
    {
        var packer = _items.BeginPacking();
        var copiedTo = PackedItems.FirstHandle;
        foreach (var position in _edits?.Keys.Where(position => position > PackedItems.NoHandle).Order().ToArray() ?? [])
        {
            packer.Copy(stored.Span[copiedTo..position]);
            PackRow(ref packer, position);
            copiedTo = _items.Skip(position, width);
        }

        packer.Copy(stored.Span[Math.Min(copiedTo, stored.Length)..]);
        for (var index = 0; index < _added?.Count; index++)
        {
            PackRow(ref packer, _added[index]);
        }

        return packer.Packed;
    }

    private void PackRow(ref ItemPacker packer, int position)
    {
        for (var column = 0; column < width && IsRow(position); column++)
        {
            packer.Add(this[position, column].Span);
        }
    }

    private bool IsRow(int position) =>
        _edits is null || !_edits.TryGetValue(position, out var value) || value != PackedItems.NoHandle;

    private int HandleOf(int position, int column) =>
        column > 0 && _edits?.GetValueOrDefault(position) is { } value and not PackedItems.NoHandle
            ? value
            : _items.Skip(position, column);

    private void NoteEdit(int position, int value)
    {
        meter.Hold(EditBytes);
        (_edits ??= [])[position] = value;
    }

    private IEnumerable<int> DrawForever()
    {
        while (true)
        {
            var position = _drawable![RandomNumberGenerator.GetInt32(_drawable.Count)];
            if (IsRow(position))
            {
                yield return position;
            }
        }
    }
}
