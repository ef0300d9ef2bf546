using Lua;

namespace Holdfast.Protocols.Scripting.Libraries;

/// <summary>Operators as functions, mostly for <see cref="Detours"/>. No script can hold one.</summary>
internal static class Operators
{
    public static LuaFunction Concatenate { get; } = Invocation.Function("..", Join);

    public static LuaFunction Length { get; } = Invocation.Function("#", Measure);

    public static LuaFunction Nothing { get; } = Invocation.Function("...", call => call.Return());

    public static LuaFunction Index { get; } =
        Invocation.Function("[]", call => call.Return(Blocking.Wait(call.Run.State.GetTableAsync(call[0], call[1]))));

    private static int Measure(Invocation call) =>
        call.Return(
            call[0].AsString()?.Length
                ?? call[0].AsTable()?.Length()
                ?? throw call.Error($"attempt to get length of a {call[0].TypeName()} value")
        );

    private static int Join(Invocation call)
    {
        var texts = new string?[call.Count];
        long length = 0;
        for (var index = 0; index < texts.Length; index++)
        {
            if ((texts[index] = Operand(call, index).ToText()) is not { } text)
            {
                return call.Return(JoinInPairs(call));
            }

            length += text.Length;
        }

        call.Meter.ReserveText(length);
        return call.Return(string.Concat(texts));
    }

    private static LuaValue JoinInPairs(Invocation call)
    {
        var right = Operand(call, call.Count - 1);
        for (var index = call.Count - 2; index >= 0; index--)
        {
            var left = Operand(call, index);
            if (left.ToText() is { } start && right.ToText() is { } end)
            {
                call.Meter.ReserveText((long)start.Length + end.Length);
                right = start + end;
                continue;
            }

            var method = (left.Metamethod("__concat").IsNil() ? right : left).Metamethod("__concat");
            right = method.IsNil()
                ? throw call.Error($"attempt to concatenate a {(left.ToText() is null ? left : right).TypeName()} value")
                : call.Run.Call(method, left, right);
        }

        return right;
    }

    /// <summary>The first operand is the last argument.</summary>
    private static LuaValue Operand(Invocation call, int index) => call[index == 0 ? call.Count - 1 : index - 1];
}
