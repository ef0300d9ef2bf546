using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Values;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>The forms in which the commands for sorted sets answer.</summary>
internal static class ScoreReplies
{
    public static Reply Score(double? score) =>
        score is { } found ? Reply.Text(ReplyKind.Double, Scores.Format(found)) : Reply.Null;

    /// <summary>Version 3 of the protocol has a pair for each member with its score. Version 2 has members and scores in turn.</summary>
    public static Reply Members(Call call, IEnumerable<ScoredMember> members, bool withScores)
    {
        if (!withScores)
        {
            return Reply.Strings(members.Select(scored => scored.Member));
        }

        return call.Client.IsResp3 ? Pairs(members) : InTurn(members);
    }

    public static Reply Pairs(IEnumerable<ScoredMember> members) =>
        Reply.Array([.. members.Select(scored => Reply.Array(PairOf(scored)))]);

    public static Reply InTurn(IEnumerable<ScoredMember> members) => Reply.Array([.. members.SelectMany(PairOf)]);

    private static Reply[] PairOf(ScoredMember scored) => [Reply.String(scored.Member), Score(scored.Score)];
}
