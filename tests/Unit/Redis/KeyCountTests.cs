using Xunit;

namespace Holdfast.Tests.Redis;

public sealed class KeyCountTests
{
    [Theory]
    [InlineData(3000, ":1", ":0")]
    [InlineData(5000, "-OOM the request has more keys than fit into limits.max_buffered_bytes", ":1")]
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
