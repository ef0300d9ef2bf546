using Xunit;

namespace Holdfast.Tests.Redis;

public sealed class KeyCountTests
{
    private const string Refusal = "-OOM the request has more keys or bytes than fit into limits.max_buffered_bytes";

    [Fact]
    public async Task A_transaction_above_the_whole_budget_is_refused_for_good()
    {
        await using var server = await EmbeddedServer.StartAsync(options => options.Limits.MaxBufferedBytes = 4 << 20);
        await using var client = await server.ConnectAsync();
        await client.AskAsync("MULTI");

        var reply = "+";
        for (var key = 0; key < 300 && reply[0] == '+'; key++)
        {
            reply = await client.AskAsync("SET", $"{key}", new string('x', 15_000));
        }

        Assert.StartsWith(Refusal, reply, StringComparison.Ordinal);
        Assert.StartsWith("-EXECABORT", await client.AskAsync("EXEC"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(3000, ":1", ":0")]
    [InlineData(5000, Refusal, ":1")]
    [InlineData(400_000, Refusal, ":1")] // not even its bytes fit
    public async Task A_delete_of_too_many_keys_is_refused_whole_and_for_good(int keys, string reply, string exists)
    {
        await using var server = await EmbeddedServer.StartAsync(options => options.Limits.MaxBufferedBytes = 4 << 20);
        await using var client = await server.ConnectAsync();
        await client.AskAsync("SET", "0", "in");

        var deleted = await client.AskAsync(["DEL", .. Enumerable.Range(0, keys).Select(key => $"{key}")]);

        Assert.StartsWith(reply, deleted, StringComparison.Ordinal);
        Assert.Equal($"{exists}\r\n", await client.AskAsync("EXISTS", "0"));
    }
}
