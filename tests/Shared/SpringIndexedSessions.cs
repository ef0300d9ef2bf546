using Xunit;

namespace Holdfast.Testing;

/// <summary>Replays what the indexed repository of Spring Session 4.1 sends, as read in its source. Values are shortened.</summary>
internal static class SpringIndexedSessions
{
    private const string Sessions = "spring:session:sessions";
    private const string Created = "spring:session:event:0:created:";
    private const string Index = "spring:session:index:PRINCIPAL_NAME_INDEX_NAME:kim";
    private const string Minute = "spring:session:expirations:60000";

    /// <summary>A user logs in twice. One session is logged out, and one expires. The other server hears of each, once.</summary>
    /// <param name="web">The connection of the server that has the user.</param>
    /// <param name="listener">That of the other server's listener.</param>
    /// <param name="other">The other server's connection for commands.</param>
    /// <param name="letExpire">Lets a key with a TTL of 30 minutes expire.</param>
    public static async Task ReplayAsync(RedisSocket web, RedisSocket listener, RedisSocket other, Func<string, Task> letExpire)
    {
        Assert.Equal("notify-keyspace-events ", await other.TellAsync("CONFIG GET notify-keyspace-events"));
        Assert.Equal("+OK", await other.TellAsync("CONFIG SET notify-keyspace-events Egx"));
        await listener.SubscribeAsync("SUBSCRIBE __keyevent@0__:del __keyevent@0__:expired");
        await listener.SubscribeAsync($"PSUBSCRIBE {Created}*");
        await Eventually.TrueAsync(
            async () => await web.TellAsync("CONFIG GET notify-keyspace-events") == "notify-keyspace-events gxE",
            "key events on the first server"
        );

        foreach (var id in (string[])["anonymous", "idle"])
        {
            await web.PipelineAsync($"HMSET {Sessions}:{id} creationTime 1 maxInactiveInterval 1800", $"SADD {Index} {id}");
            await web.TellAsync($"PUBLISH {Created}{id} attributes");
            await RenewAsync(web, id);
            await listener.AssertHearsAsync($"pmessage {Created}* {Created}{id} attributes");
        }

        // A login changes the id. That must not pass for the end of a session.
        await web.PipelineAsync(
            $"RENAME {Sessions}:anonymous {Sessions}:active",
            $"RENAME {Sessions}:expires:anonymous {Sessions}:expires:active",
            $"SREM {Index} anonymous",
            $"SADD {Index} active",
            $"HGETALL {Sessions}:anonymous"
        );
        await RenewAsync(web, "active");

        await web.PipelineAsync($"HGETALL {Sessions}:active", $"SREM {Index} active", $"SREM {Minute} expires:active");
        await web.PipelineAsync($"DEL {Sessions}:expires:active", $"HMSET {Sessions}:active maxInactiveInterval 0");
        await web.PipelineAsync($"DEL {Sessions}:expires:active", $"PEXPIRE {Sessions}:active 300000");
        await listener.AssertHearsAsync($"message __keyevent@0__:del {Sessions}:expires:active");
        Assert.Equal("creationTime 1 maxInactiveInterval 0", await other.TellAsync($"HGETALL {Sessions}:active"));

        // Each minute, both servers touch the keys that should have expired.
        await letExpire($"{Sessions}:expires:idle");
        await Task.WhenAll(web.TellAsync($"EXISTS {Sessions}:expires:idle"), other.TellAsync($"EXISTS {Sessions}:expires:idle"));
        await listener.AssertHearsAsync($"message __keyevent@0__:expired {Sessions}:expires:idle");
        Assert.Equal("creationTime 1 maxInactiveInterval 1800", await other.TellAsync($"HGETALL {Sessions}:idle"));
        await other.TellAsync($"SREM {Index} idle");
        await listener.AssertHearsAsync($"message __keyevent@0__:del {Index}");
        await web.TellAsync($"DEL {Minute}");
        await listener.AssertHearsAsync($"message __keyevent@0__:del {Minute}");
    }

    private static Task<string[]> RenewAsync(RedisSocket web, string id) =>
        web.PipelineAsync(
            $"APPEND {Sessions}:expires:{id} ",
            $"PEXPIRE {Sessions}:expires:{id} 1800000",
            $"PEXPIRE {Sessions}:{id} 2100000",
            $"PEXPIRE {Minute} 2100000",
            $"SADD {Minute} expires:{id}"
        );
}
