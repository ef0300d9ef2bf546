using System.Buffers.Binary;
using Holdfast.Storage;

namespace Holdfast.Values.Paging;

/// <summary>One tree has the score of each member. The other has a key of both, in the order of <see cref="ScoredMember.Compare"/>.</summary>
internal sealed class PagedSortedSet(Pager pager, ReadOnlyMemory<byte> root)
    : PagedNames<SortedSetValue>(pager, root, treeCount: 2),
        ISortedSetValue
{
    private const int ScoreBytes = sizeof(double);

    public override EntryKind Kind => EntryKind.SortedSet;

    protected override (int Items, int SavedBytes) PackedRow => (1, PackedItems.NumberBytes);

    /// <summary>Turns a row of the first tree into the member's row in the second.</summary>
    public static Row ToScoreRow(Row row) => new(KeyOf(NameTree.Named(row)), Value: default);

    /// <summary>The reverse of <see cref="ToScoreRow"/>.</summary>
    public static Row ToNameRow(Row row) => NameTree.Keyed(RowOf(MemberOf(row.Key)));

    public async ValueTask<int?> FindRankAsync(ReadOnlyMemory<byte> member) =>
        await Names.FindAsync([member]) is [var named] ? await Ordered.CountBelowAsync(KeyOf(named)) : null;

    public ValueTask<int> CountWhileAsync(Func<ScoredMember, bool> holds) => Ordered.CountWhileAsync(key => holds(MemberOf(key)));

    public async ValueTask<IEnumerable<ScoredMember>> ReadAsync(Ranks ranks, Side from)
    {
        var members = (await ReadRowsAsync(ranks)).Select(row => MemberOf(row.Key));
        return from == Side.Left ? members : members.Reverse();
    }

    public async ValueTask<IEnumerable<ScoredMember>> DrawAsync(long count) =>
        (await DrawRowsAsync(count)).Select(row => MemberOf(row.Key));

    public async ValueTask SetAsync(IEnumerable<ScoredMember> members)
    {
        var rows = members.Reverse().DistinctBy(scored => scored.Member, BytesComparer.Instance).Select(RowOf).ToList();
        var outdated = (
            from pair in rows.Zip(await Names.PutAsync(rows))
            where pair.Second is not null
            select KeyOf(pair.First with { Value = pair.Second!.Value })
        ).ToList();
        var keys = rows.ConvertAll(KeyOf);
        await Ordered.PrefetchAsync([.. outdated, .. keys]);
        await Ordered.RemoveAsync(outdated);
        foreach (var key in keys)
        {
            await Ordered.PutAsync(new(key, Value: default));
        }
    }

    public override async ValueTask<int> RemoveAsync(IEnumerable<ReadOnlyMemory<byte>> names) =>
        (await Ordered.RemoveAsync((await Names.RemoveAsync(names)).ConvertAll(KeyOf))).Count;

    /// <summary>The names of a range lie on all pages. So if most members go, it is cheaper to rebuild the name tree from the others.</summary>
    public async ValueTask RemoveAsync(Ranks ranks)
    {
        if (ranks.Count <= Count / 2)
        {
            await Names.RemoveAsync((await ReadAsync(ranks, Side.Left)).Select(scored => scored.Member));
            await Ordered.RemoveAsync(ranks);
        }
        else
        {
            await Trees[0].RemoveAsync(new Ranks(0, Count));
            await Ordered.RemoveAsync(ranks);
            await Names.PutAsync((await ReadAsync(new(0, Count), Side.Left)).Select(RowOf));
        }
    }

    /// <summary>Removes the former places of members that <see cref="RowsOf"/> has given another score.</summary>
    public async ValueTask RemoveScoresAsync(List<Row> named) => await Ordered.RemoveAsync(named.ConvertAll(KeyOf));

    public override IEnumerable<Row>[] RowsOf(CollectionValue packed)
    {
        var members = ((SortedSetValue)packed).Members;
        return
        [
            NameTree.Sort(members, packed.Count, RowOf),
            members.Select(scored => new Row(KeyOf(RowOf(scored)), Value: default)),
        ];
    }

    protected override SortedSetValue PartOf(List<Row> named) =>
        SortedSetValue.Of(named.Select(row => new ScoredMember(row.Key, ScoreOf(row.Value.Span))), Pager.Meter);

    protected override void Pack(Row row, ref ItemPacker packer)
    {
        packer.Add(row.Key.Span);
        BinaryPrimitives.WriteDoubleLittleEndian(packer.Packed.AsSpan(packer.Filled - row.Key.Length), ScoreOf(row.Key.Span));
    }

    private static ReadOnlyMemory<byte> KeyOf(Row named) => (byte[])[.. named.Value.Span, .. named.Key.Span];

    /// <summary>The low key of a page may end within the score. Zeros give the lowest score that begins so.</summary>
    private static ScoredMember MemberOf(ReadOnlyMemory<byte> key) =>
        key.Length >= ScoreBytes
            ? new(key[ScoreBytes..], ScoreOf(key.Span))
            : new(Member: default, ScoreOf([.. key.Span, .. new byte[ScoreBytes]]));

    /// <summary>The bytes sort as the numbers do: a positive score gets its sign flipped, and a negative score all bits. -0 becomes 0.</summary>
    private static Row RowOf(ScoredMember scored)
    {
        var (bits, bytes) = (BitConverter.DoubleToInt64Bits(scored.Score == 0 ? 0 : scored.Score), new byte[ScoreBytes]);
        BinaryPrimitives.WriteInt64BigEndian(bytes, bits < 0 ? ~bits : bits ^ long.MinValue);
        return new(scored.Member, bytes);
    }

    private static double ScoreOf(ReadOnlySpan<byte> bytes)
    {
        var bits = BinaryPrimitives.ReadInt64BigEndian(bytes);
        return BitConverter.Int64BitsToDouble(bits < 0 ? bits ^ long.MinValue : ~bits);
    }
}
