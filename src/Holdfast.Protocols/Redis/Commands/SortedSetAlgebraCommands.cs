using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Values;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>The commands that unite, intersect and subtract sorted sets.</summary>
internal static class SortedSetAlgebraCommands
{
    public static readonly Command[] Rows =
    [
        Show("ZUNION", Options.Weights, Combination.Union),
        Show("ZINTER", Options.Weights, Combination.Intersection),
        Show("ZDIFF", Options.None, Combination.Difference),
        new("ZINTERCARD", -3, Keys.Counted, Operation.Read, CountIntersectionAsync),
        Store("ZUNIONSTORE", Options.Weights, Combination.Union),
        Store("ZINTERSTORE", Options.Weights, Combination.Intersection),
        Store("ZDIFFSTORE", Options.None, Combination.Difference),
    ];

    /// <summary>What a command takes after its keys.</summary>
    [Flags]
    private enum Options
    {
        None = 0,

        /// <summary>WEIGHTS and AGGREGATE.</summary>
        Weights = 1,
        WithScores = 2,
        Limit = 4,
    }

    private static Command Show(string name, Options options, Combination combination) =>
        new(name, -3, Keys.Counted, Operation.Read, async call =>
        {
            var query = await ParseAsync(call, combination, options | Options.WithScores);
            List<ScoredMember> members = [.. query.Members];
            members.Sort(ScoredMember.Compare);
            return ScoreReplies.Members(call, members, query.WithScores);
        });

    private static Command Store(string name, Options options, Combination combination) =>
        new(name, -4, Keys.DestinationAndCounted, Operation.Read | Operation.Write, async call =>
        {
            var query = await ParseAsync(call, combination, options);
            return await call.StoreResultAsync(SortedSetValue.Of(query.Members, call.Transaction));
        }) { ReplacedKey = 0 };

    private static async ValueTask<Reply> CountIntersectionAsync(Call call)
    {
        var query = await ParseAsync(call, Combination.Intersection, Options.Limit);
        var most = query.Limit == 0 ? int.MaxValue : int.CreateSaturating(query.Limit);
        return Reply.Integer(query.Members.Take(most).Count());
    }

    /// <summary>As in Redis, a key of the wrong type is refused before a wrong option.</summary>
    private static async ValueTask<Query> ParseAsync(Call call, Combination combination, Options options)
    {
        var (arguments, sources) = (
            call.Arguments,
            await Operands.ReadAsync([.. await ReadOperandsAsync(call)], combination, call.Transaction)
        );
        var (aggregate, withScores, limit) = (Aggregate.Sum, false, 0L);
        for (var index = call.Command!.Keys.From + sources.Length; index < arguments.Count; index++)
        {
            var following = arguments.Count - 1 - index;
            switch (arguments.WordAt(index))
            {
                case "WEIGHTS" when options.HasFlag(Options.Weights) && following >= sources.Length:
                    for (var source = 0; source < sources.Length; source++)
                    {
                        sources[source] = sources[source] with
                        {
                            Weight = call.ScoreAt(++index, "ERR weight value is not a float"),
                        };
                    }

                    break;
                case "AGGREGATE" when options.HasFlag(Options.Weights) && following > 0:
                    aggregate = AggregateAt(call, ++index);
                    break;
                case "WITHSCORES" when options.HasFlag(Options.WithScores):
                    withScores = true;
                    break;
                case "LIMIT" when options.HasFlag(Options.Limit) && following > 0:
                    limit = call.IntegerAt(++index, least: 0, "ERR LIMIT can't be negative");
                    break;
                default:
                    throw Errors.Syntax();
            }
        }

        return new(new SortedSetAlgebra(sources, aggregate, call.Transaction).Combine(combination), withScores, limit);
    }

    private static async ValueTask<ICollectionValue[]> ReadOperandsAsync(Call call)
    {
        var keys = call.Command!.Keys;
        var count = call.IntegerAt(keys.From - 1);
        if (count < 1)
        {
            throw new CommandException(
                $"ERR at least 1 input key is needed for '{call.Command.Name.ToLowerInvariant()}' command"
            );
        }

        var sources = count <= call.Arguments.Count - keys.From ? new ICollectionValue[count] : throw Errors.Syntax();
        for (var source = 0; source < sources.Length; source++)
        {
            sources[source] = await call.Transaction.ReadAsync(call.KeyAt(call.KeyCount - sources.Length + source)) switch
            {
                null => new SetValue(default, call.Transaction),
                ISortedSetValue sorted => sorted,
                ISetValue set => set,
                _ => throw Errors.WrongKind(),
            };
        }

        return sources;
    }

    private static Aggregate AggregateAt(Call call, int index) =>
        call.Arguments.WordAt(index) switch
        {
            "SUM" => Aggregate.Sum,
            "MIN" => Aggregate.Min,
            "MAX" => Aggregate.Max,
            _ => throw Errors.Syntax(),
        };

    /// <param name="Limit">0 for none.</param>
    private readonly record struct Query(IEnumerable<ScoredMember> Members, bool WithScores, long Limit);
}
