using System.Security.Cryptography;
using Holdfast.Operations;
using Holdfast.Redis.Protocol;

namespace Holdfast.Redis.Commands;

/// <summary>Draws the members of SPOP, SRANDMEMBER and HRANDFIELD.</summary>
internal static class RandomPicks
{
    /// <summary>Returns indexes below <paramref name="size"/>.</summary>
    /// <param name="count">So many different ones at most; or, below 0, exactly so many that may repeat.</param>
    public static int[] Draw(Transaction transaction, int size, long count)
    {
        if (count >= 0 || size == 0)
        {
            int[] all = [.. Enumerable.Range(0, size)];
            RandomNumberGenerator.Shuffle(all.AsSpan());
            return all[..(int)Math.Clamp(count, 0, size)];
        }

        if (-count > RespReader.MaxArguments)
        {
            throw OperationException.Beyond(
                $"a command may draw at most {RespReader.MaxArguments} members",
                "Draw fewer in the application."
            );
        }

        transaction.Hold(-count * Reply.OverheadBytes);
        return [.. Enumerable.Range(0, (int)-count).Select(_ => RandomNumberGenerator.GetInt32(size))];
    }
}
