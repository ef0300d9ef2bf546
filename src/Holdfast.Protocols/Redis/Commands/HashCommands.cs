using Holdfast.Frameworks;
using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Storage;
using Holdfast.Transactions;
using Holdfast.Values;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>The commands for hashes.</summary>
internal static class HashCommands
{
    private const Operation ReadAndWrite = Operation.Read | Operation.Write;

    public static readonly Command[] Rows =
    [
        new("HGET", 3, Keys.First, Operation.Read, GetAsync, Traits.NamedItems),
        new(
            "HEXISTS",
            3,
            Keys.First,
            Operation.Read,
            async call => Reply.Integer(await FindAsync(call) is not null),
            Traits.NamedItems
        ),
        new(
            "HSTRLEN",
            3,
            Keys.First,
            Operation.Read,
            async call => Reply.Integer((await FindAsync(call))?.Length ?? 0),
            Traits.NamedItems
        ),
        new("HMGET", -3, Keys.First, Operation.Read, GetManyAsync, Traits.NamedItems),
        new("HGETALL", 2, Keys.First, Operation.Read, async call =>
            Reply.Strings((await ReadAllAsync(call)).Items, ReplyKind.Map)
        ),
        new("HKEYS", 2, Keys.First, Operation.Read, async call =>
            Reply.Strings((await ReadAllAsync(call)).Pairs.Select(pair => pair.Field))
        ),
        new("HVALS", 2, Keys.First, Operation.Read, async call =>
            Reply.Strings((await ReadAllAsync(call)).Pairs.Select(pair => pair.Value))
        ),
        new("HLEN", 2, Keys.First, Operation.Read, async call => Reply.Integer((await ReadAsync(call)).Count), Traits.NamedItems),
        new("HRANDFIELD", -2, Keys.First, Operation.Read, DrawAsync, Traits.Slow),
        new("HSCAN", -3, Keys.First, Operation.Read, ScanAsync, Traits.Slow),
        new(
            "HSET",
            -4,
            Keys.First,
            Operation.Write,
            async call => Reply.Integer(await SetAsync(call)),
            Traits.NeedsNoCondition | Traits.Idempotent | Traits.Unconditional | Traits.NamedItems
        ),
        new(
            "HMSET",
            -4,
            Keys.First,
            Operation.Write,
            SetManyAsync,
            Traits.NeedsNoCondition | Traits.Idempotent | Traits.Unconditional | Traits.NamedItems
        ),
        new("HSETNX", 4, Keys.First, Operation.Write, async call =>
            Reply.Integer(await FindAsync(call) is null ? await SetAsync(call) : 0)
        ),
        new("HDEL", -3, Keys.First, Operation.Write, DeleteAsync, Traits.NamedItems) { OnSuccess = LoginNotes.NoteRemoval },
        new("HINCRBY", 4, Keys.First, ReadAndWrite, AddAsync, Traits.NamedItems),
        new("HINCRBYFLOAT", 4, Keys.First, ReadAndWrite, AddFloatAsync),
    ];

    private static ValueTask<IHashValue> ReadAsync(Call call) => call.HashAsync(call.Key);

    private static async ValueTask<HashValue> ReadAllAsync(Call call) =>
        await (await ReadAsync(call)).SelectAllAsync(2 * Reply.OverheadBytes);

    private static async ValueTask<ReadOnlyMemory<byte>?> FindAsync(Call call) => await FindAsync(call, await ReadAsync(call));

    private static async ValueTask<ReadOnlyMemory<byte>?> FindAsync(Call call, IHashValue hash) =>
        (await hash.SelectAsync([call.Arguments[2]])).Find(call.Arguments[2]);

    /// <summary>Returns a part of the hash with the fields that the command names.</summary>
    private static async ValueTask<HashValue> LoadAsync(Call call)
    {
        var fields = call.Arguments.From(2);
        var part = await (await ReadAsync(call)).SelectAsync(fields);
        if (fields.Any(FrameworkLookup.IsFieldOfPage))
        {
            call.Transaction.NoteLoaded(call.Key);
        }

        return part;
    }

    private static async ValueTask<Reply> GetAsync(Call call) =>
        Reply.StringOrNull((await LoadAsync(call)).Find(call.Arguments[2]));

    private static async ValueTask<Reply> GetManyAsync(Call call)
    {
        var hash = await LoadAsync(call);
        return Reply.Array([.. call.Arguments.From(2).Select(field => Reply.StringOrNull(hash.Find(field)))]);
    }

