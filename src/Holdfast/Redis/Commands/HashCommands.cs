using Holdfast.Operations;
using Holdfast.Redis.Protocol;
using Holdfast.Sessions;
using Holdfast.Values;

namespace Holdfast.Redis.Commands;

/// <summary>The commands for hashes.</summary>
internal static class HashCommands
{
    private const Operation ReadAndWrite = Operation.Read | Operation.Write;

    public static readonly Command[] Rows =
    [
        new("HGET", 3, Keys.First, Operation.Read, async call => Reply.StringOrNull(await FindAsync(call))),
        new("HEXISTS", 3, Keys.First, Operation.Read, async call => Reply.Integer(await FindAsync(call) is not null)),
        new("HSTRLEN", 3, Keys.First, Operation.Read, async call => Reply.Integer((await FindAsync(call))?.Length ?? 0)),
        new("HMGET", -3, Keys.First, Operation.Read, GetManyAsync),
        new("HGETALL", 2, Keys.First, Operation.Read, async call => Reply.Strings((await ReadAsync(call)).Items, ReplyKind.Map)),
        new("HKEYS", 2, Keys.First, Operation.Read, call => GetEverySecondAsync(call, first: 0)),
        new("HVALS", 2, Keys.First, Operation.Read, call => GetEverySecondAsync(call, first: 1)),
        new("HLEN", 2, Keys.First, Operation.Read, async call => Reply.Integer((await ReadAsync(call)).Items.Count / 2)),
        new("HRANDFIELD", -2, Keys.First, Operation.Read, DrawAsync, Traits.Slow),
        new("HSCAN", -3, Keys.First, Operation.Read, call => ScanOptions.ScanAsync(call, EntryKind.Hash, width: 2), Traits.Slow),
        new("HSET", -4, Keys.First, Operation.Write, async call => Reply.Integer(await SetAsync(call)), Traits.Plain),
        new("HMSET", -4, Keys.First, Operation.Write, SetManyAsync, Traits.Plain),
        new("HSETNX", 4, Keys.First, Operation.Write, async call =>
            Reply.Integer(await FindAsync(call) is null ? await SetAsync(call) : 0)
        ),
        new("HDEL", -3, Keys.First, Operation.Write, DeleteAsync),
        new("HINCRBY", 4, Keys.First, ReadAndWrite, AddAsync),
        new("HINCRBYFLOAT", 4, Keys.First, ReadAndWrite, AddFloatAsync),
    ];

    private static ValueTask<Collection> ReadAsync(Call call) => Collection.ReadAsync(call, call.Key, EntryKind.Hash);

    private static async ValueTask<ReadOnlyMemory<byte>?> FindAsync(Call call) =>
        new Fields((await ReadAsync(call)).Items).Find(call.Arguments[2]);

    private static async ValueTask<Reply> GetManyAsync(Call call)
    {
        Fields fields = new((await ReadAsync(call)).Items);
        return Reply.Array([.. call.Arguments.From(2).Select(field => Reply.StringOrNull(fields.Find(field)))]);
    }

    private static async ValueTask<Reply> GetEverySecondAsync(Call call, int first) =>
        Reply.Strings((await ReadAsync(call)).Items.Where((_, index) => index % 2 == first));

    private static async ValueTask<Reply> DrawAsync(Call call)
    {
        var arguments = call.Arguments;
        var count = arguments.Count > 2 ? call.IntegerAt(2, least: -long.MaxValue) : 1;
        var withValues = arguments.Count > 3;
        if (withValues && (arguments.Count > 4 || !arguments.Is(3, "WITHVALUES"u8)))
        {
            throw Errors.Syntax();
        }

        if (withValues && Math.Abs(count) > long.MaxValue / 2)
        {
            throw new CommandException("ERR value is out of range");
        }

        var items = (await ReadAsync(call)).Items;
        var drawn = RandomPicks
            .Draw(call.Transaction, items.Count / 2, count)
            .Select(pair => items.Slice(2 * pair, withValues ? 2 : 1));
        if (arguments.Count == 2)
        {
            return Reply.StringOrNull(drawn.FirstOrDefault()?[0]);
        }

        return withValues && call.Client.IsResp3
            ? Reply.Array([.. drawn.Select(pair => Reply.Strings(pair))])
            : Reply.Strings(drawn.SelectMany(pair => pair));
    }

