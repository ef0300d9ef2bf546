using Holdfast.Storage;

namespace Holdfast.Values;

/// <summary>
/// What a key holds, as commands see it. Each type owns its layout. A transaction decodes a value once, edits it in memory, and encodes it
/// once. Use it from one thread at a time.
/// </summary>
/// <remarks>Bytes that a value was given must not change, and bytes that it has returned never do.</remarks>
public abstract class EntryValue
{
    /// <summary>Marks the cursor of a value that is edited in place. A scan starts again when its collection has changed its form.</summary>
    protected const long ForeignCursorBit = 1L << 52;

    /// <summary>Null unless the store edits the value in place. Then this is the <see cref="Change.Edited"/> of its put.</summary>
    public virtual SessionValue? Edited => null;

    /// <summary>The kind as which it is stored in one entry.</summary>
    public abstract EntryKind Kind { get; }

    /// <summary>The bytes that it takes in the entry of its key. It costs no encoding.</summary>
    public abstract long Size { get; }

    /// <summary>The bytes that it would take as one entry.</summary>
    public virtual long TotalSize => Size;

    /// <summary>False if it is known to be no larger than its stored form.</summary>
    public virtual bool MayHaveGrown => true;

    /// <summary>What TYPE answers.</summary>
    public abstract string TypeName { get; }

    /// <summary>Takes constant time: a collection is unpacked only when a command needs its items.</summary>
    public static PackedValue Decode(EntryKind kind, ReadOnlyMemory<byte> bytes, IMemoryMeter meter) =>
        kind switch
        {
            EntryKind.Bytes => new StringValue(bytes, meter),
            EntryKind.Hash => new HashValue(bytes, meter),
            EntryKind.Set => new SetValue(bytes, meter),
            EntryKind.List => new ListValue(bytes, meter),
            EntryKind.SortedSet => new SortedSetValue(bytes, meter),
            EntryKind.PagedHash or EntryKind.PagedSet or EntryKind.PagedList or EntryKind.PagedSortedSet =>
                throw new ArgumentException("A root cannot be decoded without its pages.", nameof(kind)),
        };

    /// <summary>Later edits of one do not change the other.</summary>
    public abstract ValueTask<PackedValue> CopyAsync();

    /// <summary>Returns null if the value has another type.</summary>
    public virtual TValue? As<TValue>()
        where TValue : EntryValue => this as TValue;
}
