using System.Buffers;
using System.Text;
using Holdfast.Protocols.Resp.Protocol;
using Xunit;

namespace Holdfast.Tests.Resp;

public sealed class RespProtocolTests
{
    private const int MaxArgumentBytes = 300;

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void Commands_are_read_alike_however_their_bytes_are_split()
    {
        Random random = new(TestRun.Seed);
        for (var round = 0; round < 3_000; round++)
        {
            List<string?> sent = [];
            StringBuilder bytes = new();
            for (var command = random.Next(1, 6); command > 0; command--)
            {
                var arguments = Enumerable.Range(0, random.Next(1, 10)).Select(_ => RandomText(random, random.Next(40))).ToArray();
                var isTooLong = random.Next(5) == 0;
                if (isTooLong)
                {
                    arguments[random.Next(arguments.Length)] = RandomText(random, MaxArgumentBytes + random.Next(1, 100));
                }

                bytes.Append(RedisSocket.Encode(arguments));
                sent.Add(isTooLong ? null : string.Join('|', arguments));
            }

            Assert.Equal(sent, Read(bytes.ToString(), random, out var last));
            Assert.Equal(RespResult.Incomplete, last);
        }
    }

    [Fact]
    public void Random_bytes_are_refused_or_wait_for_more()
    {
        Random random = new(TestRun.Seed);
        const string Letters = "*$0123456789\r\n\r\n\r\nab\0";
        for (var round = 0; round < 20_000; round++)
        {
            var bytes = string.Concat(Enumerable.Range(0, random.Next(60)).Select(_ => Letters[random.Next(Letters.Length)]));

            Read((random.Next(2) == 0 ? "*2\r\n$1\r\n" : "") + bytes, random, out var last);

            Assert.Contains(last, new[] { RespResult.Incomplete, RespResult.Malformed });
        }
    }

    [Theory]
    [InlineData("GET / HTTP/1.1\r\n")]
    [InlineData("*\r\n")]
    [InlineData("*1048577\r\n")]
    [InlineData("*9999999999\r\n")]
    [InlineData("*1\r\n:5\r\n")]
    [InlineData("*1\r\n$-1\r\n")]
    [InlineData("*1\r\n$9999999999\r\n")]
    [InlineData("*1\r\n$4\r\nPINGxx")]
    [InlineData("*1\n$4\nPING\n")]
    [InlineData("*1\r\n*1\r\n$4\r\nPING\r\n")]
    public void Anything_but_an_array_of_strings_or_a_line_of_words_is_malformed(string bytes)
    {
        Assert.Empty(Read(bytes, new Random(TestRun.Seed), out var last));
        Assert.Equal(RespResult.Malformed, last);
    }

    [Fact]
    public void A_command_that_is_dropped_half_way_does_not_hide_the_next_one()
    {
        RespReader reader = new(MaxArgumentBytes);
        var start = Bytes("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$200\r\nabc");
        Assert.Equal(RespResult.Incomplete, reader.Read(ref start, out _));
        Assert.Equal(RespResult.Incomplete, reader.Drop(ref start));
        Assert.True(start.IsEmpty);

        var rest = Bytes($"{new string('x', 197)}\r\n{RedisSocket.Encode("PING")}");
        Assert.Equal(RespResult.Dropped, reader.Read(ref rest, out _));
        Assert.Equal(RespResult.Command, reader.Read(ref rest, out var arguments));
        Assert.Equal(1, arguments.Count);
    }

    [Theory]
    [InlineData(false, "$-1\r\n", "*2\r\n")]
    [InlineData(true, "_\r\n", "%1\r\n")]
    public void Replies_differ_between_the_versions_for_missing_values_and_maps(bool isResp3, string missing, string map)
    {
        Assert.Equal(missing, Write(isResp3, Reply.Null));
        Assert.Equal($"{map}$1\r\na\r\n:1\r\n", Write(isResp3, Reply.Map(Reply.String("a"), Reply.Integer(1))));
        Assert.Equal(
            "*4\r\n+OK\r\n:-2\r\n$0\r\n\r\n$2\r\nab\r\n",
            Write(isResp3, Reply.Array(Reply.Ok, Reply.Integer(-2), Reply.String(""), Reply.String("ab"))));
    }

    [Fact]
    public void A_line_end_in_an_error_starts_no_other_reply() => Assert.Equal("-ERR a  +OK\r\n", Write(false, Reply.Error("ERR a\r\n+OK")));

    private static string Write(bool isResp3, Reply reply)
    {
        ArrayBufferWriter<byte> output = new();
        new RespWriter(output, isResp3).Write(reply);
        return Encoding.Latin1.GetString(output.WrittenSpan);
    }

    /// <summary>Sends the bytes in parts of any length, as a socket does. Returns the commands, and null for one that was skipped.</summary>
    private static List<string?> Read(string bytes, Random random, out RespResult last)
    {
        RespReader reader = new(MaxArgumentBytes);
        List<string?> commands = [];
        var (start, end) = (0, 0);
        do
        {
            end = Math.Min(bytes.Length, end + random.Next(1, random.Next(2, 200)));
            var buffer = Bytes(bytes[start..end]);
            while ((last = reader.Read(ref buffer, out var arguments)) is RespResult.Command or RespResult.TooLarge or RespResult.Empty)
            {
                if (last == RespResult.Empty)
                {
                    continue;
                }

                commands.Add(last == RespResult.TooLarge ? null
                    : string.Join('|', Enumerable.Range(0, arguments.Count).Select(index => Encoding.Latin1.GetString(arguments[index].Span))));
            }

            start = end - buffer.Length;
        }
        while (end < bytes.Length && last != RespResult.Malformed);
        return commands;
    }

    private static ReadOnlyMemory<byte> Bytes(string bytes) => Encoding.Latin1.GetBytes(bytes);

    private static string RandomText(Random random, int length) => string.Concat(Enumerable.Range(0, length).Select(_ => (char)random.Next(256)));
}
