using System.Net;
using System.Net.Sockets;
using System.Text;
using Holdfast.Limiting;
using Holdfast.Move.Old;
using Holdfast.Protocols.Resp.Protocol;
using Xunit;

namespace Holdfast.Tests.Resp;

public sealed class RespClientTests : IAsyncLifetime
{
    private RespClient _client = null!;
    private NetworkStream _server = null!;

    public async ValueTask InitializeAsync()
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        DnsEndPoint name = new("127.0.0.1", ((IPEndPoint)listener.LocalEndpoint).Port);
        var (stream, _) = await Dialer.ConnectAsync(name, tls: null, keepAliveSeconds: 30, CancellationToken.None);
        _client = new(stream, new BufferBudget(maxBytes: 0));
        _server = new(await listener.AcceptSocketAsync(), ownsSocket: true);
    }

    public ValueTask DisposeAsync()
    {
        _client.Dispose();
        return _server.DisposeAsync();
    }

    [Fact]
    public async Task A_command_leaves_while_a_read_waits()
    {
        var reading = ReadAsync();
        await _client.SendAsync([Arguments.Of("PING")], CancellationToken.None);
        var command = new byte[14];
        await _server.ReadExactlyAsync(command).AsTask().WithinLimitAsync();
        await ReplyAsync("+PONG\r\n");

        Assert.Equal(("*1\r\n$4\r\nPING\r\n", "+PONG\r\n"), (Encoding.Latin1.GetString(command), await reading));
    }

    [Fact]
    public async Task A_read_of_no_bytes_that_completes_early_does_not_make_it_readable()
    {
        System.IO.Pipelines.Pipe replies = new();
        using RespClient client = new(new Hasty(replies.Reader.AsStream()), new BufferBudget(maxBytes: 0));
        var reply = $"$10000\r\n{new string('x', 10_000)}\r\n";

        var readable = client.WhenReadableAsync();

        Assert.False(readable.IsCompleted);
        await replies.Writer.WriteAsync(Encoding.Latin1.GetBytes(reply));
        await readable.WithinLimitAsync();
        Assert.Equal(reply, Encoding.Latin1.GetString((await client.ReadAsync(CancellationToken.None)).Span));
    }

    [Theory]
    [InlineData("$3\r\n", 1, true, false)]
    [InlineData("HTTP/1.1 400\r\n", 0, false, false)]
    [InlineData("$99999\r\n", BufferBudget.ExemptBytes, false, true)]
    public async Task It_reads_the_last_whole_reply_and_keeps_the_first_cause_of_its_end(
        string line,
        int moreBytes,
        bool wasClosed,
        bool hadNoRoom
    )
    {
        await ReplyAsync($"+OK\r\n{line}{new string('x', moreBytes)}");
        await _server.DisposeAsync();

        Assert.Equal("+OK\r\n", await ReadAsync());
        await Assert.ThrowsAsync<IOException>(ReadAsync);
        _client.Abort();
        Assert.Equal((wasClosed, hadNoRoom), (_client.WasClosed, _client.HadNoRoom));
    }

    [Fact]
    public async Task A_cancelled_read_of_a_move_is_not_blamed_on_the_server()
    {
        using CancellationTokenSource cancellation = new();
        var reading = _client.ReadSuccessAsync(cancellation.Token);
        await cancellation.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reading.WithinLimitAsync());
        Assert.False(_client.WasClosed);
    }

    [Fact]
    public async Task A_move_passes_on_only_the_code_of_an_error()
    {
        await ReplyAsync("-NOPERM no access to the channel secret\r\n");

        var refusal = await Assert.ThrowsAsync<OldCommands.RefusedException>(() =>
            _client.ReadSuccessAsync(CancellationToken.None).WithinLimitAsync()
        );
        Assert.Equal("it has answered with the error NOPERM", refusal.Message);
    }

    private ValueTask ReplyAsync(string bytes) => _server.WriteAsync(Encoding.Latin1.GetBytes(bytes));

    private async Task<string> ReadAsync() =>
        Encoding.Latin1.GetString((await _client.ReadAsync(CancellationToken.None).WithinLimitAsync()).Span);

    private sealed class Hasty(Stream input) : MemoryStream
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            buffer.IsEmpty ? new(0) : input.ReadAsync(buffer, cancellationToken);
    }
}
