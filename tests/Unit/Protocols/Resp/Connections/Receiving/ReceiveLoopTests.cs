using System.Net;
using System.Net.Sockets;
using Holdfast.Protocols.Resp.Connections.Receiving;
using Holdfast.Storage.Systems;
using Holdfast.Threading;
using Xunit;

namespace Holdfast.Tests.Resp.Connections.Receiving;

/// <summary>epoll reports each arrival only once. No read may wait for bytes, or for an end, that have arrived already.</summary>
public sealed class ReceiveLoopTests : IAsyncDisposable
{
    private readonly ReceiveLoop _loop = new(new Epoll());
    private readonly Socket _client = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
    private readonly Socket _accepted;

    public ReceiveLoopTests()
    {
        using Socket listening = new(SocketType.Stream, ProtocolType.Tcp);
        listening.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listening.Listen();
        _client.Connect(listening.LocalEndPoint!);
        _accepted = listening.Accept();
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        _accepted.Dispose();
        await Task.Run(_loop.Dispose); // the test may have ended on the thread of the loop
    }

    [Theory]
    [InlineData(3)]
    [InlineData(100)]
    public async Task Bytes_and_an_end_that_have_arrived_together_are_all_read(int bufferBytes)
    {
        _client.Send("123456"u8);
        _client.Shutdown(SocketShutdown.Send);
        await using var stream = _loop.Open(_accepted);

        Assert.Equal("123456"u8.ToArray(), await ReadToEndAsync(stream, () => bufferBytes).WithinLimitAsync());
    }

    [Fact]
    public async Task Pieces_of_any_size_arrive_in_order_in_buffers_of_any_size()
    {
        var sent = new byte[300_000];
        var (sizes, buffers) = (new Random(1), new Random(2));
        sizes.NextBytes(sent);
        await using var stream = _loop.Open(_accepted);
        var reading = Task.Run(() => ReadToEndAsync(stream, () => buffers.Next(1, 200)));

        for (var at = 0; at < sent.Length; )
        {
            at += await _client.SendAsync(sent.AsMemory(at, Math.Min(sizes.Next(1, 200), sent.Length - at)));
        }

        _client.Shutdown(SocketShutdown.Send);
        Assert.Equal(sent, await reading.WithinLimitAsync());
    }

    [Fact]
    public async Task Urgent_data_does_not_hide_the_bytes_behind_it()
    {
        _client.Send("ab!"u8, SocketFlags.OutOfBand);
        _client.Send("cd"u8);
        await using var stream = _loop.Open(_accepted);

        Assert.Equal(4, await stream.ReadAtLeastAsync(new byte[100], minimumBytes: 4).AsTask().WithinLimitAsync());
    }

    [Fact]
    public async Task A_passed_descriptor_does_not_hide_the_bytes_behind_it()
    {
        var (client, accepted) = Platform.Current.CreateSocketPair()!.Value;
        using var closing = client;
        await using var stream = _loop.Open(accepted);
        client.Send("a"u8);
        Assert.Equal(1, await ReadAsync(stream));

        Platform.Current.SendWithSocket(client, "b"u8, _client);
        Platform.Current.SendWithSocket(client, "c"u8, _client);
        client.Send("d"u8);

        Assert.Equal(3, await stream.ReadAtLeastAsync(new byte[100], minimumBytes: 3).AsTask().WithinLimitAsync());
    }

    [Fact]
    public async Task A_read_into_an_empty_buffer_leaves_the_input_to_the_next_read()
    {
        await using var stream = await OpenDrainedAsync();
        var waiting = stream.ReadAsync(Memory<byte>.Empty).AsTask();

        _client.Send("ab"u8);

        Assert.Equal(0, await waiting.WithinLimitAsync());
        Assert.Equal(2, await ReadAsync(stream));
    }

    [Fact]
    public async Task A_cancelled_read_loses_no_input()
    {
        await using var stream = await OpenDrainedAsync();
        using CancellationTokenSource stopping = new();
        var reading = ReadAsync(stream, stopping.Token);

        await stopping.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reading);
        _client.Send("abc"u8);
        Assert.Equal(3, await ReadAsync(stream));
    }

    [Fact]
    public async Task A_waiting_read_ends_when_the_server_shuts_down_its_input()
    {
        await using var stream = await OpenDrainedAsync();
        var reading = ReadAsync(stream);

        _accepted.Shutdown(SocketShutdown.Receive);

        Assert.Equal(0, await reading);
    }

    [Fact]
    public async Task A_waiting_read_ends_when_the_server_aborts()
    {
        var stream = await OpenDrainedAsync();
        var reading = ReadAsync(stream);

        _accepted.Dispose();
        await stream.DisposeAsync();

        // The close can also meet a receive that is under way.
        var failure = await Record.ExceptionAsync(async () => Assert.Equal(0, await reading));
        Assert.True(failure is null or ObjectDisposedException or IOException, $"{failure}");
    }

    [Fact]
    public async Task A_waiting_read_fails_when_the_client_resets()
    {
        await using var stream = await OpenDrainedAsync();
        var reading = ReadAsync(stream);

        _client.Close(timeout: 0);

        await Assert.ThrowsAsync<IOException>(() => reading);
    }

    [Fact]
    public async Task A_reply_from_another_thread_wakes_the_loop()
    {
        await using var stream = await OpenDrainedAsync();
        var finding = FindRoundAsync();
        _client.Send("a"u8);
        var round = await finding.WithinLimitAsync();

        for (var reply = 0; reply < 1_000; reply++)
        {
            TaskCompletionSource<string?> thread = new(TaskCreationOptions.RunContinuationsAsynchronously);
            round.UnsafeOnCompleted(() => thread.SetResult(Thread.CurrentThread.Name));
            Assert.Equal("holdfast redis", await thread.Task.WithinLimitAsync());
        }

        async Task<SocketRound> FindRoundAsync()
        {
            _ = await stream.ReadAsync(new byte[100]).ConfigureAwait(false);
            return SocketRound.Current;
        }
    }

    private static Task<int> ReadAsync(Stream stream, CancellationToken cancellation = default) =>
        stream.ReadAsync(new byte[100], cancellation).AsTask().WithinLimitAsync();

    private static async Task<byte[]> ReadToEndAsync(Stream stream, Func<int> bufferBytes)
    {
        List<byte> all = [];
        var buffer = new byte[200];
        while (await stream.ReadAsync(buffer.AsMemory(0, bufferBytes())) is > 0 and var count)
        {
            all.AddRange(buffer.AsSpan(0, count));
        }

        return [.. all];
    }

    private async Task<NetworkStream> OpenDrainedAsync()
    {
        var stream = _loop.Open(_accepted);
        _client.Send("a"u8);
        Assert.Equal(1, await ReadAsync(stream));
        return stream;
    }
}