    private static async ValueTask<Reply> ScanAsync(Call call) =>
        await ScanOptions.ScanAsync(call, ScanOptions.CursorAt(call, 2), await ReadAsync(call), (part, options) =>
            part.Pairs.Where(pair => options.Matches(pair.Field.Span)).SelectMany(pair => new[] { pair.Field, pair.Value })
        );

    private static async ValueTask<Reply> DrawAsync(Call call)
    {
        var (count, withValues) = RandomPicks.Parse(call, "WITHVALUES"u8);
        var hash = await ReadAsync(call);
        var drawn = await hash.DrawAsync(RandomPicks.Admit(call, hash, count));
        if (call.Arguments.Count == 2)
        {
            return drawn is [var only] ? Reply.String(only.Field) : Reply.Null;
        }

        if (!withValues)
        {
            return Reply.Strings(drawn.Select(pair => pair.Field));
        }

        var pairs = drawn.Select(pair => new[] { pair.Field, pair.Value });
        return call.Client.IsResp3
            ? Reply.Array([.. pairs.Select(pair => Reply.Strings(pair))])
            : Reply.Strings(pairs.SelectMany(pair => pair));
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

        // A key that can only be a string can still hold a cache entry. It has no other fields to keep, so the write depends on no read.
        var onlyStrings = call.Server.Sessions.Store.WhyUnsupported(call.Key, Need.Collections);
        if (onlyStrings is not null && !isCacheEntry)
        {
            throw Errors.Unsupported(
                onlyStrings,
                "other fields than absexp, sldexp and data of .NET's distributed cache, in this order"
            );
        }

        var intent = call.Command!.Has(Traits.Unconditional) ? Intent.Save : Intent.Edit;
        var reads = onlyStrings is null || needsCount;
        var hash = reads ? await ReadAsync(call) : new HashValue(default, call.Transaction);
        var added = await hash.SetAsync(given);

        // On a table of strings, the EXPIRE that follows a sliding entry would otherwise write the whole value a second time.
        var hasDefaultTtl =
            isCacheEntry
            && (
                !call.Server.Sessions.DefaultLife.Life.IsNever
                || (onlyStrings is not null && DistributedCacheText.SlidingSeconds(given) > 0)
            );
        var keptExpiry = reads && !hasDefaultTtl ? call.Transaction.ExpiryToKeep(call.Key) : 0;
        await call.SaveAsync(call.Key, hash, hasDefaultTtl ? ExpiryOfCacheEntry(call, given) : keptExpiry, intent);
        if (onlyStrings is not null && reads)
        {
            call.Transaction.ForgetRead(call.Key);
        }

        return added;
    }

    /// <summary>An EXPIRE with the sliding expiration follows. A store with whole seconds then finds the right TTL, and writes nothing.</summary>
    private static long ExpiryOfCacheEntry(Call call, IReadOnlyList<ReadOnlyMemory<byte>> fields)
    {
        var seconds = DistributedCacheText.SlidingSeconds(fields);
        return seconds > 0 && seconds <= Math.Min(call.Server.Sessions.Limits.CommandLifeSeconds.Most, SessionTtl.MaxSeconds)
            ? new SessionTtl((int)seconds).EndFrom(call.Transaction.NowMs)
            : Lives.DefaultEnd(call);
    }

    private static async ValueTask<Reply> DeleteAsync(Call call)
    {
        var hash = await ReadAsync(call);
        var removed = await hash.RemoveAsync(call.Arguments.From(2));
        if (removed > 0 || hash.IsEmpty)
        {
            await call.SaveAsync(call.Key, hash, intent: Intent.Remove);
        }

        return Reply.Integer(removed);
    }

    private static async ValueTask<Reply> AddAsync(Call call)
    {
        var step = call.IntegerAt(3);
        var hash = await ReadAsync(call);
        var sum = CounterCommands.Add(await FindAsync(call, hash), step, "ERR hash value is not an integer");
        await hash.SetAsync([call.Arguments[2], Integers.Format(sum)]);
        await call.SaveAsync(call.Key, hash);
        return Reply.Integer(sum);
    }

    private static async ValueTask<Reply> AddFloatAsync(Call call)
    {
        var step = CounterCommands.FloatAt(call, 3);
        var hash = step.IsInfinite ? throw new CommandException("ERR value is NaN or Infinity") : await ReadAsync(call);
        var sum = CounterCommands.Add(await FindAsync(call, hash), step, "ERR hash value is not a float");
        await hash.SetAsync([call.Arguments[2], sum]);
        await call.SaveAsync(call.Key, hash);
        return Reply.String(sum);
    }
}
