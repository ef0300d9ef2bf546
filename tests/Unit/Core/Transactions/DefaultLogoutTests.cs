using System.Text;
using Holdfast.Storage.Systems;
using Holdfast.Tests.Frameworks;
using Holdfast.Tests.Redis;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Transactions;

/// <summary>What clients see of logouts and flushes on a server without any setting about sessions.</summary>
public sealed class DefaultLogoutTests : IDisposable
{
    private const string Key = "shop:k3Jd8sL2mQ9xP4vB7nR1tY6wZ0cF5hGa";
    private const string OtherKey = "shop:Zq3Jd8sL2mQ9xP4vB7nR1tY6wZ0cF5hG";
    private const string User = """{"cookie":{"originalMaxAge":null},"passport":{"user":17}}""";
    private const string Guest = """{"cookie":{"originalMaxAge":null}}""";
    private const string Ada = "user|s:3:\"ada\";";
    private const string Bob = "user|s:3:\"bob\";";

    private readonly FakeTimeProvider _time = new(TimeProvider.System.GetUtcNow());
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task No_late_save_of_a_real_program_returns_and_each_other_write_does()
    {
        await using var server = await EmbeddedServer.StartAsync();
        foreach (var sample in Sample.All)
        {
            await using var slow = await server.ConnectAsync();
            await using var logout = await server.ConnectAsync();
            await slow.AskAsync("SELECT", $"{sample.Line % 16}");
            await logout.AskAsync("SELECT", $"{sample.Line % 16}");
            string[] save = [sample.IsHash ? "HSET" : "SET", sample.Key, .. sample.Parts.Select(Encoding.Latin1.GetString)];
            await slow.AskAsync(save);
            await slow.AskAsync(sample.IsHash ? ["HMGET", sample.Key, "data"] : ["GET", sample.Key]);
            await logout.AskAsync("DEL", sample.Key);

            await slow.AskAsync(save);

            Assert.Equal((sample.Line, sample.Framework is null), (sample.Line, await ExistsAsync(logout, sample.Key)));
        }
    }

    [Theory]
    [InlineData("DEL", Key)]
    [InlineData("UNLINK", Key, OtherKey)]
    [InlineData("EXPIRE", Key, "0")]
    [InlineData("PEXPIREAT", Key, "1", "LT")]
    [InlineData("GETEX", Key, "PXAT", "1")]
    [InlineData("RENAME", Key, OtherKey)]
    public async Task A_logout_is_final_for_an_hour(params string[] logout)
    {
        await using var server = await EmbeddedServer.StartAsync(time: _time);
        await AskAsync(server, "SET", Key, User);
        await AskAsync(server, logout);

        _time.Advance(TimeSpan.FromMinutes(59));
        Assert.False(await SavesAsync(server, Key, User));
        _time.Advance(TimeSpan.FromMinutes(2));
        Assert.True(await SavesAsync(server, Key, User));
    }

    [Fact]
    public async Task A_time_of_zero_turns_that_off_and_the_status_says_so()
    {
        await using var server = await EmbeddedServer.StartAsync(options => options.FinalLogout.Time = TimeSpan.Zero);
        await AskAsync(server, "SET", Key, User);
        await AskAsync(server, "DEL", Key);

        Assert.True(await SavesAsync(server, Key, User));
        await AskAsync(server, "GET", Key);
        await ExpectInStatusAsync(server, "because sessions.final_logout is 0s");
    }

    [Fact]
    public async Task A_logout_and_a_late_save_in_one_pipeline_are_no_replacement()
    {
        await using var server = await EmbeddedServer.StartAsync();
        await using var client = await server.ConnectAsync();
        await client.AskAsync("SET", Key, User);

        await client.SendAsync(RedisSocket.Encode("DEL", Key) + RedisSocket.Encode("SET", Key, User));

        Assert.Equal(":1\r\n+OK\r\n", await client.ReadReplyAsync() + await client.ReadReplyAsync());
        Assert.False(await ExistsAsync(client, Key));
    }

    [Theory]
    [InlineData(null, User)]
    [InlineData("cached", User)]
    [InlineData(User, "cached")]
    public async Task Only_the_delete_of_a_session_is_final_and_only_the_save_of_one_is_dropped(string? deleted, string saved)
    {
        await using var server = await EmbeddedServer.StartAsync();
        await AskAsync(server, deleted is null ? ["PING"] : ["SET", Key, deleted]);
        await AskAsync(server, "DEL", Key);

        Assert.True(await SavesAsync(server, Key, saved));
    }

