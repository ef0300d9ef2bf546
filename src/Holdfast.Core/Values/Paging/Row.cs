namespace Holdfast.Values.Paging;

/// <summary>An item in a <see cref="PageTree"/>. The rows of a list have no key.</summary>
public readonly record struct Row(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Value)
{
    public const int OverheadBytes = 2 * PackedItems.NumberBytes;

    /// <summary>Its size as two <see cref="PackedItems"/>. A page needs a little less.</summary>
    public long Bytes => (long)OverheadBytes + Key.Length + Value.Length;
}
