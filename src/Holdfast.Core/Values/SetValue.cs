using Holdfast.Storage;

namespace Holdfast.Values;

/// <summary>Different members. It is stored as <see cref="PackedItems"/>.</summary>
/// <param name="stored">Empty for a new set.</param>
public sealed class SetValue(ReadOnlyMemory<byte> stored, IMemoryMeter meter) : CollectionValue(stored, meter), ISetValue
{
    private readonly NamedRows _rows = new(width: 1, stored, meter);

    public override EntryKind Kind => EntryKind.Set;

    public override long Size => _rows.Size;

    public override string TypeName => "set";

    public override int Count => _rows.Count;

    public override IEnumerable<ReadOnlyMemory<byte>> Items => _rows.Positions.Select(MemberAt);

    /// <param name="members">They may repeat.</param>
    public static SetValue Of(IEnumerable<ReadOnlyMemory<byte>> members, IMemoryMeter meter)
    {
        SetValue set = new(default, meter);
        foreach (var member in members)
        {
            set.Add(member);
        }

        return set;
    }

    public bool Contains(ReadOnlyMemory<byte> member) => _rows.Find(member.Span) is not null;

    /// <summary>Returns true if the member is new.</summary>
    public bool Add(ReadOnlyMemory<byte> member)
    {
        if (Contains(member))
        {
            return false;
        }

        _rows.Add(member);
        return NoteEdit();
    }

    /// <summary>Returns whether the member was there.</summary>
    public bool Remove(ReadOnlyMemory<byte> member) => NoteEdit(_rows.Remove(member.Span));

    /// <inheritdoc cref="NamedRows.Draw"/>
    public ReadOnlyMemory<byte>[] Draw(long count) => Array.ConvertAll(_rows.Draw(count), MemberAt);

    ValueTask<int> INamedItems<SetValue>.RemoveAsync(IEnumerable<ReadOnlyMemory<byte>> names) => new(names.Count(Remove));

    ValueTask<int> ISetValue.AddAsync(IEnumerable<ReadOnlyMemory<byte>> members) => new(members.Count(Add));

    ValueTask<ReadOnlyMemory<byte>[]> ISetValue.DrawAsync(long count) => new(Draw(count));

    protected override ReadOnlyMemory<byte> Pack() => _rows.Pack();

    private ReadOnlyMemory<byte> MemberAt(int position) => _rows[position, 0];
}
