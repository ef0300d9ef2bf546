using Xunit;

namespace Holdfast.Testing;

/// <summary>Talks to Redis in lines of words, such as "message news hello". Lengths and the marks of strings and arrays are left out.</summary>
internal static class Listening
{
    /// <summary>Returns the next reply or message.</summary>
    public static async Task<string> HearAsync(this RedisSocket client) =>
        string.Join(
            ' ',
            (await client.ReadReplyAsync()).Split("\r\n")[..^1].Where(line => line is not ['$' or '*', >= '0' and <= '9', ..])
        );

    /// <summary>Sends a command whose arguments have no spaces, and returns what comes next.</summary>
    public static async Task<string> TellAsync(this RedisSocket client, string command)
    {
        await client.SendAsync(RedisSocket.Encode(command.Split(' ')));
        return await client.HearAsync();
    }

    public static async Task AssertHearsAsync(this RedisSocket client, params IEnumerable<string> lines)
    {
        foreach (var line in lines)
        {
            Assert.Equal(line, await client.HearAsync());
        }
    }

    /// <summary>Sends a command that subscribes, and reads a confirmation for each topic.</summary>
    public static async Task<RedisSocket> SubscribeAsync(this RedisSocket client, string command)
    {
        var words = command.Split(' ');
        await client.SendAsync(RedisSocket.Encode(words));
        foreach (var topic in words[1..])
        {
            Assert.Contains($"{words[0].ToLowerInvariant()} {topic} :", await client.HearAsync(), StringComparison.Ordinal);
        }

        return client;
    }

    /// <inheritdoc cref="SubscribeAsync(RedisSocket, string)"/>
    public static async Task<RedisSocket> SubscribeAsync(this Uri server, string command) =>
        await (await RedisSocket.ConnectAsync(server)).SubscribeAsync(command);

    /// <summary>Reads until the server closes the connection. Returns the number of messages so far.</summary>
    public static async Task<int> HearUntilClosedAsync(this RedisSocket client)
    {
        for (var count = 0; ; count++)
        {
            try
            {
                await client.ReadReplyAsync();
            }
            catch (IOException)
            {
                return count;
            }
        }
    }
}
