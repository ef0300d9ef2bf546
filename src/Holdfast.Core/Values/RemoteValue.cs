using Holdfast.Sessions;

namespace Holdfast.Values;

/// <summary>A large collection in the store to which a move forwards. Its <see cref="EntryValue.TotalSize"/> is an estimate.</summary>
internal abstract class RemoteValue : EntryValue
{
    /// <summary>Marks a cursor of the other store. A scan starts again when its collection has changed stores.</summary>
    public const long CursorBit = 1L << 52;

    /// <inheritdoc cref="Change.Edited"/>
    public abstract SessionValue Edited { get; }

    public sealed override long Size => 0;

    /// <summary>The other store has no versions, so this costs a read of all items.</summary>
    public abstract ValueTask<long> ReadVersionAsync();
}
