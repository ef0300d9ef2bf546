using System.Buffers.Binary;
using Holdfast.Storage;

namespace Holdfast.Values;

/// <summary>Different members with scores, in the order of <see cref="ScoredMember.Compare"/>. The lowest is at the left side.</summary>
/// <remarks>
/// It is stored as <see cref="PackedItems"/> in that order. An item is the score as a double of eight bytes, the lowest first, and then the
/// member.
/// </remarks>
/// <param name="stored">Empty for a new sorted set.</param>
public sealed class SortedSetValue(ReadOnlyMemory<byte> stored, IMemoryMeter meter)
    : CollectionValue(stored, meter),
        ISortedSetValue
{
    private const int ScoreBytes = sizeof(double);

    /// <summary>What an array takes beside its bytes.</summary>
    private const int ArrayBytes = 24;

    private readonly PackedItems _items = new(stored, meter);
    private readonly IMemoryMeter _meter = meter;
    private RankedHandles? _handles;
    private NameIndex? _index;
    private int _searches;

    public override EntryKind Kind => EntryKind.SortedSet;

    public override long Size => _items.Size;

    public override string TypeName => "zset";

    public override int Count => _items.Count;

    public IEnumerable<ScoredMember> Members => Handles.All.Select(Read);

    /// <summary>Scores and members in turn.</summary>
    public override IEnumerable<ReadOnlyMemory<byte>> Items =>
        Members.SelectMany(scored => new[] { Scores.Format(scored.Score), scored.Member });

    private RankedHandles Handles => _handles ??= new(_items.Unpack(room: 0));

    private ScoredMember this[int rank] => Read(Handles[rank]);

    /// <param name="members">Of one that repeats, the last score counts.</param>
    public static SortedSetValue Of(IEnumerable<ScoredMember> members, IMemoryMeter meter)
    {
        SortedSetValue set = new(default, meter);
        foreach (var (member, score) in members)
        {
            set.Set(member, score);
        }

        return set;
    }

    public double? ScoreOf(ReadOnlyMemory<byte> member) => Find(member.Span) is { } handle ? Read(handle).Score : null;

    public int? RankOf(ReadOnlyMemory<byte> member) => Find(member.Span) is { } handle ? PlaceOf(Read(handle)) : null;

    /// <summary>The number of members from the left for which something holds. It must hold for none after the first that fails it.</summary>
    public int CountWhile(Func<ScoredMember, bool> holds)
    {
        var (low, high) = (0, Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = holds(this[middle]) ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    public IEnumerable<ScoredMember> Range(Ranks ranks, Side from) =>
        Enumerable
            .Range(0, ranks.Count)
            .Select(distance => this[ranks.Start + (from == Side.Left ? distance : ranks.Count - 1 - distance)]);

    /// <summary>Adds a member, or gives it another score. As in a small sorted set of Redis, -0 becomes 0.</summary>
    public void Set(ReadOnlyMemory<byte> member, double score)
    {
        Remove(member);
        _meter.Hold(ArrayBytes + ScoreBytes + member.Length);
        var item = new byte[ScoreBytes + member.Length];
        BinaryPrimitives.WriteDoubleLittleEndian(item, score == 0 ? 0 : score);
        member.Span.CopyTo(item.AsSpan(ScoreBytes));

        var (rank, handle) = (PlaceOf(new(member, score)), _items.Add(item));
        Handles.Insert(rank, handle);
        _index?.Add(handle);
        NoteEdit();
    }

    /// <summary>Returns whether the member was there.</summary>
    public bool Remove(ReadOnlyMemory<byte> member)
    {
        if (RankOf(member) is not { } rank)
        {
            return false;
        }

        Remove(new Ranks(rank, 1));
        return true;
    }

    public void Remove(Ranks ranks)
    {
        for (var rank = ranks.Start; rank < ranks.Start + ranks.Count; rank++)
        {
            var handle = Handles[rank];
            _index?.Remove(handle);
            _items.Drop(handle);
        }

        Handles.RemoveRange(ranks.Start, ranks.Count);
        NoteEdit(ranks.Count > 0);
    }

    /// <summary>Returns random members.</summary>
    /// <param name="count">So many different ones at most; or, below 0, exactly so many that may repeat.</param>
    public IEnumerable<ScoredMember> Draw(long count) => Ranks.Draw(count, this).Select(rank => this[rank]);

    ValueTask<int> INamedItems<SortedSetValue>.RemoveAsync(IEnumerable<ReadOnlyMemory<byte>> names) => new(names.Count(Remove));

    ValueTask<int?> ISortedSetValue.FindRankAsync(ReadOnlyMemory<byte> member) => new(RankOf(member));

    ValueTask<int> ISortedSetValue.CountWhileAsync(Func<ScoredMember, bool> holds) => new(CountWhile(holds));

    ValueTask<IEnumerable<ScoredMember>> ISortedSetValue.ReadAsync(Ranks ranks, Side from) => new(Range(ranks, from));

    ValueTask<IEnumerable<ScoredMember>> ISortedSetValue.DrawAsync(long count) => new(Draw(count));

    ValueTask ISortedSetValue.SetAsync(IEnumerable<ScoredMember> members)
    {
        foreach (var (member, score) in members)
        {
            Set(member, score);
        }

        return default;
    }

    ValueTask ISortedSetValue.RemoveAsync(Ranks ranks)
    {
        Remove(ranks);
        return default;
    }

    protected override ReadOnlyMemory<byte> Pack() => _items.Pack(Handles.All.ToArray());

    private ScoredMember Read(int handle)
    {
        var item = _items[handle];
        return new(item[ScoreBytes..], BinaryPrimitives.ReadDoubleLittleEndian(item.Span));
    }

    private ReadOnlyMemory<byte> MemberOf(int handle) => _items[handle][ScoreBytes..];

    /// <summary>The rank that a member has, or would get.</summary>
    private int PlaceOf(ScoredMember scored) => CountWhile(other => ScoredMember.Compare(other, scored) < 0);

    /// <summary>Returns the handle of a member, or null.</summary>
    private int? Find(ReadOnlySpan<byte> member)
    {
        if (++_searches > NameIndex.SearchesWithout)
        {
            return (_index ??= new(Handles.All, Count, MemberOf, _meter)).Find(member);
        }

        foreach (var handle in Handles.All)
        {
            if (member.SequenceEqual(MemberOf(handle).Span))
            {
                return handle;
            }
        }

        return null;
    }
}
