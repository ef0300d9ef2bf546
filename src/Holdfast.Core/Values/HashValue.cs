using Holdfast.Storage;
using Pair = (System.ReadOnlyMemory<byte> Field, System.ReadOnlyMemory<byte> Value);

namespace Holdfast.Values;

/// <summary>Fields with values, in the order in which they were added.</summary>
/// <remarks>It is stored as <see cref="PackedItems"/>. An entry of .NET's distributed cache is stored as a <see cref="DistributedCacheText"/>.</remarks>
/// <param name="stored">Empty for a new hash.</param>
public sealed class HashValue(ReadOnlyMemory<byte> stored, IMemoryMeter meter) : CollectionValue(stored, meter), IHashValue
{
    public const string Name = "hash";

    private readonly NamedRows _rows = new(width: 2, stored, meter);

    public override EntryKind Kind => CacheEntry is null ? EntryKind.Hash : EntryKind.Bytes;

    public override long Size => CacheEntry is { } entry ? DistributedCacheText.SizeOf(entry) : _rows.Size;

    public override string TypeName => Name;

    public override int Count => _rows.Count;

    public IEnumerable<Pair> Pairs => _rows.Positions.Select(PairAt);

    public override IEnumerable<ReadOnlyMemory<byte>> Items
    {
        get
        {
            foreach (var position in _rows.Positions)
            {
                yield return _rows[position, 0];
                yield return _rows[position, 1];
            }
        }
    }

    /// <summary>Its items if it is an entry of the distributed cache, or else null.</summary>
    private List<ReadOnlyMemory<byte>>? CacheEntry =>
        Count == DistributedCacheText.Fields && Items.ToList() is var items && DistributedCacheText.Fits(items) ? items : null;

    /// <param name="items">Fields and values in turn.</param>
    public static HashValue Of(IReadOnlyList<ReadOnlyMemory<byte>> items, IMemoryMeter meter)
    {
        HashValue hash = new(default, meter);
        hash.SetAll(items);
        return hash;
    }

    public override TValue? As<TValue>()
        where TValue : class => (typeof(TValue) == typeof(StringValue) && Kind == EntryKind.Bytes ? Copy() : this) as TValue;

    public ReadOnlyMemory<byte>? Find(ReadOnlyMemory<byte> field) =>
        _rows.Find(field.Span) is { } position ? _rows[position, 1] : default(ReadOnlyMemory<byte>?);

    /// <summary>Returns true if the field is new.</summary>
    public bool Set(ReadOnlyMemory<byte> field, ReadOnlyMemory<byte> value)
    {
        NoteEdit();
        if (_rows.Find(field.Span) is { } position)
        {
            _rows.ReplaceValue(position, value);
            return false;
        }

        _rows.Add(field, value);
        return true;
    }

    /// <summary>Returns the number of new fields.</summary>
    /// <param name="items">Fields and values in turn.</param>
    public int SetAll(IReadOnlyList<ReadOnlyMemory<byte>> items)
    {
        var before = Count;
        for (var index = 0; index < items.Count; index += 2)
        {
            Set(items[index], items[index + 1]);
        }

        return Count - before;
    }

    /// <summary>Returns whether the field was there.</summary>
    public bool Remove(ReadOnlyMemory<byte> field) => NoteEdit(_rows.Remove(field.Span));

    /// <inheritdoc cref="NamedRows.Draw"/>
    public Pair[] Draw(long count) => Array.ConvertAll(_rows.Draw(count), PairAt);

    ValueTask<int> INamedItems<HashValue>.RemoveAsync(IEnumerable<ReadOnlyMemory<byte>> names) => new(names.Count(Remove));

    ValueTask<int> IHashValue.SetAsync(IReadOnlyList<ReadOnlyMemory<byte>> items) => new(SetAll(items));

    ValueTask<Pair[]> IHashValue.DrawAsync(long count) => new(Draw(count));

    protected override ReadOnlyMemory<byte> Pack() => CacheEntry is { } entry ? DistributedCacheText.Pack(entry) : _rows.Pack();

    private Pair PairAt(int position) => (_rows[position, 0], _rows[position, 1]);
}
