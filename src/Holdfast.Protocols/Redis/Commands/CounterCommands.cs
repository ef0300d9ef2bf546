using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Values;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>The commands for strings that are numbers. A new counter has no end, because applications set the end themselves.</summary>
internal static class CounterCommands
{
    private const Operation ReadAndWrite = Operation.Read | Operation.Write;
    private const string NotAFloat = "ERR value is not a valid float";

    public static readonly Command[] Rows =
    [
        new("INCR", 2, Keys.First, ReadAndWrite, call => AddAsync(call, 1)),
        new("DECR", 2, Keys.First, ReadAndWrite, call => AddAsync(call, -1)),
        new("INCRBY", 3, Keys.First, ReadAndWrite, call => AddAsync(call, call.IntegerAt(2))),
        new("DECRBY", 3, Keys.First, ReadAndWrite, DecrByAsync),
        new("INCRBYFLOAT", 3, Keys.First, ReadAndWrite, AddFloatAsync),
    ];

    /// <param name="counter">Null for a new one.</param>
    /// <param name="error">For a counter that is no whole number.</param>
    public static long Add(ReadOnlyMemory<byte>? counter, long step, string error) =>
        Integers.Add(counter is { } text ? Integers.Parse(text.Span) ?? throw new CommandException(error) : 0, step)
        ?? throw new CommandException("ERR increment or decrement would overflow");

    /// <inheritdoc cref="Add(ReadOnlyMemory{byte}?, long, string)"/>
    public static byte[] Add(ReadOnlyMemory<byte>? counter, LongDouble step, string error) =>
        step.Add(counter is { } text ? LongDouble.Parse(text.Span) ?? throw new CommandException(error) : default)
            is { IsInfinite: false } sum
            ? sum.Format()
            : throw new CommandException("ERR increment would produce NaN or Infinity");

    public static LongDouble FloatAt(Call call, int index) =>
        LongDouble.Parse(call.Arguments[index].Span) ?? throw new CommandException(NotAFloat);

    private static ValueTask<Reply> DecrByAsync(Call call) =>
        AddAsync(
            call,
            call.IntegerAt(2) is > long.MinValue and var step ? -step : throw new CommandException("ERR decrement would overflow")
        );

    private static async ValueTask<Reply> AddAsync(Call call, long step)
    {
        var old = await call.StringAsync(call.Key);
        var sum = Add(old?.Bytes, step, Errors.NotAnInteger);
        call.Transaction.Put(call.Key, Integers.Format(sum), call.Transaction.ExpiryOf(call.Key));
        return Reply.Integer(sum);
    }

    private static async ValueTask<Reply> AddFloatAsync(Call call)
    {
        var old = await call.StringAsync(call.Key);
        var sum = Add(old?.Bytes, FloatAt(call, 2), NotAFloat);
        call.Transaction.Put(call.Key, sum, call.Transaction.ExpiryOf(call.Key));
        return Reply.String(sum);
    }
}
