using Holdfast.Operations;
using Holdfast.Protocols.Resp.Commands;
using Holdfast.Protocols.Resp.Protocol;
using Holdfast.Values;

namespace Holdfast.Protocols.Redis.Commands;

/// <summary>Limits what SRANDMEMBER, HRANDFIELD and ZRANDMEMBER may draw. With a count below 0, members repeat, so a small key can fill the memory.</summary>
internal static class RandomPicks
{
    /// <summary>Reads the count of HRANDFIELD or ZRANDMEMBER, and whether their one option follows it.</summary>
    public static (long Count, bool HasOption) Parse(Call call, ReadOnlySpan<byte> option)
    {
        var arguments = call.Arguments;
        var count = arguments.Count > 2 ? call.IntegerAt(2, least: -long.MaxValue) : 1;
        var hasOption = arguments.Count > 3;
        if (hasOption && (arguments.Count > 4 || !arguments.Is(3, option)))
        {
            throw Errors.Syntax();
        }

        return hasOption && Math.Abs(count) > long.MaxValue / 2
            ? throw new CommandException("ERR value is out of range")
            : (count, hasOption);
    }

    /// <summary>Returns the count.</summary>
    public static long Admit(Call call, ICollectionValue collection, long count)
    {
        if (count >= 0 || collection.IsEmpty)
        {
            return count;
        }

        if (-count > RespReader.MaxArguments)
        {
            throw OperationException.Beyond(
                $"a command may draw at most {RespReader.MaxArguments} members",
                "Draw fewer in the application."
            );
        }

        call.Transaction.Hold(-count * Reply.OverheadBytes);
        return count;
    }
}
