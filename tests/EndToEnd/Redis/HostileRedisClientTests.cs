using System.Globalization;
using System.Text;
using Xunit;

namespace Holdfast.Acceptance.Redis;

/// <summary>Clients that send anything but what the protocol allows, or do not read. Nobody else notices them.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public class HostileRedisClientTests
{
    private const int Mebibyte = 1024 * 1024;

    private static readonly (string, string)[] s_environment =
        [("HOLDFAST__REDIS__LISTEN_PORT", "0"), ("HOLDFAST__LIMITS__MAX_BUFFERED_BYTES", "32MiB")];

    protected virtual bool HasProxy => false;

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Random_bytes_change_nothing()
    {
        using TemporaryFolder folder = new();
        await using RedisDoor store = await RedisDoor.StartAsync(folder, HasProxy, "100ms", s_environment);
        await using RedisSocket client = await RedisSocket.ConnectAsync(store.Redis);
        Assert.Equal("+OK\r\n", await client.AskAsync("SET", "k", "v"));
        Random random = new(TestRun.Seed);
        string[] starts = ["", "*", "*2\r\n$3\r\nGET\r\n", "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$", "*1\r\n$999999999\r\n"];
        for (int round = 0; round < 300; round++)
        {
            await using RedisSocket hostile = await RedisSocket.ConnectAsync(store.Redis);
            byte[] bytes = new byte[random.Next(1, 3000)];
            random.NextBytes(bytes);
            await TrySendAsync(hostile, starts[random.Next(starts.Length)] + Encoding.Latin1.GetString(bytes));
        }

        Assert.Equal("$1\r\nv\r\n", await client.AskAsync("GET", "k"));
        Assert.DoesNotContain("\"level\":\"ERROR\"", store.Output, StringComparison.Ordinal);
    }

    /// <summary>A browser sends requests of any page to this machine. Their body could be a command.</summary>
    [Fact]
    public async Task A_web_page_cannot_send_commands()
    {
        using TemporaryFolder folder = new();
        await using RedisDoor store = await RedisDoor.StartAsync(folder, HasProxy, "100ms", s_environment);
        await using RedisSocket page = await RedisSocket.ConnectAsync(store.Redis);
        string command = RedisSocket.Encode("SET", "k", "v");

        await page.SendAsync($"POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: {command.Length}\r\n\r\n{command}");

        Assert.Equal("-ERR Protocol error: this port is for Redis clients, not for HTTP\r\n", await page.ReadReplyAsync());
        Assert.True(await page.IsClosedAsync());
        await using RedisSocket client = await RedisSocket.ConnectAsync(store.Redis);
        Assert.Equal("$-1\r\n", await client.AskAsync("GET", "k"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Ten_thousand_commands_in_one_go_are_answered_in_order()
    {
        const int Rounds = 2_500;
        using TemporaryFolder folder = new();
        await using RedisDoor store = await RedisDoor.StartAsync(folder, HasProxy, "100ms", s_environment);
        await using RedisSocket client = await RedisSocket.ConnectAsync(store.Redis);
        Random random = new(TestRun.Seed);
        StringBuilder commands = new();
        List<string> expected = [];
        Dictionary<string, string> values = [];
        for (int round = 0; round < Rounds; round++)
        {
            string key = $"k{random.Next(20)}", other = $"k{random.Next(20)}", value = $"v{round}";
            commands.Append(RedisSocket.Encode("SET", key, value)).Append(RedisSocket.Encode("GET", other));
            values[key] = value;
            expected.AddRange(["+OK\r\n", Reply(values.GetValueOrDefault(other))]);
            if (random.Next(2) == 0)
            {
                commands.Append(RedisSocket.Encode("DEL", other)).Append(RedisSocket.Encode("GET", key));
                expected.AddRange([values.Remove(other) ? ":1\r\n" : ":0\r\n", Reply(values.GetValueOrDefault(key))]);
            }
            else
            {
                commands.Append(RedisSocket.Encode("PING")).Append(RedisSocket.Encode("EXPIRE", key, "60"));
                expected.AddRange(["+PONG\r\n", ":1\r\n"]);
            }
        }

        Task sent = client.SendAsync(commands.ToString());
        List<string> replies = [];
        while (replies.Count < expected.Count)
        {
            replies.Add(await client.ReadReplyAsync());
        }

        await sent;
        Assert.Equal(expected, replies);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_long_transaction_may_be_sent_whole_before_any_reply_is_read()
    {
        const int Commands = 50_000;
        using TemporaryFolder folder = new();
        await using RedisDoor store = await RedisDoor.StartAsync(folder, HasProxy, "100ms", s_environment[..1]);
        await using RedisSocket client = await RedisSocket.ConnectAsync(store.Redis);
        string value = new('x', 1000);
        string sets = string.Concat(Enumerable.Range(0, Commands).Select(i => RedisSocket.Encode("SET", $"k{i}", value)));

        // The echo fills the buffers of the sockets, also where those could hold each QUEUED.
        await client.SendAsync($"{RedisSocket.Encode("ECHO", new string('e', 6 * Mebibyte))}MULTI\r\n{sets}EXEC\r\n").WithinLimitAsync();

        Assert.StartsWith("$", await client.ReadReplyAsync(), StringComparison.Ordinal);
        Assert.Equal("+OK\r\n", await client.ReadReplyAsync());
        for (int i = 0; i < Commands; i++)
        {
            Assert.Equal("+QUEUED\r\n", await client.ReadReplyAsync());
        }

        Assert.Equal($"*{Commands}\r\n{string.Concat(Enumerable.Repeat("+OK\r\n", Commands))}", await client.ReadReplyAsync());
    }

    /// <summary>Half a value each, and then answers that nobody reads. Without limits, the process would hold all of them.</summary>
    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Large_values_that_are_half_sent_or_not_read_do_not_fill_the_memory()
    {
        const int Clients = 300;
        using TemporaryFolder folder = new();
        await using RedisDoor store = await RedisDoor.StartAsync(folder, HasProxy, "100ms", s_environment);
        RedisSocket[] clients = await ConnectAsync();
        await using RedisSocket honest = await RedisSocket.ConnectAsync(store.Redis);
        string half = RedisSocket.Encode("SET", "half", new string('x', Mebibyte))[..^3];
        await Task.WhenAll(clients.Select(client => TrySendAsync(client, half)));
        Assert.Equal("+OK\r\n", await honest.AskAsync("SET", "k", new string('x', 16 * 1024)));
        string?[] replies = await Task.WhenAll(clients.Select(FinishAsync));

        // Null is for a value that this test was too slow to complete.
        const string Refused = "-LOADING limits.max_buffered_bytes is used up, try again\r\n";
        Assert.All(replies, reply => Assert.Contains(reply, new[] { "+OK\r\n", Refused, null }));
        Assert.Contains(Refused, replies);
        await Eventually.TrueAsync(async () => await honest.AskAsync("SET", "half", new string('x', Mebibyte)) == "+OK\r\n", "room for a large value");

        string manyReads = string.Concat(Enumerable.Repeat(RedisSocket.Encode("GET", "half"), TestRun.Count(10, whenLong: 100)));
        RedisSocket[] readers = await ConnectAsync();
        await Task.WhenAll(readers.Select(client => TrySendAsync(client, manyReads)));
        Assert.StartsWith("$16384\r\n", await honest.AskAsync("GET", "k"), StringComparison.Ordinal);
        Assert.InRange(MostMemory(store.Id), 1, 400L * Mebibyte); // garbage counts too
        foreach (RedisSocket client in clients.Concat(readers))
        {
            await client.DisposeAsync();
        }

        await Eventually.TrueAsync(async () => (await honest.AskAsync("GET", "half"))[0] == '$', "room again");

        Task<RedisSocket[]> ConnectAsync() => Task.WhenAll(Enumerable.Range(0, Clients).Select(_ => RedisSocket.ConnectAsync(store.Redis)));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_value_over_the_limit_is_refused_and_the_connection_goes_on()
    {
        using TemporaryFolder folder = new();
        await using RedisDoor store = await RedisDoor.StartAsync(folder, HasProxy, "100ms", s_environment);
        await using RedisSocket client = await RedisSocket.ConnectAsync(store.Redis);

        const int Limit = 8 * Mebibyte;
        Assert.Equal($"-ERR the value is longer than limits.max_value_bytes ({Limit})\r\n", await client.AskAsync("SET", "k", new string('x', Limit + 1), "EX", "5"));
        Assert.Equal("+OK\r\n", await client.AskAsync("SET", "k", new string('x', Limit)));
        Assert.Equal(Limit + 12, (await client.AskAsync("GET", "k")).Length);
    }

    [Fact]
    public async Task What_has_arrived_is_answered_when_the_service_stops()
    {
        const int Commands = 500;
        using TemporaryFolder folder = new();
        await using RedisDoor store = await RedisDoor.StartAsync(folder, HasProxy, "2s", s_environment);
        await using RedisSocket idle = await RedisSocket.ConnectAsync(store.Redis);
        await using RedisSocket client = await RedisSocket.ConnectAsync(store.Redis);
        Assert.Equal("+PONG\r\n", await client.AskAsync("PING"));
        await client.SendAsync(string.Concat(Enumerable.Range(0, Commands).Select(i => RedisSocket.Encode("SET", $"k{i}", "v"))));

        HoldfastProcess.Signal(store.Id, HoldfastProcess.SigTerm);

        for (int i = 0; i < Commands; i++)
        {
            Assert.Equal("+OK\r\n", await client.ReadReplyAsync());
        }

        Assert.True(await client.IsClosedAsync());
        Assert.True(await idle.IsClosedAsync());
        Assert.Equal(0, await store.ExitAsync());
    }

    private static async Task<string?> FinishAsync(RedisSocket client)
    {
        try
        {
            await client.SendAsync("x\r\n");
            return await client.ReadReplyAsync();
        }
        catch (IOException)
        {
            return null;
        }
    }

    private static string Reply(string? value) => value is null ? "$-1\r\n" : $"${value.Length}\r\n{value}\r\n";

    private static async Task TrySendAsync(RedisSocket socket, string bytes)
    {
        try
        {
            await socket.SendAsync(bytes);
        }
        catch (IOException)
        {
            // Closed while we were still sending.
        }
    }

    /// <summary>The most that the process ever had in memory, in bytes.</summary>
    private static long MostMemory(int process)
    {
        string line = File.ReadLines($"/proc/{process}/status").Single(line => line.StartsWith("VmHWM:", StringComparison.Ordinal));
        return long.Parse(line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[^2], CultureInfo.InvariantCulture) * 1024;
    }
}

/// <summary>The proxy gives them the same answers.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class HostileProxyClientTests : HostileRedisClientTests
{
    protected override bool HasProxy => true;
}