    [Theory]
    [InlineData("DEL")]
    [InlineData("end-all")]
    public async Task Under_an_id_that_is_used_again_only_the_pages_from_before_the_logout_are_dropped(string logout)
    {
        await using var server = await StartWithSocketAsync(_time);
        await using var slow = await server.ConnectAsync();
        await using var tab = await server.ConnectAsync();
        await AskAsync(server, "SET", Key, Ada);
        await slow.AskAsync("GET", Key);
        await tab.AskAsync("GET", Key);
        await (logout == "DEL" ? AskAsync(server, "DEL", Key) : EndAllAsync());
        await slow.AskAsync("SET", Key, Ada);
        _time.Advance(TimeSpan.FromMilliseconds(10));

        // The next login has the same value as the old one. Two tabs then read it, and both saves count.
        Assert.Equal("$-1\r\n", await tab.AskAsync("GET", Key));
        await tab.AskAsync("SET", Key, Ada);
        await using var secondTab = await server.ConnectAsync();
        Assert.Contains(Ada, await secondTab.AskAsync("GET", Key), StringComparison.Ordinal);
        await tab.AskAsync("GET", Key);
        await tab.AskAsync("SET", Key, Ada + "cart|i:1;");
        await secondTab.AskAsync("SET", Key, Bob);
        await slow.AskAsync("SET", Key, Ada);

        Assert.Contains(Bob, await AskAsync(server, "GET", Key), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_page_of_PHP_may_start_a_session_under_the_id_that_it_has_just_ended()
    {
        await using var server = await EmbeddedServer.StartAsync();
        await using var page = await server.ConnectAsync();
        await page.AskAsync("SET", Key, Ada);
        await page.AskAsync("GET", Key);
        await page.AskAsync("DEL", Key);

        await page.AskAsync("SET", Key, Bob);

        Assert.True(await ExistsAsync(page, Key));
    }

    [Fact]
    public async Task Magento_takes_its_lock_under_an_ended_id_but_no_slow_page_saves_there()
    {
        await using var server = await EmbeddedServer.StartAsync(time: _time);
        await using var slow = await server.ConnectAsync();
        await using var next = await server.ConnectAsync();
        await slow.AskAsync("HMSET", Key, "data", Ada, "lock", "0");
        await slow.AskAsync("HMGET", Key, "data", "writes");
        await AskAsync(server, "UNLINK", Key);
        _time.Advance(TimeSpan.FromMilliseconds(10));

        Assert.Equal(":1\r\n", await next.AskAsync("HINCRBY", Key, "lock", "1"));
        await next.AskAsync("HMGET", Key, "data", "writes");
        await next.AskAsync("HMSET", Key, "data", Bob, "lock", "0");
        await slow.AskAsync("HGET", Key, "pid");
        await slow.AskAsync("HMSET", Key, "data", Ada, "lock", "0");

        Assert.Contains(Bob, await next.AskAsync("HGET", Key, "data"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Ending_all_sessions_is_final_for_each_of_them_and_stops_no_new_login()
    {
        await using var server = await StartWithSocketAsync();
        await using var client = await server.ConnectAsync();
        Random random = new(1);
        var keys = Enumerable.Range(0, 10_000).Select(_ => $"shop:{random.GetHexString(32)}").ToList();
        await client.AskAsync(["MSET", .. keys.SelectMany(key => new[] { key, User })]);

        await EndAllAsync();
        await client.AskAsync("SET", OtherKey, User);
        await EndAllAsync();

        foreach (var some in keys.Append(OtherKey).Chunk(500))
        {
            await client.AskAsync(["MSET", .. some.SelectMany(key => new[] { key, User })]);
        }

        Assert.Equal(":0\r\n", await client.AskAsync("DBSIZE"));
        Assert.True(await SavesAsync(server, Key, User));
        Assert.True(await SavesAsync(server, keys[0], "cached"));
    }

    [Fact]
    public async Task A_flush_is_refused_exactly_while_its_database_has_a_live_session()
    {
        await using var server = await EmbeddedServer.StartAsync(time: _time);
        await using var cache = await server.ConnectAsync();
        await cache.AskAsync("SELECT", "1");
        await cache.AskAsync("SET", Key, "cached");
        await AskAsync(server, "SET", "page", "cached");
        await AskAsync(server, "SET", Key, User, "EX", "60");
        await AskAsync(server, "SET", OtherKey, User, "EX", "60");
        await AskAsync(server, "EXPIRE", OtherKey, "600");

        Assert.Matches("^-NOPERM database 0 .*sessions end-all.*redis.allow_flush: true", await cache.AskAsync("FLUSHALL"));
        Assert.True(await ExistsAsync(cache, Key));
        Assert.Equal("+OK\r\n", await cache.AskAsync("FLUSHDB"));
        _time.Advance(TimeSpan.FromSeconds(61));
        Assert.StartsWith("-NOPERM", await AskAsync(server, "FLUSHDB"), StringComparison.Ordinal);
        await AskAsync(server, "DEL", OtherKey);
        Assert.Equal("+OK\r\n", await AskAsync(server, "FLUSHDB"));
    }

    [Fact]
    public async Task A_setting_allows_the_flush_of_sessions()
    {
        await using var server = await EmbeddedServer.StartAsync(options => options.Redis.AllowsFlush = true);
        await AskAsync(server, "SET", Key, User);

        Assert.Equal("+OK\r\n", await AskAsync(server, "FLUSHDB"));
    }

    [Fact]
    public async Task Beyond_their_budget_the_tombstones_of_guests_last_a_minute_and_those_of_users_still_an_hour()
    {
        _time.SetUtcNow(_time.GetUtcNow().AddMinutes(61 - _time.GetUtcNow().Minute));
        await using var server = await EmbeddedServer.StartAsync(options => options.Storage.Embedded.MaxBytes = 64 << 20, _time);
        Random random = new(1);
        var guests = Enumerable.Range(0, 3_500).Select(_ => $"shop:{random.GetHexString(32)}").ToList();
        await AskAsync(server, ["MSET", .. guests.SelectMany(key => new[] { key, Guest })]);
        await AskAsync(server, ["DEL", .. guests]);
        await AskAsync(server, "MSET", Key, User, OtherKey, Guest);
        await AskAsync(server, "DEL", Key, OtherKey);

        Assert.False(await SavesAsync(server, OtherKey, Guest));
        _time.Advance(TimeSpan.FromMinutes(2));
        Assert.True(await SavesAsync(server, OtherKey, Guest));
        Assert.False(await SavesAsync(server, Key, User));
    }

    [Fact]
    public async Task The_status_counts_stopped_saves_as_good_news_and_names_sessions_without_a_TTL()
    {
        await using var server = await EmbeddedServer.StartAsync();
        await AskAsync(server, "MSET", Key, User, OtherKey, User);
        await AskAsync(server, "GET", OtherKey);
        await AskAsync(server, "DEL", Key);
        await AskAsync(server, "SET", Key, User);

        await ExpectInStatusAsync(
            server,
            "Logouts that delete the session are final. Holdfast has stopped 1 late save. No TTL ends 1 session in use"
        );
        var status = await server.ReadStatusAsync();
        Assert.Matches("\"pattern\": ?\"shop:\\*\".*\"framework\": ?\"Express\"", status.ReplaceLineEndings(""));
        Assert.Matches("\"warnings\": ?\\[\\]", status);
        Assert.DoesNotContain("k3Jd", status, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(User)]
    [InlineData("""{"cookie":{"originalMaxAge":null},"user":"ada"}""")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task The_status_says_if_a_logout_only_removes_the_user(string user)
    {
        await using var server = await EmbeddedServer.StartAsync();
        await AskAsync(server, "SET", Key, user, "EX", "600");
        await AskAsync(server, "GET", Key);

        await AskAsync(server, "SET", Key, Guest, "EX", "600");

        await ExpectInStatusAsync(server, "Logouts are not final, because the application only removes the user");
    }

    private static Task ExpectInStatusAsync(EmbeddedServer server, string text) =>
        Eventually.TrueAsync(async () => (await server.ReadStatusAsync()).Contains(text, StringComparison.Ordinal), text);

    private Task<EmbeddedServer> StartWithSocketAsync(TimeProvider? time = null) =>
        EmbeddedServer.StartAsync(options => options.Admin.Socket = _folder.Combine("admin"), time);

    private async Task EndAllAsync()
    {
        using SocketsHttpHandler handler = new()
        {
            ConnectCallback = (_, cancellation) => Platform.Current.ConnectSocketAsync(_folder.Combine("admin"), cancellation),
        };
        using HttpClient admin = new(handler);
        using StringContent all = new("""{"database": null}""", Encoding.UTF8, "application/json");
        using var response = await admin.PostAsync(new Uri("http://localhost/admin/sessions/end-all"), all);
        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
    }

    private static async Task<bool> ExistsAsync(RedisSocket client, string key) =>
        await client.AskAsync("EXISTS", key) == ":1\r\n";

    private static async Task<bool> SavesAsync(EmbeddedServer server, string key, string value)
    {
        await using var client = await server.ConnectAsync();
        Assert.Equal("+OK\r\n", await client.AskAsync("SET", key, value));
        return await ExistsAsync(client, key);
    }

    private static async Task<string> AskAsync(EmbeddedServer server, params string[] command)
    {
        await using var client = await server.ConnectAsync();
        return await client.AskAsync(command);
    }
}
