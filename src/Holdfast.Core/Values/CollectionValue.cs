namespace Holdfast.Values;

/// <summary>A hash, set, list or sorted set that is whole in memory.</summary>
/// <param name="stored">Empty for a new collection.</param>
public abstract class CollectionValue(ReadOnlyMemory<byte> stored, IMemoryMeter meter) : PackedValue, ICollectionValue
{
    /// <summary>Empty after an edit.</summary>
    private ReadOnlyMemory<byte> _encoded = stored;

    public abstract int Count { get; }

    /// <summary>If so, <see cref="Encode"/> returns an array of its own, and not the stored bytes.</summary>
    public bool IsEdited { get; private set; }

    public bool IsEmpty => Count == 0;

    /// <summary>As the command that creates the collection takes them: for a hash, its fields and values in turn.</summary>
    public abstract IEnumerable<ReadOnlyMemory<byte>> Items { get; }

    public sealed override ReadOnlyMemory<byte> Encode() => _encoded.IsEmpty ? _encoded = Pack() : _encoded;

    public sealed override PackedValue Copy()
    {
        meter.Hold(_encoded.IsEmpty ? Size : 0);
        return Decode(Kind, Encode(), meter);
    }

    protected abstract ReadOnlyMemory<byte> Pack();

    /// <summary>Returns its argument.</summary>
    protected bool NoteEdit(bool hasChanged = true)
    {
        _encoded = hasChanged ? default : _encoded;
        IsEdited |= hasChanged;
        return hasChanged;
    }
}
