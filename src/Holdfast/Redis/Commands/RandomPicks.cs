using Holdfast.Operations;
using Holdfast.Redis.Protocol;
using Holdfast.Values;

namespace Holdfast.Redis.Commands;

/// <summary>Limits what SRANDMEMBER and HRANDFIELD may draw. With a count below 0, members repeat, so a small key can fill the memory.</summary>
internal static class RandomPicks
{
    /// <summary>Returns the count.</summary>
    public static long Admit(Call call, CollectionValue collection, long count)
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
