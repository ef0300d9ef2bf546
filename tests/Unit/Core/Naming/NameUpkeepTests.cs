using Holdfast.Tests.Redis;
using Xunit;

namespace Holdfast.Tests.Naming;

public sealed class NameUpkeepTests
{
    [Fact]
    public async Task A_key_becomes_listable_under_a_watch_that_holds()
    {
        using TemporaryFolder folder = new();
        var data = folder.Combine("data");
        await using (
            var before = await EmbeddedServer.StartAsync(options =>
                (options.Storage.Embedded.Path, options.ListingKeyFile) = (data, null)
            )
        )
        {
            await before.SendAsync("POST", "used", [1]);
            await before.SendAsync("POST", "idle", [1]);
        }

        await using var server = await EmbeddedServer.StartAsync(options => options.Storage.Embedded.Path = data);
        await Eventually.TrueAsync(async () => (await server.ReadStatusAsync()).Contains("leave out 2 keys"), "the count");
        await using var client = await server.ConnectAsync();

        await client.AskAsync("WATCH", "used");
        await client.AskAsync("GET", "used");

        await Eventually.TrueAsync(async () => await client.AskAsync("KEYS", "*") == "*1\r\n$4\r\nused\r\n", "the name");
        await client.AskAsync("MULTI");
        await client.AskAsync("SET", "used", "new");
        Assert.Equal("*1\r\n+OK\r\n", await client.AskAsync("EXEC"));
    }
}
