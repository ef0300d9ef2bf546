using Holdfast.Configuration;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>The key events <c>del</c> and <c>expired</c> on the embedded store.</summary>
public sealed class KeyEventTests
{
    private const string Events = "SUBSCRIBE __keyevent@0__:del __keyevent@0__:expired __keyevent@3__:expired";

    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));

    [Fact]
    public async Task Spring_hears_of_each_new_ended_and_expired_session_without_listing()
    {
        await using var server = await StartAsync(options => options.ListingKeyFile = null, letters: null);
        await using var web = await server.ConnectAsync();
        await using var listener = await server.ConnectAsync();
        await using var other = await server.ConnectAsync();

        await SpringIndexedSessions.ReplayAsync(web, listener, other, async key =>
        {
            await web.TellAsync($"PEXPIRE {key} 1000");
            _time.Advance(TimeSpan.FromSeconds(1));
        });
    }

    [Theory]
    [InlineData("GET a")]
    [InlineData("MGET b a a")]
    [InlineData("TTL a")]
    [InlineData("SET a new")]
    [InlineData("DEL a")]
    [InlineData("INCR a")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_command_that_meets_an_expired_key_sends_its_event_once(string command)
    {
        await using var server = await StartAsync(options => options.ListingKeyFile = null);
        await using var subscriber = await server.Server.RedisAddress!.SubscribeAsync(Events);
        await using var client = await server.ConnectAsync();
        await client.PipelineAsync("SET a old PX 1000", "SET last old PX 1000", "SET alive v PX 1001");
        _time.Advance(TimeSpan.FromSeconds(1));

        await client.TellAsync(command);
        await subscriber.AssertHearsAsync("message __keyevent@0__:expired a");
        await client.PipelineAsync("GET a", "GET alive", "GET never", "GET last");

        await subscriber.AssertHearsAsync("message __keyevent@0__:expired last");
    }

    [Fact]
    public async Task A_collection_in_pages_has_one_event_and_its_pages_have_none()
    {
        await using var server = await StartAsync();
        await using var subscriber = await server.Server.RedisAddress!.SubscribeAsync(Events);
        await using var client = await server.ConnectAsync();
        var items = string.Join(' ', Enumerable.Range(0, 5000));
        await client.PipelineAsync($"SADD a {items}", $"RPUSH b {items}", "PEXPIRE b 1000");

        await client.TellAsync("LTRIM b 0 3999");
        await client.TellAsync("DEL a");
        _time.Advance(TimeSpan.FromSeconds(1));
        await client.TellAsync("LLEN b");

        await subscriber.AssertHearsAsync("message __keyevent@0__:del a");
        await subscriber.AssertHearsAsync("message __keyevent@0__:expired b");
    }

    [Fact]
    public async Task With_listing_each_expired_key_has_its_event_within_a_minute_and_a_renewed_one_has_none()
    {
        await using var server = await StartAsync();
        await using var subscriber = await server.Server.RedisAddress!.SubscribeAsync(Events);
        await using var client = await server.ConnectAsync();
        string[] keys = [.. Enumerable.Range(0, 1200).Select(number => $"key{number}")];
        await client.PipelineAsync([
            "SET renewed v PX 1000",
            "EXPIRE renewed 100",
            "SELECT 3",
            .. keys.Select(key => $"SET {key} v PX 1000"),
        ]);

        _time.Advance(TimeSpan.FromSeconds(59));

        List<string> heard = [];
        while (heard.Count < keys.Length)
        {
            heard.Add(await subscriber.HearAsync());
        }

        Assert.Equal(keys.Select(key => $"message __keyevent@3__:expired {key}").Order(), heard.Order());
        Assert.Equal("pong end", await subscriber.TellAsync("PING end"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_clock_that_is_ahead_removes_no_session_and_an_event_comes_when_its_time_is_confirmed(bool lists)
    {
        WrongClock clock = new(_time);
        await using var server = await EmbeddedServer.StartAsync(
            options =>
                (options.Redis.NotifyKeyspaceEvents, options.ListingKeyFile) = ("Egx", lists ? options.ListingKeyFile : null),
            clock
        );
        await using var subscriber = await server.Server.RedisAddress!.SubscribeAsync(Events);
        await using var client = await server.ConnectAsync();
        await client.PipelineAsync("SET read v EX 3600", "SET idle v EX 3600", "SET soon v EX 10", "SET over v EX 1");
        _time.Advance(TimeSpan.FromSeconds(2));

        clock.Ahead = TimeSpan.FromHours(2);
        await client.TellAsync("MGET read soon");
        await client.TellAsync("GET over");
        await subscriber.AssertHearsAsync("message __keyevent@0__:expired over");
        _time.Advance(TimeSpan.FromSeconds(50));
        await subscriber.AssertHearsAsync("message __keyevent@0__:expired soon");
        await Eventually.TrueAsync(() => server.Log.Contains("clock may be ahead", StringComparison.Ordinal), "the warning");
        clock.Ahead = TimeSpan.Zero;

        Assert.Equal("v v", await client.TellAsync("MGET read idle"));
    }

    [Fact]
    public async Task A_logout_through_HTTP_is_an_event_if_there_was_a_session()
    {
        await using var server = await StartAsync();
        await using var subscriber = await server.Server.RedisAddress!.SubscribeAsync(Events);
        await server.SendAsync("POST", "there", [1]);

        var (missing, there) = (await server.SendAsync("DELETE", "missing"), await server.SendAsync("DELETE", "there"));

        Assert.Equal((204, 204), (missing.Status, there.Status));
        await subscriber.AssertHearsAsync("message __keyevent@0__:del there");
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task What_a_client_has_set_survives_a_restart_until_the_setting_changes()
    {
        using TemporaryFolder folder = new();
        Action<HoldfastOptions> sameStore = options => options.Storage.Embedded.Path = folder.Combine("data");
        await using (var first = await StartAsync(sameStore, letters: null))
        {
            await using var client = await first.ConnectAsync();
            await client.TellAsync("CONFIG SET notify-keyspace-events Egx");
        }

        await using (var second = await StartAsync(sameStore, letters: null))
        {
            await using var client = await second.ConnectAsync();
            await Eventually.TrueAsync(
                async () => await client.TellAsync("CONFIG GET notify*") == "notify-keyspace-events gxE",
                "the events"
            );
        }

        await using var third = await StartAsync(sameStore, letters: "Kg");
        await using var last = await third.ConnectAsync();

        // It reads the stored classes, and so shows that they no longer hold.
        Assert.Equal("+OK", await last.TellAsync("CONFIG SET notify-keyspace-events gK"));
        Assert.Equal("notify-keyspace-events gK", await last.TellAsync("CONFIG GET notify*"));
        Assert.DoesNotContain("as CONFIG SET says", third.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_operator_learns_of_events_that_are_asked_for_and_never_sent()
    {
        await using var server = await StartAsync(letters: "KEA");

        await using var subscriber = await server.Server.RedisAddress!.SubscribeAsync("SUBSCRIBE __keyevent@0__:hset");

        await Eventually.TrueAsync(
            () =>
                server.Log.Contains("name more than Holdfast sends", StringComparison.Ordinal)
                && server.Log.Contains("a key event that Holdfast does not send", StringComparison.Ordinal),
            "both log lines"
        );
    }

    [Theory]
    [InlineData(false, null, "Egx", 1)]
    [InlineData(false, "Egx", "Egx", 1)]
    [InlineData(false, null, "Eg", 0)]
    [InlineData(true, "Egx", "Egx", 0)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task The_operator_hears_once_that_expired_needs_listing(
        bool canList,
        string? configured,
        string set,
        int warnings
    )
    {
        await using var server = await StartAsync(
            options => options.ListingKeyFile = canList ? options.ListingKeyFile : null,
            configured
        );
        await using var client = await server.ConnectAsync();

        Assert.Equal("+OK\r\n", await client.AskAsync("CONFIG", "SET", "notify-keyspace-events", set));
        await client.AskAsync("CONFIG", "SET", "notify-keyspace-events", $"{set}h");

        await Eventually.TrueAsync(
            () => server.Log.Contains("name more than Holdfast sends", StringComparison.Ordinal),
            "a later line"
        );
        Assert.Equal(warnings, server.Log.AsSpan().Count("Set listing.key_file, unless"));
    }

    private Task<EmbeddedServer> StartAsync(Action<HoldfastOptions>? change = null, string? letters = "Egx") =>
        EmbeddedServer.StartAsync(
            options =>
            {
                options.Redis.NotifyKeyspaceEvents = letters;
                change?.Invoke(options);
            },
            _time
        );
}
