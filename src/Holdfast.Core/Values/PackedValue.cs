namespace Holdfast.Values;

/// <summary>A value that is whole in memory.</summary>
public abstract class PackedValue : EntryValue
{
    /// <summary>The bytes to store.</summary>
    public abstract ReadOnlyMemory<byte> Encode();

    /// <inheritdoc cref="EntryValue.CopyAsync"/>
    public abstract PackedValue Copy();

    public sealed override ValueTask<PackedValue> CopyAsync() => new(Copy());
}
