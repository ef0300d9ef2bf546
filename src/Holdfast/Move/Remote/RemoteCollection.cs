using Holdfast.Move.Old;
using Holdfast.Storage;
using Holdfast.Values;

namespace Holdfast.Move.Remote;

/// <summary>A <see cref="RemoteEntry"/> as commands see it: the stored items, with the edits of the attempt laid over them.</summary>
/// <remarks>
/// A digest of a whole index would cost too much, and change with each login. So the commit's script repeats only the reads of
/// the named items, compares their replies, and runs the edits. Relaying the client's commands would bypass the fence and the
/// logouts.
/// </remarks>
/// <param name="counter">The command that counts the items.</param>
internal abstract class RemoteCollection(RemoteEntry entry, string counter) : EntryValue, ICollectionValue
{
    public sealed override SessionValue Edited => entry;

    public sealed override EntryKind Kind => entry.Kind;

    public sealed override string TypeName => OldContent.TypeOf(Kind);

    public sealed override bool MayHaveGrown => Growth > 0;

    public sealed override long Size => 0;

    /// <summary>An estimate.</summary>
    public sealed override long TotalSize => (entry.StoredCount + Growth) * entry.BytesPerItem;

    /// <summary>Once a command has asked for it, each item that another client adds or removes is a conflict.</summary>
    public int Count => entry.DependOnCount(counter) + Growth is >= 0 and var count ? count : throw entry.EndInConflict();

    public bool IsEmpty
    {
        get
        {
            if (entry.StoredCount + Growth <= 0)
            {
                return Count == 0;
            }

            if (Growth < 0)
            {
                entry.Demand(entry.Read(counter), StepRole.Above, -Growth);
            }

            return false;
        }
    }

    protected RemoteEntry Entry => entry;

    /// <summary>What the edits add to the count.</summary>
    protected int Growth { get; set; }

    protected static int NumberOf(ReadOnlyMemory<byte> item) => (int)Integers.Parse(item.Span)!.Value;
}
