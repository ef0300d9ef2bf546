using System.Text;
using Holdfast.Protocols.Resp.Protocol;
using Xunit;

namespace Holdfast.Tests.Resp;

public sealed class ReplyScannerTests
{
    [Theory]
    [InlineData("+OK\r\n")]
    [InlineData("$-1\r\n")]
    [InlineData("*-1\r\n")]
    [InlineData("*0\r\n")]
    [InlineData("$0\r\n\r\n")]
    [InlineData("$6\r\n\r\n+a\r\n\r\n")]
    [InlineData("=7\r\ntxt:a\r\n\r\n")]
    [InlineData("*3\r\n:1\r\n*2\r\n_\r\n-ERR no\r\n$1\r\na\r\n")]
    [InlineData("%2\r\n+a\r\n~1\r\n#t\r\n+b\r\n,1.5\r\n")]
    public void A_reply_ends_at_its_last_byte_however_it_arrives(string reply)
    {
        var bytes = Encoding.Latin1.GetBytes($"{reply}+NEXT\r\n");
        ReplyScanner scanner = default;
        for (var arrived = 0; arrived < reply.Length; arrived++)
        {
            Assert.Equal(0, scanner.Scan(bytes.AsSpan(0, arrived)));
        }

        Assert.Equal(reply.Length, scanner.Scan(bytes));
        Assert.Equal(7, scanner.Scan(bytes.AsSpan(reply.Length)));
    }

    [Theory]
    [InlineData("HTTP/1.1 400 Bad Request\r\n")]
    [InlineData("\r\n")]
    [InlineData("$x\r\n")]
    [InlineData("*-2\r\n")]
    [InlineData("$99999999999\r\n")]
    public void Other_bytes_end_the_link(string bytes) =>
        Assert.Throws<IOException>(() => default(ReplyScanner).Scan(Encoding.Latin1.GetBytes(bytes)));
}
