using Holdfast.Storage;

namespace Holdfast.Values;

/// <summary>Elements in an order. It is stored as <see cref="PackedItems"/>.</summary>
/// <remarks>As in Redis, an edit costs as much as its distance from the side at which it starts.</remarks>
/// <param name="stored">Empty for a new list.</param>
public sealed class ListValue(ReadOnlyMemory<byte> stored, IMemoryMeter meter) : CollectionValue(stored, meter), IListValue
{
    private readonly PackedItems _items = new(stored, meter);
    private readonly IMemoryMeter _meter = meter;

    /// <summary>A ring of handles, which begins at <see cref="_first"/>.</summary>
    private int[]? _ring;
    private int _first;

    public override EntryKind Kind => EntryKind.List;

    public override long Size => _items.Size;

    public override string TypeName => "list";

    public override int Count => _items.Count;

    public override IEnumerable<ReadOnlyMemory<byte>> Items => Range(0, Count);

    private int[] Ring => _ring ??= _items.Unpack(room: 4);

    public ReadOnlyMemory<byte> this[int index]
    {
        get => _items[HandleAt(index)];
        set
        {
            _items.Drop(HandleAt(index));
            HandleAt(index) = _items.Add(value);
            NoteEdit();
        }
    }

    public static ListValue Of(IEnumerable<ReadOnlyMemory<byte>> elements, IMemoryMeter meter)
    {
        ListValue list = new(default, meter);
        foreach (var element in elements)
        {
            list.Push(Side.Right, element);
        }

        return list;
    }

    public IEnumerable<ReadOnlyMemory<byte>> Range(int start, int count) =>
        Enumerable.Range(start, count).Select(index => this[index]);

    /// <summary>The indexes of an element, from one side on.</summary>
    /// <param name="searched">So many elements are compared at most.</param>
    public IEnumerable<int> IndexesOf(ReadOnlyMemory<byte> element, Side from, long searched = long.MaxValue) =>
        Enumerable
            .Range(0, (int)Math.Min(Count, searched))
            .Select(distance => IndexAt(from, distance))
            .Where(index => this[index].Span.SequenceEqual(element.Span));

    public void Push(Side side, ReadOnlyMemory<byte> element)
    {
        if (Count == Ring.Length)
        {
            _meter.Hold(2L * Count * sizeof(int));
            Straighten();
            Array.Resize(ref _ring, 2 * Count);
        }

        var handle = _items.Add(element);
        Turn(side == Side.Left ? -1 : 0);
        HandleAt(IndexAt(side, 0)) = handle;
        NoteEdit();
    }

    /// <summary>The list must not be empty.</summary>
    public ReadOnlyMemory<byte> Pop(Side side)
    {
        var element = _items.Drop(HandleAt(IndexAt(side, 0)));
        Turn(side == Side.Left ? 1 : 0);
        NoteEdit();
        return element;
    }

    /// <param name="index">The index that the element then has.</param>
    public void Insert(int index, ReadOnlyMemory<byte> element)
    {
        Push(Side.Left, element);
        for (var at = 0; at < index; at++)
        {
            (HandleAt(at), HandleAt(at + 1)) = (HandleAt(at + 1), HandleAt(at));
        }
    }

    /// <summary>Removes an element up to so many times, from one side on. Returns how often it did.</summary>
    public int Remove(ReadOnlyMemory<byte> element, Side from, int most)
    {
        var (searched, found) = (0, 0);
        for (; searched < Count && found < most; searched++)
        {
            found += Matches(searched) ? 1 : 0;
        }

        // The other elements move inwards. The matches then lie at the side.
        for (int distance = searched - 1, target = distance; distance >= 0; distance--)
        {
            if (!Matches(distance))
            {
                var (one, other) = (IndexAt(from, distance), IndexAt(from, target--));
                (HandleAt(one), HandleAt(other)) = (HandleAt(other), HandleAt(one));
            }
        }

        Drop(from, found);
        return found;

        bool Matches(int distance) => this[IndexAt(from, distance)].Span.SequenceEqual(element.Span);
    }

    /// <summary>Keeps only a range.</summary>
    public void Trim(int start, int count)
    {
        Drop(Side.Left, start);
        Drop(Side.Right, Count - count);
    }

    ValueTask<IEnumerable<ReadOnlyMemory<byte>>> IListValue.ReadAsync(Ranks ranks) => new(Range(ranks.Start, ranks.Count));

    IAsyncEnumerable<int> IListValue.FindAsync(ReadOnlyMemory<byte> element, Side from, long searched) =>
        IndexesOf(element, from, searched).ToAsyncEnumerable();

    ValueTask<int> IListValue.RemoveAsync(ReadOnlyMemory<byte> element, Side from, int most) => new(Remove(element, from, most));

    ValueTask IListValue.ReplaceAsync(int index, ReadOnlyMemory<byte> element)
    {
        this[index] = element;
        return default;
    }

    ValueTask IListValue.InsertAsync(int index, ReadOnlyMemory<byte> element)
    {
        Insert(index, element);
        return default;
    }

    ValueTask IListValue.PushAsync(Side side, ReadOnlyMemory<byte> element)
    {
        Push(side, element);
        return default;
    }

    ValueTask IListValue.TrimAsync(Ranks kept)
    {
        Trim(kept.Start, kept.Count);
        return default;
    }

    protected override ReadOnlyMemory<byte> Pack()
    {
        Straighten();
        return _items.Pack(Ring.AsSpan(0, Count));
    }

    private int IndexAt(Side side, int distance) => side == Side.Left ? distance : Count - 1 - distance;

    private ref int HandleAt(int index) => ref Ring[(_first + index) % Ring.Length];

    private void Turn(int places) => _first = (_first + places + Ring.Length) % Ring.Length;

    private void Drop(Side side, int count)
    {
        for (; count > 0; count--)
        {
            Pop(side);
        }
    }

    /// <summary>Rotates the ring in place, so that it begins at 0.</summary>
    private void Straighten()
    {
        var ring = Ring.AsSpan();
        ring[.._first].Reverse();
        ring[_first..].Reverse();
        ring.Reverse();
        _first = 0;
    }
}
