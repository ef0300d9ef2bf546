using System.Globalization;
using Holdfast.Testing.Ordering;
using Xunit;

namespace Holdfast.Simulation.Tests.Ordering;

/// <summary>The checker itself. Each line has the client, the milliseconds of the send and of the reply, the request, and its reply.</summary>
public sealed class SerialOrderTests
{
    [Theory]
    [InlineData("$1 1", "$-1", "0 0 1 SET :a 1 -> +OK", "1 2 3 GET :a -> ?")]
    [InlineData("$1 1", "$-1", "0 0 9 SET :a 1 -> +OK", "0 0 9 GET :a -> ?")]
    [InlineData("$-1", "$1 1", "0 0 1 SET :a 1 -> -ERR", "1 2 3 GET :a -> ?")]
    [InlineData("$-1", "$1 2", "0 0 1 INCR :a -> unknown", "1 2 3 GET :a -> ?")]
    [InlineData("$1 1", "$1 2", "0 0 1 INCR :a -> unknown", "1 2 3 GET :a -> ?")]
    [InlineData("$1 1", "$-1", "0 0 9 SET :a 1 -> +OK", "1 1 2 DEL :a -> :0", "1 10 11 GET :a -> ?")]
    [InlineData(
        "$1 2",
        "$-1",
        "0 0 9 DEL :h -> :1",
        "0 0 9 HSET :h f 2 -> :1",
        "1 1 2 DEL :h -> :0",
        "1 1 2 HSET :h f 3 -> :1",
        "1 10 11 HGET :h f -> ?"
    )]
    [InlineData(
        "*2 $1 1 $1 1",
        "*2 $1 1 $-1",
        "0 0 9 IF SET :a 1 NX, SET :b 1 -> :1",
        "1 1 2 DEL :a :b -> :0",
        "1 10 11 MULTI GET :a, GET :b -> ?"
    )]
    [InlineData(
        "*2 $-1 $-1",
        "*2 $1 1 $-1",
        "0 0 9 MULTI SET :a 1 NX, HSET :h a 1 -> *2 +OK :1",
        "1 1 2 FLUSHDB -> +OK",
        "1 10 11 MULTI GET :a, HGET :h a -> ?"
    )]
    [InlineData(
        "$-1",
        "$1 2",
        "0 0 1 SET :a 1 -> +OK",
        "0 2 900 SET :a 2 -> +OK",
        "1 300 900 DEL :a -> :1",
        "1 901 902 GET :a -> ?"
    )]
    public void It_tells_a_possible_reply_from_an_impossible_one(string possible, string impossible, params string[] lines)
    {
        Assert.True(SerialOrder.Explains([.. lines.Select(line => Parse(line, possible))]));
        Assert.False(SerialOrder.Explains([.. lines.Select(line => Parse(line, impossible))]));
    }

    [Theory]
    [InlineData(true, true, true)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    public void A_DEL_runs_twice_only_if_a_proxy_has_repeated_it_without_a_receipt(
        bool isRepeated,
        bool lacksReceipt,
        bool isPossible
    )
    {
        string[] lines =
        [
            "3 20 35 DEL :a :b -> :1",
            "1 21 32 MSET :a 1200 :b 1200 -> +OK",
            "2 24 26 SET :a 2200 -> +OK",
            "2 28 30 INCR :b -> :1",
            "2 29 31 SET :b 2300 -> +OK",
            "1 33 34 GETDEL :a -> $4 2200",
            "0 38 39 MULTI GET :a, GET :b -> *2 $-1 $-1",
        ];
        var history = lines.Select(line => Parse(line, "") with { MayBeRepeated = isRepeated, MayLackReceipt = lacksReceipt });

        Assert.Equal(isPossible, SerialOrder.Explains([.. history], checksLogouts: false));
    }

    private static Exchange Parse(string line, string asked)
    {
        var halves = line.Replace("?", asked, StringComparison.Ordinal).Split(" -> ");
        var words = halves[0].Split(' ', 4);
        var numbers = Array.ConvertAll(words[..3], word => int.Parse(word, CultureInfo.InvariantCulture));
        return new(numbers[0], new(words[3]), TimeSpan.FromMilliseconds(numbers[1]))
        {
            AnsweredAt = TimeSpan.FromMilliseconds(numbers[2]),
            Reply = halves[1] == "unknown" ? null : halves[1],
        };
    }
}
