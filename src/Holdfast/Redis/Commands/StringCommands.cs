using Holdfast.Operations;
using Holdfast.Redis.Protocol;
using Holdfast.Sessions;

namespace Holdfast.Redis.Commands;

/// <summary>The commands for strings, which most sessions are.</summary>
internal static class StringCommands
{
    public static readonly Command[] Rows =
    [
        new("GET", 2, Keys.First, Operation.Read, GetAsync),
        new("GETEX", -2, Keys.First, Operation.Read | Operation.Renew, GetExAsync)
        {
            OperationOf = arguments => arguments.Count == 2 ? Operation.Read : Operation.Read | Operation.Renew,
        },
        new("SET", -3, Keys.First, Operation.Write, SetAsync),
        new("SETNX", 3, Keys.First, Operation.Write, SetNxAsync),
        new("SETEX", 4, Keys.First, Operation.Write, call => SetExAsync(call, isMilliseconds: false)),
        new("PSETEX", 4, Keys.First, Operation.Write, call => SetExAsync(call, isMilliseconds: true)),
    ];

    private static async ValueTask<Reply> GetAsync(Call call) => Reply.StringOrNull(await call.ReadAsync(call.Key));

    private static async ValueTask<Reply> GetExAsync(Call call)
    {
        var (life, _) = ParseOptions(call, first: 2, takesNx: false);
        var value = await call.ReadAsync(call.Key);
        if (value is not null && life is not null)
        {
            await call.Sessions.RenewServedAsync(call.Key, value, life.Value);
        }

        return Reply.StringOrNull(value);
    }

    private static async ValueTask<Reply> SetAsync(Call call)
    {
        var (life, isNx) = ParseOptions(call, first: 3, takesNx: true);
        var condition = isNx ? IfAbsent(call) : Precondition.None;
        return await call.WriteAsync(call.Key, call.Arguments[2], life ?? call.Sessions.DefaultLife, condition)
            ? Reply.Ok
            : Reply.Null;
    }

    private static async ValueTask<Reply> SetNxAsync(Call call) =>
        Reply.Integer(await call.WriteAsync(call.Key, call.Arguments[2], call.Sessions.DefaultLife, IfAbsent(call)));

    private static async ValueTask<Reply> SetExAsync(Call call, bool isMilliseconds)
    {
        await call.WriteAsync(call.Key, call.Arguments[3], Lives.Parse(call, 2, isMilliseconds), Precondition.None);
        return Reply.Ok;
    }

    /// <summary>phpredis takes its locks with NX, and releases them with a script. Without scripts, each would stay until it expires.</summary>
    private static Precondition IfAbsent(Call call) =>
        call.Key.Utf8.Span.EndsWith("_LOCK"u8) ? throw Errors.NoLocks() : Precondition.Absent;

    private static (SessionTtl? Life, bool IsNx) ParseOptions(Call call, int first, bool takesNx)
    {
        var arguments = call.Arguments;
        (SessionTtl? Life, bool IsNx) options = default;
        for (var index = first; index < arguments.Count; index++)
        {
            var isMilliseconds = arguments.Is(index, "PX"u8);
            if (takesNx && arguments.Is(index, "NX"u8))
            {
                options.IsNx = true;
            }
            else if ((isMilliseconds || arguments.Is(index, "EX"u8)) && ++index < arguments.Count)
            {
                options.Life = Lives.Parse(call, index, isMilliseconds);
            }
            else
            {
                throw new CommandException("ERR syntax error: Holdfast takes the options EX, PX and NX only");
            }
        }

        return options;
    }
}
