using Lua;
using Lua.Runtime;

namespace Holdfast.Protocols.Scripting.Libraries;

/// <summary>Arithmetic on strings, for <see cref="StringOperands"/>. The interpreter would convert them without a limit, and not as C does.</summary>
internal static class Arithmetic
{
    private static readonly Dictionary<OpCode, LuaFunction> s_operators = new()
    {
        [OpCode.Add] = Operator("__add", (left, right) => left + right),
        [OpCode.Sub] = Operator("__sub", (left, right) => left - right),
        [OpCode.Mul] = Operator("__mul", (left, right) => left * right),
        [OpCode.Div] = Operator("__div", (left, right) => left / right),
        [OpCode.Mod] = Operator("__mod", (left, right) => left - (Math.Floor(left / right) * right)),
        [OpCode.Pow] = Operator("__pow", Math.Pow),
        [OpCode.Unm] = Operator("__unm", (left, _) => -left),
    };

    /// <summary>Takes the start, the limit and the step of a loop, and returns them without strings.</summary>
    public static LuaFunction LoopValues { get; } =
        Invocation.Function("for", call =>
            call.Return(LoopValue(call, 0, "initial value"), LoopValue(call, 1, "limit"), LoopValue(call, 2, "step"))
        );

    /// <summary>Returns null for an instruction that is no arithmetic. The function returns nothing without a string, or else true and the result.</summary>
    public static LuaFunction? Of(OpCode instruction) => s_operators.GetValueOrDefault(instruction);

    /// <summary>It runs before most arithmetic, so without a string it leaves at once.</summary>
    private static LuaFunction Operator(string metamethod, Func<double, double, double> apply) => new(metamethod, (context, _) =>
        {
            if (context.Arguments is not ([{ Type: LuaValueType.String }, _] or [_, { Type: LuaValueType.String }]))
            {
                return new(context.Return());
            }

            Invocation call = new(context, metamethod);
            return new(call.Return(true, Calculate(call, metamethod, apply)));
        });

    private static LuaValue Calculate(Invocation call, string metamethod, Func<double, double, double> apply)
    {
        var (left, right) = (Convert(call, 0), Convert(call, 1));
        if (left is not null && right is not null)
        {
            return apply(left.Value, right.Value);
        }

        var method = (call[0].Metamethod(metamethod).IsNil() ? call[1] : call[0]).Metamethod(metamethod);
        return method.IsNil()
            ? throw call.Error($"attempt to perform arithmetic on a {call[left is null ? 0 : 1].TypeName()} value")
            : call.Run.Call(method, call[0], call[1]);
    }

    private static LuaValue LoopValue(Invocation call, int index, string name) =>
        call[index].AsString() is null ? call[index] : Convert(call, index) ?? throw call.Error($"'for' {name} must be a number");

    private static double? Convert(Invocation call, int index)
    {
        call.Meter.Step(call[index].AsString()?.Length ?? 0);
        return call[index].ToNumber();
    }
}
