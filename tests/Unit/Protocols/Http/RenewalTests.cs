using Holdfast.Storage;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Http;

/// <summary>A GET with the header Holdfast-TTL renews the session.</summary>
public sealed class RenewalTests
{
    private const string Target = TestServer.Base + "foo";

    [Theory]
    [InlineData("GET")]
    [InlineData("HEAD")]
    public async Task A_read_with_a_life_renews_the_session_only_when_that_changes_something(string method)
    {
        var time = new FakeTimeProvider();
        await using var server = await TestServer.StartAsync(time: time);
        await server.SendAsync("POST", Target, [1], "Holdfast-TTL: 1000");

        await server.SendAsync("GET", Target);
        Assert.Equal(0, server.Store.Touches);

        Assert.Equal("1000", (await server.SendAsync(method, Target, null, "Holdfast-TTL: 1000"))["Holdfast-TTL"]);
        await Eventually.TrueAsync(async () => (await server.SendAsync("GET", Target))["Holdfast-TTL"] == "1100", "the renewal");
        await server.SendAsync(method, Target, null, "Holdfast-TTL: 1000");
        time.Advance(TimeSpan.FromSeconds(50));
        await server.SendAsync(method, Target, null, "Holdfast-TTL: 1000");
        Assert.Equal(1, server.Store.Touches);

        time.Advance(TimeSpan.FromSeconds(100));
        await server.SendAsync(method, Target, null, "Holdfast-TTL: 1000");
        await Eventually.TrueAsync(async () => (await server.SendAsync("GET", Target))["Holdfast-TTL"] == "1100", "the second renewal");
        Assert.Equal(2, server.Store.Touches);
    }

    [Fact]
    public async Task A_renewal_shortens_a_long_life_too()
    {
        await using var server = await TestServer.StartAsync(time: new FakeTimeProvider());
        await server.SendAsync("POST", Target, [1]);

        await server.SendAsync("GET", Target, null, "Holdfast-TTL: 60");

        await Eventually.TrueAsync(async () => (await server.SendAsync("GET", Target))["Holdfast-TTL"] == "66", "the renewal");
    }

    [Fact]
    public async Task The_next_request_of_the_connection_sees_the_renewal()
    {
        await using var server = await TestServer.StartAsync(time: new FakeTimeProvider());
        await server.SendAsync("POST", Target, [1]);
        await using var client = await RawClient.ConnectAsync(server.Address);

        await client.SendTextAsync($"GET {Target} HTTP/1.1\r\nHost: test\r\nHoldfast-TTL: 1000\r\n\r\nGET {Target} HTTP/1.1\r\nHost: test\r\n\r\n");

        Assert.Equal("86400", (await client.ReadResponseAsync())["Holdfast-TTL"]);
        Assert.Equal("1100", (await client.ReadResponseAsync())["Holdfast-TTL"]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_renewal_that_fails_or_hangs_does_not_cost_the_client_its_value(bool hangs)
    {
        await using var server = await TestServer.StartAsync(time: new FakeTimeProvider());
        await server.SendAsync("POST", Target, [1, 2, 3]);
        TaskCompletionSource<WriteResult> renewal = new();
        server.Store.OnTouch = () => new ValueTask<WriteResult>(renewal.Task);
        if (!hangs)
        {
            renewal.SetResult(WriteResult.Unavailable("away"));
        }

        await using var client = await RawClient.ConnectAsync(server.Address);
        await client.SendTextAsync($"GET {Target} HTTP/1.1\r\nHost: test\r\nHoldfast-TTL: 1000\r\n\r\n");
        var answer = await client.ReadResponseAsync();

        Assert.Equal(200, answer.Status);
        Assert.Equal([1, 2, 3], answer.Body);
        renewal.TrySetException(new InvalidOperationException());
        await server.LogLineAsync(hangs ? "The store failed" : "Error writing to storage (away)");
    }

    [Fact]
    public async Task A_session_that_is_absent_is_not_renewed()
    {
        await using var server = await TestServer.StartAsync();

        Expect.Problem(await server.SendAsync("GET", Target, null, "Holdfast-TTL: 60"), 404, Target);
        Assert.Equal(0, server.Store.Touches);
    }
}
