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
