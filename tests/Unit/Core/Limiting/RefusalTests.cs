using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Holdfast.Configuration;
using Holdfast.Tests.Access;
using Holdfast.Tests.Http;
using Holdfast.Tests.Redis;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Limiting;

/// <summary>The operator hears of each refusal: in the log, the metrics and the status.</summary>
public sealed class RefusalTests
{
    private const string Token = "Authorization: Bearer wiki-token";

    [Theory]
    [InlineData("GET", "wiki:MARKER", 0, "Authorization: Bearer MARKER", "right", "no valid token")]
    [InlineData("GET", "shop:MARKER", 0, Token, "right", "the caller wiki may not read")]
    [InlineData("GET", "wiki:MARKER-and-much-more", 0, Token, "limit", "limits.max_key_bytes")]
    [InlineData("POST", "wiki:MARKER", 101, Token, "limit", "limits.max_value_bytes")]
    [InlineData("POST", "wiki:MARKER", 1, $"{Token}|Holdfast-TTL: 99999999", "limit", "limits.max_ttl")]
    public async Task A_refusal_over_HTTP_is_told_with_the_address_and_without_the_key(
        string method,
        string key,
        int bytes,
        string headers,
        string kind,
        string cause
    )
    {
        using Callers callers = new(("wiki", "read,write", ["wiki:"]));
        var options = callers.ApplyTo(TestServer.Options());
        (options.Limits.MaxKeyBytes, options.Limits.MaxValueBytes) = (16, 100);
        await using var server = await TestServer.StartAsync(options);

        await server.SendAsync(method, TestServer.Base + key, bytes == 0 ? null : new byte[bytes], headers.Split('|'));

        await AssertToldAsync(server, kind, cause);
    }

    [Fact]
    public async Task A_read_and_a_write_without_room_in_the_budget_are_told()
    {
        var options = TestServer.Options();
        options.Limits.MaxBufferedBytes = 1;
        await using var server = await TestServer.StartAsync(options);
        await server.Store.SetAsync(new("MARKER"u8.ToArray()), new(new byte[20_000]), default, CancellationToken.None);

        await server.SendAsync("GET", $"{TestServer.Base}MARKER");
        await AssertToldAsync(server, "limit", "limits.max_buffered_bytes");
        await server.SendAsync("POST", $"{TestServer.Base}MARKER", new byte[20_000]);

        Assert.Equal(2, (int)Assert.Single(await ReadStatusAsync(server))!["count"]!);
    }

    [Theory]
    [InlineData(1, 9, "limits.max_connections (1)")]
    [InlineData(9, 1, "limits.max_connections_per_client (1)")]
    public async Task A_refused_connection_is_told(int all, int perClient, string cause)
    {
        var options = RedisCommandTests.Options();
        (options.Limits.MaxConnections, options.Limits.MaxConnectionsPerClient) = (all, perClient);
        await using var server = await TestServer.StartAsync(options);
        await using var first = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);
        await first.AskAsync("PING");

        await using var second = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);

        Assert.True(await second.IsClosedAsync());
        await AssertToldAsync(server, "limit", cause);
    }

    [Fact]
    public async Task A_database_that_does_not_exist_is_told()
    {
        await using var server = await RedisCommandTests.StartAsync();
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);

        await client.AskAsync("SELECT", "16");

        await AssertToldAsync(server, "limit", "a database outside 0 to 15");
    }

    [Fact]
    public async Task Each_cause_is_logged_once_a_minute_and_each_refusal_is_counted()
    {
        FakeTimeProvider time = new();
        await using var server = await TestServer.StartAsync(RedisCommandTests.Options(), time);
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);
        foreach (var seconds in (int[])[0, 0, 59, 1, 59])
        {
            time.Advance(TimeSpan.FromSeconds(seconds));
            await client.AskAsync("SETBIT", "MARKER", "1", "MARKER");
        }

        await client.AskAsync("MARKER");

        await Eventually.TrueAsync(() => server.Log.Contains("no command of Redis"), "the second cause");
        Assert.Equal(2, Regex.Count(server.Log, "does not support SETBIT"));
        Assert.DoesNotContain("MARKER", server.Log);
        Assert.Equal([1, 5], (await ReadStatusAsync(server)).Select(refusal => (int)refusal!["count"]!).Order());
    }

    [Fact]
    public async Task A_list_that_leaves_out_keys_says_so_once_a_minute()
    {
        using TemporaryFolder folder = new();
        await using (var unlisted = await EmbeddedServer.StartAsync(options => Use(options, 'a')))
        {
            await unlisted.SendAsync("POST", "k", [1]);
        }

        FakeTimeProvider time = new(TimeProvider.System.GetUtcNow());
        await using var server = await EmbeddedServer.StartAsync(options => Use(options, 'b'), time);
        await using var client = await server.ConnectAsync();
        foreach (var seconds in (int[])[0, 0, 59, 1])
        {
            time.Advance(TimeSpan.FromSeconds(seconds));
            Assert.Equal("*0\r\n", await client.AskAsync("KEYS", "*"));
        }

        await client.AskAsync("MADEUP");

        await Eventually.TrueAsync(() => server.Log.Contains("no command of Redis"), "a later line");
        Assert.Equal(2, Regex.Count(server.Log, "leaves out entries"));

        void Use(HoldfastOptions options, char secret)
        {
            options.Storage.Embedded.Path = folder.Combine("data");
            options.ListingKeyFile = folder.Write("secret", new string(secret, 32));
        }
    }

    private static async Task<JsonArray> ReadStatusAsync(TestServer server)
    {
        using HttpClient admin = new();
        return JsonNode.Parse(await admin.GetStringAsync(new Uri(server.AdminAddress, "/admin/status")))!["refusals"]!.AsArray();
    }

    private static async Task AssertToldAsync(TestServer server, string kind, string cause)
    {
        var shown = Assert.Single(await ReadStatusAsync(server))!;
        Assert.Equal((kind, 1, "127.0.0.1"), ((string)shown["kind"]!, (int)shown["count"]!, (string)shown["lastClient"]!));
        Assert.Contains(cause, (string)shown["cause"]!);
        Assert.Contains($"holdfast_refusals_total{{kind=\"{kind}\"}} 1", (await server.AdminAsync("/metrics")).Text);
        var line = (string)(await server.LogLineAsync("Refused a request from 127.0.0.1"))["msg"]!;
        Assert.EndsWith($"{shown["cause"]}. {shown["remedy"]}", line);
        Assert.DoesNotContain("MARKER", server.Log + shown);
    }
}
