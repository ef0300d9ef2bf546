using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>Reads of large values, while other clients hold a part of <c>limits.max_buffered_bytes</c>.</summary>
public sealed class LargeReplyTests
{
    private const int Budget = 8 << 20;
    private const int ValueBytes = 1_000_000;
    private const string Never = "-OOM the command needs more bytes than fit into limits.max_buffered_bytes";
    private const string Later = "-LOADING limits.max_buffered_bytes is used up, try again";

    private static readonly string[] s_keys = [.. Enumerable.Range(0, 12).Select(number => $"k{number}")];

    private readonly StoreRecorder _recorder = new();

    [Theory]
    [InlineData(12, 0, Never)]
    [InlineData(12, Budget / 2, Never)]
    [InlineData(6, Budget / 2, Later)]
    [InlineData(6, 0, "*6")]
    public async Task Only_a_reply_that_could_fit_later_is_told_to_try_again(int keys, int heldBytes, string reply)
    {
        await using var server = await StartAsync();
        await using var holder = await HoldAsync(server, heldBytes);
        await using var client = await server.ConnectAsync();

        Assert.StartsWith(reply, await client.AskAsync(["MGET", .. s_keys[..keys]]), StringComparison.Ordinal);
    }

    /// <summary>Returns a client whose open transaction holds so much of the budget.</summary>
    private static async Task<RedisSocket> HoldAsync(EmbeddedServer server, int bytes)
    {
        const int PartBytes = 100_000;
        var holder = await server.ConnectAsync();
        await holder.AskAsync("MULTI");
        for (var part = 0; part < bytes / PartBytes; part++)
        {
            Assert.Equal("+QUEUED\r\n", await holder.AskAsync("SET", "held", new string('h', PartBytes)));
        }

        return holder;
    }

    private async Task<EmbeddedServer> StartAsync()
    {
        var server = await EmbeddedServer.StartAsync(options => options.Limits.MaxBufferedBytes = Budget, recorder: _recorder);
        await using var client = await server.ConnectAsync();
        foreach (var key in s_keys)
        {
            await client.AskAsync("SET", key, new string('v', ValueBytes));
        }

        await client.AskAsync("SET", "small", "in");
        _recorder.TakeCalls();
        return server;
    }
}
