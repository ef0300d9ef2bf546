using Holdfast.Messaging;
using Holdfast.Storage;
using Holdfast.Tests.Access;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>Publish and subscribe within one instance. EndToEnd compares the replies with those of Redis.</summary>
public sealed class MessageTests
{
    [Fact]
    public async Task Pipelined_messages_arrive_in_their_order_and_before_the_end_of_the_subscription()
    {
        await using var server = await EmbeddedServer.StartAsync();
        await using var subscriber = await server.Server.RedisAddress!.SubscribeAsync("SUBSCRIBE even odd");
        await using var publisher = await server.ConnectAsync();
        string[] messages = [.. Enumerable.Range(0, 1000).Select(number => $"{(number % 2 == 0 ? "even" : "odd")} {number}")];

        var counts = await publisher.PipelineAsync([.. messages.Select(message => $"PUBLISH {message}")]);
        await subscriber.SendAsync("UNSUBSCRIBE even\r\nUNSUBSCRIBE\r\nGET a\r\n");

        Assert.All(counts, count => Assert.Equal(":1", count));
        await subscriber.AssertHearsAsync(messages.Select(message => $"message {message}"));
        await subscriber.AssertHearsAsync("unsubscribe even :1", "unsubscribe odd :0", "$-1");
    }

    [Theory]
    [InlineData("MULTI", "DEL session", "PUBLISH logouts kim", "EXEC")]
    [InlineData("EVAL redis.call('DEL',KEYS[1]);return(redis.call('PUBLISH','logouts','kim')) 1 session")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_message_leaves_once_and_after_the_commit_of_its_transaction(params string[] commands)
    {
        StoreRecorder store = new();
        await using var server = await EmbeddedServer.StartAsync(recorder: store);
        await using var subscriber = await server.Server.RedisAddress!.SubscribeAsync("SUBSCRIBE logouts");
        await using var client = await server.ConnectAsync();
        await using var other = await server.ConnectAsync();
        await client.AskAsync("SET", "session", "kim");
        Queue<WriteResult> results = new([WriteResult.Exists, WriteResult.Unavailable("away")]);
        store.BeforeCommit = async _ =>
        {
            await other.TellAsync("PUBLISH logouts before-a-commit");
            return results.TryDequeue(out var result) ? result : WriteResult.Ok;
        };

        Assert.EndsWith(":1", (await client.PipelineAsync(commands))[^1], StringComparison.Ordinal);

        await subscriber.AssertHearsAsync([.. Enumerable.Repeat("message logouts before-a-commit", 3), "message logouts kim"]);
        Assert.Equal("pong end", await subscriber.TellAsync("PING end"));
    }

    [Fact]
    public async Task A_transaction_that_fails_publishes_nothing()
    {
        StoreRecorder store = new();
        await using var server = await EmbeddedServer.StartAsync(recorder: store);
        await using var subscriber = await server.Server.RedisAddress!.SubscribeAsync("SUBSCRIBE news");
        await using var client = await server.ConnectAsync();
        store.BeforeCommit = _ => Task.FromResult(WriteResult.OutOfSpace("full"));

        var replies = await client.PipelineAsync("MULTI", "PUBLISH news written", "SET a 1", "EXEC");

        Assert.StartsWith("-OOM", replies[^1], StringComparison.Ordinal);
        Assert.Equal("pong end", await subscriber.TellAsync("PING end"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_subscriber_that_does_not_read_is_disconnected_and_the_others_get_everything()
    {
        await using var server = await EmbeddedServer.StartAsync();
        await using var deaf = await server.Server.RedisAddress!.SubscribeAsync("SUBSCRIBE secret-channel");
        await using var reading = await server.Server.RedisAddress!.SubscribeAsync("SUBSCRIBE small");
        await using var publisher = await server.ConnectAsync();
        var (large, sent) = (new string('x', 4 * 1024 * 1024), 0);

        while (await publisher.AskAsync("PUBLISH", "secret-channel", large) != ":0\r\n")
        {
            await publisher.TellAsync($"PUBLISH small {++sent}");
            await reading.AssertHearsAsync($"message small {sent}");
        }

        Assert.True(sent >= Subscriber.MaxQueuedBytes / large.Length, $"{sent}");
        Assert.InRange(await deaf.HearUntilClosedAsync(), 0, sent - 1);
        await Eventually.TrueAsync(
            () => server.Log.Contains("a subscriber was disconnected", StringComparison.Ordinal),
            "the log line"
        );
        Assert.Matches("""dropped_subscribers_total\{.*reason="too_slow".*\} 1""", await server.AdminAsync("/metrics"));
        Assert.DoesNotContain("secret", server.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Patterns_have_a_limit_and_a_closed_connection_frees_its_own()
    {
        await using var server = await EmbeddedServer.StartAsync();
        await using var other = await server.ConnectAsync();
        var patterns = string.Join(' ', Enumerable.Range(0, Subscriptions.MaxPatterns).Select(number => $"p{number}*"));

        await using (await server.Server.RedisAddress!.SubscribeAsync($"PSUBSCRIBE {patterns}"))
        {
            Assert.StartsWith(
                "-ERR the subscriptions of an instance",
                await other.TellAsync("PSUBSCRIBE new*"),
                StringComparison.Ordinal
            );
        }

        await Eventually.TrueAsync(async () => await other.TellAsync("PUBSUB NUMPAT") == ":0", "no patterns");
        await other.SubscribeAsync("PSUBSCRIBE new*");
    }

    [Theory]
    [InlineData("PUBLISH wiki:news x", ":0")]
    [InlineData("PUBLISH shop:news x", "-NOPERM")]
    [InlineData("PUBLISH __keyevent@0__:del wiki:1", "-NOPERM")]
    [InlineData("EVAL return(redis.call('PUBLISH','shop:news','x')) 0", "-NOPERM")]
    [InlineData("SUBSCRIBE wiki:news", "subscribe")]
    [InlineData("SUBSCRIBE wiki:news shop:news", "-NOPERM")]
    [InlineData("SSUBSCRIBE shop:news", "-NOPERM")]
    [InlineData("PSUBSCRIBE wiki:*", "psubscribe")]
    [InlineData("PSUBSCRIBE wiki*", "-NOPERM")]
    [InlineData("PSUBSCRIBE *", "-NOPERM")]
    [InlineData("SUBSCRIBE __keyevent@0__:del", "-NOPERM")]
    [InlineData("CONFIG SET notify-keyspace-events Eg", "-NOPERM")]
    [InlineData("PUBSUB NUMSUB wiki:news", "wiki:news :0")]
    [InlineData("PUBSUB NUMSUB shop:news", "-NOPERM")]
    [InlineData("PUBSUB CHANNELS", "-NOPERM")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task The_prefixes_of_a_caller_hold_for_channels(string command, string reply)
    {
        using Callers callers = new(("wiki", "read,write,delete", ["wiki:"]));
        await using var server = await EmbeddedServer.StartAsync(options => callers.ApplyTo(options));
        await using var client = await LogInAsync(server, "wiki");

        Assert.StartsWith(reply, await client.TellAsync(command), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("wiki", "KEgx", "+OK")]
    [InlineData("wiki", "EA", "+OK")]
    [InlineData("wiki", "Ex", "-NOPERM")]
    [InlineData("wiki", "Kg", "-NOPERM")]
    [InlineData("wiki", "", "-NOPERM")]
    [InlineData("admin", "", "+OK")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Only_a_caller_that_may_flush_can_turn_off_the_events_of_others(string caller, string letters, string reply)
    {
        using Callers callers = new(("wiki", "read,write,list", ["wiki:"]), ("admin", "flush", []));
        await using var server = await EmbeddedServer.StartAsync(options =>
            callers.ApplyTo(options).Redis.NotifyKeyspaceEvents = "Eg"
        );
        await using var client = await LogInAsync(server, caller);

        Assert.StartsWith(
            reply,
            await client.TellAsync($"CONFIG SET notify-keyspace-events {letters}"),
            StringComparison.Ordinal
        );
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_caller_hears_only_of_its_own_keys_and_of_none_without_the_right_to_list()
    {
        using Callers callers = new(("wiki", "read,list", ["wiki:"]), ("all", "read,write,delete", []));
        await using var server = await EmbeddedServer.StartAsync(options =>
            callers.ApplyTo(options).Redis.NotifyKeyspaceEvents = "KEg"
        );
        await using var wiki = await LogInAsync(server, "wiki");
        await using var curious = await LogInAsync(server, "all");
        await using var writer = await LogInAsync(server, "all");
        await using var lister = await LogInAsync(server, "wiki");
        await wiki.SubscribeAsync("PSUBSCRIBE __key*");
        await curious.SubscribeAsync("PSUBSCRIBE *");
        await curious.SubscribeAsync("SUBSCRIBE shop:news wiki:news");

        await writer.PipelineAsync("MSET shop:1 a wiki:1 b", "DEL shop:1 wiki:1");

        await wiki.AssertHearsAsync("pmessage __key* __keyspace@0__:wiki:1 del", "pmessage __key* __keyevent@0__:del wiki:1");
        Assert.Equal("pong end", await curious.TellAsync("PING end"));
        Assert.Equal("wiki:news", await lister.TellAsync("PUBSUB CHANNELS"));
    }

    [Fact]
    public async Task A_revoked_token_gets_no_further_message()
    {
        using Callers callers = new(("old", "read", []), ("new", "write", []));
        await using var server = await EmbeddedServer.StartAsync(options => callers.ApplyTo(options));
        await using var subscriber = await (await LogInAsync(server, "old")).SubscribeAsync("SUBSCRIBE news");
        await using var publisher = await LogInAsync(server, "new");

        callers.Write(("new", "write", []));
        server.Server.Reload();
        await publisher.TellAsync("PUBLISH news secret");

        Assert.Equal(0, await subscriber.HearUntilClosedAsync());
    }

    private static async Task<RedisSocket> LogInAsync(EmbeddedServer server, string caller)
    {
        var client = await server.ConnectAsync();
        Assert.Equal("+OK", await client.TellAsync($"AUTH {caller}-token"));
        return client;
    }
}
