using Holdfast.Protocols.Resp.Commands;
using Holdfast.Values;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>What the two ends of a range in a sorted set are.</summary>
internal enum RangeBy
{
    Rank,
    Score,

    /// <summary>As in Redis, the result is defined only if all members have the same score.</summary>
    Member,
}

/// <summary>A range in a sorted set, as ZRANGE and its relatives ask for it.</summary>
/// <param name="FindAsync">Finds the range in a set.</param>
/// <param name="From">The side at which the reply begins.</param>
internal sealed record RangeQuery(Func<ISortedSetValue, ValueTask<Ranks>> FindAsync, Side From, bool WithScores)
{
    private const long NoLimit = -1;

    /// <summary>Reads the two ends and the options that follow the command's last key.</summary>
    /// <param name="by">Null if an option may say it.</param>
    /// <param name="from">Null if an option may say it.</param>
    public static RangeQuery Parse(Call call, RangeBy? by, Side? from, bool takesWithScores = true)
    {
        var (arguments, first) = (call.Arguments, 1 + call.KeyCount);
        var (withScores, skipped, limit) = (false, 0L, NoLimit);
        for (var index = first + 2; index < arguments.Count; index++)
        {
            switch (arguments.WordAt(index))
            {
                case "WITHSCORES" when takesWithScores:
                    withScores = true;
                    break;
                case "LIMIT" when index + 2 < arguments.Count:
                    (skipped, limit) = (call.IntegerAt(++index), call.IntegerAt(++index));
                    break;
                case "REV" when from is null:
                    from = Side.Right;
                    break;
                case "BYSCORE" when by is null:
                    by = RangeBy.Score;
                    break;
                case "BYLEX" when by is null:
                    by = RangeBy.Member;
                    break;
                default:
                    throw Errors.Syntax();
            }
        }

        var side = from ?? Side.Left;
        var find = (by ?? RangeBy.Rank) switch
        {
            RangeBy.Rank when limit != NoLimit => throw new CommandException(
                "ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX"
            ),
            RangeBy.Member when withScores => throw new CommandException(
                "ERR syntax error, WITHSCORES not supported in combination with BYLEX"
            ),
            RangeBy.Rank => ByRank(call.IntegerAt(first), call.IntegerAt(first + 1), side),
            RangeBy.Score => Between(ScoreBound),
            RangeBy.Member => Between(MemberBound),
        };
        return new(find, side, withScores);

        // From the right, the upper end is named first.
        Func<ISortedSetValue, ValueTask<Ranks>> Between(BoundReader read)
        {
            var (min, max) = (arguments[side == Side.Left ? first : first + 1], arguments[side == Side.Left ? first + 1 : first]);
            (RangeEnd lower, RangeEnd upper) = (new(min, read(min, isUpper: false)), new(max, read(max, isUpper: true)));
            return async set => (await set.FindRangeAsync(lower, upper, by == RangeBy.Score)).Page(skipped, limit, side);
        }
    }

    public async ValueTask<IEnumerable<ScoredMember>> ReadAsync(ISortedSetValue set) =>
        await set.ReadAsync(await FindAsync(set), From);

    /// <summary>Returns whether a member lies to the left of the place where a range starts or ends.</summary>
    private delegate Func<ScoredMember, bool> BoundReader(ReadOnlyMemory<byte> text, bool isUpper);

    private static Func<ISortedSetValue, ValueTask<Ranks>> ByRank(long first, long last, Side from) =>
        set => new(from == Side.Left ? Ranks.Between(first, last, set) : Ranks.Between(first, last, set).MirroredIn(set));

    /// <summary>A score, which an opening parenthesis excludes.</summary>
    private static Func<ScoredMember, bool> ScoreBound(ReadOnlyMemory<byte> text, bool isUpper)
    {
        var isExcluded = text.Span is [(byte)'(', ..];
        var bound = Scores.ParseBound(text.Span[(isExcluded ? 1 : 0)..])
            ?? throw new CommandException("ERR min or max is not a float");
        return scored => IsBefore(scored.Score.CompareTo(bound), isUpper, isExcluded);
    }

    /// <summary>A member after <c>[</c> or <c>(</c>; or <c>-</c> or <c>+</c> for the ends of the set.</summary>
    private static Func<ScoredMember, bool> MemberBound(ReadOnlyMemory<byte> text, bool isUpper) =>
        text.Span switch
        {
            [(byte)'-'] or [(byte)'-', 0, ..] => _ => false,
            [(byte)'+'] or [(byte)'+', 0, ..] => _ => true,
            [(byte)'[' or (byte)'(', ..] => scored =>
                IsBefore(scored.Member.Span.SequenceCompareTo(text.Span[1..]), isUpper, isExcluded: text.Span[0] == '('),
            _ => throw new CommandException("ERR min or max not valid string range item"),
        };

    /// <summary>A member that equals the bound lies before an excluded start, and before an included end.</summary>
    /// <param name="order">Of the member against the bound.</param>
    private static bool IsBefore(int order, bool isUpper, bool isExcluded) => order < 0 || (order == 0 && isUpper != isExcluded);
}
