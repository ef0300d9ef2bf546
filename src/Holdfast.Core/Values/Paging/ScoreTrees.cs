using System.Buffers.Binary;

namespace Holdfast.Values.Paging;

/// <summary>The two trees of a sorted set. One has the score of each member. The other has the order of <see cref="ScoredMember.Compare"/>.</summary>
internal sealed class ScoreTrees(NameTree byName, PageTree byScore)
{
    private const int ScoreBytes = sizeof(double);

    public int Count => byScore.Count;

    public async ValueTask<List<double?>> FindScoresAsync(IEnumerable<ReadOnlyMemory<byte>> members) =>
        (await byName.FindAsync(members)).ConvertAll(score => score is { } bytes ? Decode(bytes.Span) : (double?)null);

    public async ValueTask<int?> FindRankAsync(ReadOnlyMemory<byte> member) =>
        await byName.FindAsync([member]) is [{ } score] ? (await byScore.FindAsync(KeyOf(new(member, score)))).Rank : null;

    /// <summary>The rank that a member with this score has, or would get.</summary>
    public async ValueTask<int> CountBelowAsync(ScoredMember bound) => (await byScore.FindAsync(KeyOf(RowOf(bound)))).Rank;

    public async ValueTask<List<ScoredMember>> ReadAsync(Ranks ranks) =>
        (await byScore.ReadAsync(ranks)).ConvertAll(row => new ScoredMember(row.Key[ScoreBytes..], Decode(row.Key.Span)));

    /// <summary>Adds members, or gives them other scores. Of a member that repeats, the last score counts.</summary>
    public async ValueTask SetAsync(IEnumerable<ScoredMember> members)
    {
        var rows = members.Reverse().DistinctBy(scored => scored.Member, BytesComparer.Instance).Select(RowOf).ToList();
        var outdated = (
            from pair in rows.Zip(await byName.PutAsync(rows))
            where pair.Second is not null
            select KeyOf(pair.First with { Value = pair.Second!.Value })
        ).ToList();
        var keys = rows.ConvertAll(KeyOf);
        await byScore.PrefetchAsync([.. outdated, .. keys]);
        await byScore.RemoveAsync(outdated);
        foreach (var key in keys)
        {
            await byScore.PutAsync(new(key, Value: default));
        }
    }

    /// <summary>Returns how many of the members were there.</summary>
    public async ValueTask<int> RemoveAsync(IEnumerable<ReadOnlyMemory<byte>> members) =>
        (await byScore.RemoveAsync((await byName.RemoveAsync(members)).ConvertAll(KeyOf))).Count;

    public async ValueTask RemoveAsync(Ranks ranks)
    {
        await byName.RemoveAsync((await ReadAsync(ranks)).Select(scored => scored.Member));
        await byScore.RemoveAsync(ranks);
    }

    private static Row RowOf(ScoredMember scored) => new(scored.Member, Encode(scored.Score));

    private static ReadOnlyMemory<byte> KeyOf(Row named) => (byte[])[.. named.Value.Span, .. named.Key.Span];

    /// <summary>The bytes sort as the numbers do: a positive score gets its sign flipped, and a negative score all bits. -0 becomes 0.</summary>
    private static byte[] Encode(double score)
    {
        var (bits, bytes) = (BitConverter.DoubleToInt64Bits(score == 0 ? 0 : score), new byte[ScoreBytes]);
        BinaryPrimitives.WriteInt64BigEndian(bytes, bits < 0 ? ~bits : bits ^ long.MinValue);
        return bytes;
    }

    private static double Decode(ReadOnlySpan<byte> bytes)
    {
        var bits = BinaryPrimitives.ReadInt64BigEndian(bytes);
        return BitConverter.Int64BitsToDouble(bits < 0 ? bits ^ long.MinValue : ~bits);
    }
}
