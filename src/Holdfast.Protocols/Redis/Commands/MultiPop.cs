using Holdfast.Protocols.Resp.Commands;
using Holdfast.Values;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>The arguments of LMPOP and ZMPOP after their keys.</summary>
/// <param name="Count">So many items leave at most.</param>
internal readonly record struct MultiPop(Side Side, long Count)
{
    /// <param name="sideAt">Reads the side from the argument with an index.</param>
    public static MultiPop Parse(Call call, Func<Call, int, Side> sideAt)
    {
        var arguments = call.Arguments;
        var keys = call.IntegerAt(1, least: 1, ListCommands.NoKeys);
        var index = keys < arguments.Count - 2 ? 2 + call.KeyCount : throw Errors.Syntax();
        var side = sideAt(call, index);
        var hasCount = arguments.Is(index + 1, "COUNT"u8) && index + 2 < arguments.Count;
        var count = hasCount ? call.IntegerAt(index + 2, least: 1, "ERR count should be greater than 0") : 1;
        return arguments.Count > index + (hasCount ? 3 : 1) ? throw Errors.Syntax() : new(side, count);
    }
}
