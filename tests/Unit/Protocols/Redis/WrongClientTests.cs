using System.Text.Json;
using Holdfast.Limiting;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>The clients of other session stores, and job queues.</summary>
public sealed class WrongClientTests
{
    [Theory]
    [InlineData("POST /pipeline HTTP/1.1\r\nHost: x\r\nUpstash-Encoding: base64\r\n\r\n", "Upstash")]
    [InlineData("POST /pipeline HTTP/1.1\r\nAuthorization: Bearer hunter2\r\n\r\n", "Upstash")]
    [InlineData("\u0016\u0003\u0001\0\u0020\u0001hunter2\0\u0010\bhttp/1.1", "Upstash")]
    [InlineData("POST / HTTP/1.1\r\nx-amz-target: DynamoDB_20120810.GetItem\r\n\r\n", "DynamoDB")]
    [InlineData("set hunter2 0 1440 2\r\nin\r\n", "Memcached")]
    [InlineData("gets hunter2\r\n", "Memcached")]
    [InlineData("\u0080\0\0\u0007\0\0\0\0\0\0\0\u0007\0\0\0\0\0\0\0\0\0\0\0\0hunter2", "Memcached")]
    [InlineData("\u003A\u0001\0\0\u0001\0\0\0\0\0\0\0\u00D4\u0007\0\0", "MongoDB")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task The_log_and_the_status_name_the_protocol_on_the_Redis_port(string request, string store)
    {
        await using var server = await EmbeddedServer.StartAsync();
        await using var client = await server.ConnectAsync();

        await client.SendAsync(request);

        Assert.StartsWith("-ERR Protocol error", await client.ReadReplyAsync());
        await Eventually.TrueAsync(() => server.Log.Contains($"of {store}"), "the line in the log");
        var status = await server.ReadStatusAsync();
        Assert.Contains($"of {store}", status);
        Assert.Equal("HEALTHY", StateOf(status));
        Assert.DoesNotContain("hunter2", status + server.Log);
    }

    [Fact]
    public async Task On_the_HTTP_port_the_client_of_Upstash_gets_an_error_that_it_shows()
    {
        await using var server = await EmbeddedServer.StartAsync();
        using HttpClient http = new();
        using StringContent command = new("""[["get","hunter2"]]""");

        using var response = await http.PostAsync(new Uri(server.Server.Address, "/pipeline"), command);

        var body = JsonElement.Parse(await response.Content.ReadAsStringAsync());
        Assert.False(response.IsSuccessStatusCode);
        Assert.Contains("node-redis", body.GetProperty("error").GetString());
        Assert.Contains("of Upstash", await server.ReadStatusAsync());
    }

    [Fact]
    public async Task One_refused_command_of_a_queue_is_degraded_once_its_address_has_stored_something()
    {
        await using var server = await EmbeddedServer.StartAsync();
        await using var worker = await server.ConnectAsync();
        await using var producer = await server.ConnectAsync();

        await worker.AskAsync("BRPOPLPUSH", "bull:mail:wait", "bull:mail:active", "5");
        Assert.Equal("HEALTHY", StateOf(await server.ReadStatusAsync()));
        await producer.AskAsync("EVAL", "return redis.call('LPUSH', KEYS[1], 1)", "1", "bull:mail:wait");

        var status = await server.ReadStatusAsync();
        Assert.Equal("DEGRADED", StateOf(status));
        Assert.Contains("never run: Holdfast does not support BRPOPLPUSH", status);
    }

    [Theory]
    [InlineData(true, "SCAN 0 MATCH *mdl_sess_*", "DEGRADED")] // Moodle
    [InlineData(true, "KEYS sess:*", "DEGRADED")]
    [InlineData(true, "SCAN 0 MATCH * COUNT 500", "HEALTHY")]
    [InlineData(false, "SCAN 0 MATCH *mdl_sess_*", "HEALTHY")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task One_refused_search_for_keys_is_degraded_if_its_address_stores_keys(bool stores, string search, string state)
    {
        await using var server = await EmbeddedServer.StartAsync(options => options.ListingKeyFile = null);
        await using var page = await server.ConnectAsync();
        await using var job = await server.ConnectAsync();
        await page.TellAsync(stores ? "SET mdl_sess_1 in" : "GET mdl_sess_1");

        Assert.StartsWith("-ERR", await job.TellAsync(search));

        var status = await server.ReadStatusAsync();
        Assert.Equal(state, StateOf(status));
        Assert.Equal(state == "DEGRADED", status.Contains("may still be valid", StringComparison.Ordinal));
    }

    [Fact]
    public void A_queue_counts_for_a_quarter_of_an_hour_and_only_for_its_own_address()
    {
        FakeTimeProvider time = new();
        RefusedWriters queues = new(time);
        queues.NoteStored("web");
        queues.NoteRefused("shell", Refusal.NotLoggedIn);
        queues.NoteRefused("web", Refusal.NotLoggedIn);
        Assert.Equal("web", Assert.Single(queues.Read()).Address);

        time.Advance(TimeSpan.FromMinutes(15));

        Assert.Empty(queues.Read());
    }

    private static string StateOf(string status) =>
        JsonElement.Parse(status).GetProperty("health").GetString()!.ToUpperInvariant();
}