    private static async ValueTask<Reply> SetManyAsync(Call call)
    {
        await SetAsync(call, needsCount: false);
        return Reply.Ok;
    }

    /// <summary>Returns the number of new fields.</summary>
    private static async ValueTask<int> SetAsync(Call call, bool needsCount = true)
    {
        var given = call.Arguments.Count % 2 == 0 ? call.Arguments.From(2) : throw Errors.WrongArity(call.Command!);
        var isCacheEntry = DistributedCacheText.Fits(given);
        if (call.IsPlain && !isCacheEntry)
        {
            throw Errors.NotOnPlainStore("other fields than absexp, sldexp and data of .NET's distributed cache, in this order");
        }

        // A plain key has no other fields to keep, so its write does not depend on a read.
        var hash = call.IsPlain && !needsCount ? new Collection(call, call.Key, EntryKind.Hash, [], 0) : await ReadAsync(call);
        if (call.IsPlain && needsCount)
        {
            call.Transaction.ForgetRead(call.Key);
        }

        Fields fields = new(hash.Items);
        var added = 0;
        for (var index = 0; index < given.Count; index += 2)
        {
            added += fields.Set(given[index], given[index + 1]) ? 1 : 0;
        }

        var hasDefaultLife = isCacheEntry && !call.Server.Sessions.DefaultLife.Life.IsNever;
        await (hasDefaultLife ? hash with { EndsAtMs = EndOfCacheEntry(call, given) } : hash).WriteAsync();
        return added;
    }

    /// <summary>An EXPIRE with the sliding expiration follows. On a plain store it then finds the right end, and writes nothing.</summary>
    private static long EndOfCacheEntry(Call call, IReadOnlyList<ReadOnlyMemory<byte>> fields)
    {
        var seconds = DistributedCacheText.SlidingSeconds(fields);
        return seconds > 0 && seconds <= Math.Min(call.Server.Sessions.Limits.CommandLifeSeconds.Most, SessionTtl.MaxSeconds)
            ? new SessionTtl((int)seconds).WithMargin.EndFrom(call.Transaction.NowMs)
            : Lives.DefaultEnd(call);
    }

    private static async ValueTask<Reply> DeleteAsync(Call call)
    {
        var hash = await ReadAsync(call);
        var removed = new Fields(hash.Items).Remove(call.Arguments.From(2));
        if (removed > 0 || hash.IsMissing)
        {
            await hash.WriteAsync();
        }

        return Reply.Integer(removed);
    }

    private static async ValueTask<Reply> AddAsync(Call call)
    {
        var step = call.IntegerAt(3);
        var hash = await ReadAsync(call);
        Fields fields = new(hash.Items);
        var sum = CounterCommands.Add(fields.Find(call.Arguments[2]), step, "ERR hash value is not an integer");
        fields.Set(call.Arguments[2], Integers.Format(sum));
        await hash.WriteAsync();
        return Reply.Integer(sum);
    }

    private static async ValueTask<Reply> AddFloatAsync(Call call)
    {
        var step = CounterCommands.FloatAt(call, 3);
        var hash = step.IsInfinite ? throw new CommandException("ERR value is NaN or Infinity") : await ReadAsync(call);
        Fields fields = new(hash.Items);
        var sum = CounterCommands.Add(fields.Find(call.Arguments[2]), step, "ERR hash value is not a float");
        fields.Set(call.Arguments[2], sum);
        await hash.WriteAsync();
        return Reply.String(sum);
    }
}
