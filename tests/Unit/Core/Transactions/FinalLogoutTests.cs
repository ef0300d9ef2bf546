using Holdfast.Configuration;
using Holdfast.Tests.Redis;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Transactions;

/// <summary>What clients see of <c>sessions.final_logout</c>, through both doors. Commands and replies have semicolons between them.</summary>
public sealed class FinalLogoutTests
{
    private const string Dropped = "holdfast_logout_dropped_writes_total{}";

    [Theory]
    [InlineData("SET s:1 in; DEL s:1")]
    [InlineData("SET s:1 in; UNLINK other s:1")]
    [InlineData("SET s:1 in; GETDEL s:1")]
    [InlineData("SET s:1 in; RENAME s:1 s:2")]
    [InlineData("SET s:1 in; RENAMENX s:1 other")]
    [InlineData("SET s:1 in; EVAL return(redis.call('DEL',KEYS[1])) 1 s:1")]
    [InlineData("MULTI; SET s:1 in NX; DEL s:1; EXEC")]
    [InlineData("DEL s:1")]
    [InlineData("SET s:1 in; EXPIRE s:1 0")]
    [InlineData("SELECT 3; SET s:1 in; DEL s:1")]
    [InlineData("SET s:1 in; DEL s:1; FLUSHALL")]
    [InlineData("DEL s:1; SET s:1 lock NX; DEL s:1")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public Task A_write_after_a_logout_is_acknowledged_dropped_and_counted(string logout) =>
        AssertAsync(logout, "SET s:1 late EX 600; EXISTS s:1", "+OK; :0", dropped: 1);

    [Theory]
    [InlineData("SET limiter 5; DEL limiter; INCR limiter; DEL s:2")]
    [InlineData("HSET s:1 f v; HDEL s:1 f")]
    [InlineData("SET s:1 in; FLUSHDB")]
    [InlineData("SET s:1 in; RENAME s:1 s:1")]
    [InlineData("RENAME s:1 s:2")]
    [InlineData("SELECT 3; DEL s:1; SELECT 0")]
    [InlineData("SET s:1 in; MULTI; DEL s:1; HSET s:1 f v; EXEC")]
    [InlineData("EVAL redis.call('DEL',KEYS[1])redis.call('HSET',KEYS[1],'f','v') 1 s:1")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public Task Other_changes_are_no_logout(string before) => AssertAsync(before, "SET s:1 v; GET s:1", "+OK; $1 v", dropped: 0);

    [Fact]
    public Task A_key_without_the_prefix_goes_on_counting() =>
        AssertAsync("INCR limiter; DEL limiter", "INCR limiter; INCR limiter", ":1; :2", dropped: 0);

    [Theory]
    [InlineData("SETEX s:1 60 v", "+OK")]
    [InlineData("HSET s:1 f v", ":1")]
    [InlineData("APPEND s:1 abc", ":3")]
    [InlineData("GETSET s:1 v", "$-1")]
    [InlineData("COPY other s:1", ":1")]
    [InlineData("MSET s:1 v s:2 w; GET s:2", "+OK; $1 w")]
    [InlineData("HSET s:1 f v; EXPIRE s:1 60", ":1; :0")]
    [InlineData("MULTI; HSET s:1 f v; EXPIRE s:1 60; INCR n; EXEC; GET n", "+OK; +QUEUED; +QUEUED; +QUEUED; *3 :1 :1 :1; $1 1")]
    [InlineData("MULTI; DEL s:1; HSET s:1 f v; EXEC", "+OK; +QUEUED; +QUEUED; *2 :0 :1")]
    [InlineData("EVAL return(redis.call('SET',KEYS[1],'v')) 1 s:1", "+OK")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public Task Every_kind_of_save_is_dropped_and_the_rest_of_its_transaction_is_kept(string writes, string replies) =>
        AssertAsync("SET other o; SET s:1 in; DEL s:1", $"{writes}; EXISTS s:1", $"{replies}; :0", dropped: 1);

    [Theory]
    [InlineData("SET s:1 me NX PX 30000", "+OK")]
    [InlineData("SETNX s:1 me", ":1")]
    [InlineData("MSETNX s:1 me s:2 me", ":1")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public Task A_lock_can_be_taken_again_and_its_owner_can_write_and_renew_it(string take, string reply) =>
        AssertAsync(
            "SET s:1 first NX; DEL s:1",
            $"{take}; SET s:1 you NX; SET s:1 again; EXPIRE s:1 60; GET s:1",
            $"{reply}; $-1; +OK; :1; $5 again",
            dropped: 0
        );

    [Theory]
    [InlineData("INCR s:1; INCR s:1", ":1; :2")]
    [InlineData("SET s:1 0; INCR s:1; INCR s:1", "+OK; :1; :2")]
    [InlineData("HINCRBY s:1 f 1; HINCRBY s:1 f 1", ":1; :2")]
    [InlineData("RPUSH s:1 a; RPUSH s:1 b", ":1; :2")]
    [InlineData("SADD s:1 a; SCARD s:1", ":1; :1")]
    [InlineData("SET s:1 [1]; GET s:1", "+OK; $3 [1]")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public Task A_counter_or_a_list_is_no_session_even_under_the_prefix(string writes, string replies) =>
        AssertAsync("SET s:1 in; DEL s:1", writes, replies, dropped: 0);

    [Theory]
    [InlineData("SADD from item; SMOVE from s:1 item; SMEMBERS s:1", ":1; :1; *1 $4 item")]
    [InlineData("RPUSH from item; LMOVE from s:1 LEFT LEFT; LRANGE s:1 0 -1", ":1; $4 item; *1 $4 item")]
    [InlineData("RPUSH from item; RPOPLPUSH from s:1; LRANGE s:1 0 -1", ":1; $4 item; *1 $4 item")]
    public Task An_item_that_moves_onto_a_tombstone_is_kept(string writes, string replies) =>
        AssertAsync("SET s:1 in; DEL s:1", writes, replies, dropped: 0);

    [Fact]
    public Task A_write_that_needs_the_key_finds_none() => AssertAsync("SET s:1 in; DEL s:1", "SET s:1 v XX", "$-1", dropped: 0);

    [Fact]
    public Task Marks_are_neither_counted_nor_listed() =>
        AssertAsync("SET s:1 in; SET s:2 in; DEL s:1 s:3", "DBSIZE; KEYS *", ":1; *1 $3 s:2", dropped: 0);

    [Theory]
    [InlineData("RENAME")]
    [InlineData("RENAMENX")]
    public async Task A_rename_onto_a_marked_key_fails_and_keeps_its_source(string rename)
    {
        await using var server = await EmbeddedServer.StartAsync(TurnOn);
        await using var client = await server.ConnectAsync();
        await AskAsync(client, "SET s:1 in; DEL s:2");

        Assert.StartsWith("-ERR the new name", await AskAsync(client, $"{rename} s:1 s:2"), StringComparison.Ordinal);

        Assert.Equal(":0; +OK; $1 v", await AskAsync(client, "EXISTS s:2; SET s:1 v XX; GET s:1"));
    }

    [Fact]
    public async Task A_key_can_be_written_again_when_the_time_is_over()
    {
        FakeTimeProvider time = new(TimeProvider.System.GetUtcNow());
        await using var server = await EmbeddedServer.StartAsync(TurnOn, time);
        await using var client = await server.ConnectAsync();
        await AskAsync(client, "DEL s:1");

        time.Advance(TimeSpan.FromHours(1) - TimeSpan.FromSeconds(1));
        await using var early = await server.ConnectAsync();
        Assert.Equal("+OK; :0", await AskAsync(early, "SET s:1 v; EXISTS s:1"));
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal("+OK; :1", await AskAsync(early, "SET s:1 v; EXISTS s:1"));
    }

    [Fact]
    public async Task A_logout_through_one_door_holds_in_both()
    {
        await using var server = await EmbeddedServer.StartAsync(TurnOn);
        await using var client = await server.ConnectAsync();
        await AskAsync(client, "SET s:secret1 in; SET s:secret2 in; DEL s:secret2");
        Assert.Equal(204, (await server.SendAsync("DELETE", "s%3Asecret1")).Status);

        foreach (var key in (string[])["s:secret1", "s:secret2"])
        {
            Assert.Equal(201, (await server.SendAsync("POST", key, [1])).Status);
            Assert.Equal(412, (await server.SendAsync("POST", key, [1], "If-Match: *")).Status);
            Assert.Equal("+OK", await AskAsync(client, $"SET {key} late"));
            Assert.Equal(404, (await server.SendAsync("GET", key)).Status);
        }

        Assert.Contains($"\n{Dropped} 4", await server.AdminAsync("/metrics"), StringComparison.Ordinal);
        await Eventually.TrueAsync(() => server.Log.Contains("A logout has held", StringComparison.Ordinal), "the log line");
        Assert.DoesNotContain("secret", server.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_logout_works_on_a_full_disk_and_the_log_says_if_it_has_no_mark()
    {
        await using var server = await EmbeddedServer.StartAsync(options =>
        {
            TurnOn(options);
            options.Storage.Embedded.MinFreeBytes = 1L << 50;
        });
        await using var client = await server.ConnectAsync();
        Assert.Contains("no room", await AskAsync(client, "SET s:1 v"), StringComparison.Ordinal);

        Assert.Equal(":0", await AskAsync(client, "DEL s:1"));
        Assert.Equal(204, (await server.SendAsync("DELETE", "s:1")).Status);
        Assert.DoesNotContain("its tombstone could not be stored", server.Log, StringComparison.Ordinal);
        Assert.Equal(":0", await AskAsync(client, "DEL not-final"));

        await Eventually.TrueAsync(
            () => server.Log.Contains("its tombstone could not be stored", StringComparison.Ordinal),
            "the warning"
        );
    }

    [Fact]
    public async Task Without_its_prefix_such_a_key_is_no_session()
    {
        await using var server = await EmbeddedServer.StartAsync();
        await using var client = await server.ConnectAsync();

        Assert.Equal("+OK; :1; +OK; :1", await AskAsync(client, "SET s:1 in; DEL s:1; SET s:1 late; EXISTS s:1"));
    }

    private static void TurnOn(HoldfastOptions options)
    {
        options.Redis.AllowsFlush = true;
        options.FinalLogout.Prefixes = ["unused:", "s:"];
    }

    private static async Task AssertAsync(string before, string commands, string replies, int dropped)
    {
        await using var server = await EmbeddedServer.StartAsync(TurnOn);
        await using var client = await server.ConnectAsync();
        var answers = await AskAsync(client, before);
        Assert.DoesNotContain(
            "-ERR",
            answers.Replace("-ERR no such key", "", StringComparison.Ordinal),
            StringComparison.Ordinal
        );

        Assert.Equal(replies, await AskAsync(client, commands));
        Assert.Contains($"\n{Dropped} {dropped}", await server.AdminAsync("/metrics"), StringComparison.Ordinal);
    }

    private static async Task<string> AskAsync(RedisSocket client, string commands)
    {
        List<string> replies = [];
        foreach (var command in commands.Split("; "))
        {
            replies.Add((await client.AskAsync(command.Split(' '))).Replace("\r\n", " ", StringComparison.Ordinal).TrimEnd());
        }

        return string.Join("; ", replies);
    }
}
