using Xunit;

namespace Holdfast.Tests.Redis;

[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class StoreBoundTests
{
    private const long Bound = 64 << 20;
    private const string User = "sess:Qm3vX8kLp2Rw9ZtYb4NcJ7hGd5FsA1eU";
    private const string Guest = "sess:Hs6uB1nWq8Ky3DfTz7MaE2xVc9LpR4gJ";

    [Fact]
    public async Task Bots_reach_the_bound_while_users_stay_logged_in_and_writes_resume_by_themselves()
    {
        var folder = "";
        await using var server = await EmbeddedServer.StartAsync(options =>
            (folder, options.Storage.Embedded.MaxBytes) = (options.Storage.Embedded.Path, Bound)
        );
        await using var client = await server.ConnectAsync();
        await client.PipelineAsync("SET stays in", "SET leaves in");

        // Near the bound, the bots go on slowly. So a fast machine cannot write much more before the next check.
        var (value, bots) = (new string('v', 64 << 10), 0);
        while ((long)bots * value.Length < Bound * 3 / 4)
        {
            Assert.Equal("+OK\r\n", await client.AskAsync("SET", $"bot:{bots++}", value));
        }

        await Eventually.TrueAsync(
            async () => (await client.AskAsync("SET", $"bot:{bots++}", value)).StartsWith("-OOM", StringComparison.Ordinal),
            "the bound"
        );

        Assert.InRange(
            new DirectoryInfo(folder).EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Length),
            Bound / 2,
            Bound * 3 / 2
        );
        Assert.Equal("$2\r\nin\r\n", await client.AskAsync("GET", "stays"));
        Assert.StartsWith("-OOM", await client.AskAsync("SETEX", "login", "1440", "in"));
        Assert.Equal("+OK\r\n", await client.AskAsync("SET", "stays_LOCK", "host|17", "NX", "PX", "30000"));
        Assert.Equal("+OK\r\n", await client.AskAsync("SETEX", "stays", "1440", "in, with a cart"));
        Assert.Equal(":1\r\n", await client.AskAsync("EXPIRE", "stays", "2880"));
        Assert.Contains("existing sessions are served", await server.ReadStatusAsync());
        Assert.Equal(":1\r\n", await client.AskAsync("DEL", "leaves"));
        Assert.Contains("storage.embedded.max_bytes", await server.ReadStatusAsync());
        await Eventually.TrueAsync(() => server.Log.Contains("unknown. Raise storage.embedded.max_bytes"), "advice that fits");
        Assert.Matches($@"holdfast_embedded_disk_size_bytes\S* {Bound}\n", await server.AdminAsync("/metrics"));

        await client.AskAsync(["DEL", .. Enumerable.Range(0, bots).Select(bot => $"bot:{bot}")]);
        await Eventually.TrueAsync(async () => await client.AskAsync("SET", "new", "in") == "+OK\r\n", "a new login");
    }

    [Theory]
    [InlineData("SET {0} 1 EX 600", "short-lived keys such as counters")]
    [InlineData("DEL {0}", "tombstones of deletes")]
    public async Task Counters_and_tombstones_of_strangers_leave_the_room_of_existing_sessions(string command, string kind)
    {
        // The store applies its stages to any bound. A small one keeps this test short.
        await using var server = await EmbeddedServer.StartAsync(options => options.Storage.Embedded.MaxBytes = Bound / 4);
        await using var client = await server.ConnectAsync();
        await SaveBothAsync(client, cartBytes: 0);

        // Without a limit, these keys would take the store beyond 125 % of the bound.
        foreach (var strangers in Enumerable.Range(0, 150_000).Chunk(500))
        {
            await client.PipelineAsync([
                .. strangers.Select(stranger => command.Replace("{0}", $"ip:{stranger}", StringComparison.Ordinal)),
            ]);
            if ((await client.AskAsync("SET", $"probe:{strangers[0]}", "1", "EX", "600"))[0] == '-')
            {
                break;
            }
        }

        Assert.StartsWith("-OOM", await client.AskAsync("SET", "ip:new", "1", "EX", "600"));
        Assert.Equal(["+OK", "+OK"], await SaveBothAsync(client, cartBytes: 0));
        Assert.Equal("+OK", (await SaveBothAsync(client, cartBytes: 1000))[0]);
        Assert.Equal(
            [":1", "+OK", ":0"],
            await client.PipelineAsync($"EXPIRE {User} 9000", $"SET {User}_LOCK a NX EX 30", "DEL absent")
        );
        await Eventually.TrueAsync(
            async () => (await server.ReadStatusAsync()).Contains($"% {kind}"),
            "the contents in the status"
        );
    }

    [Fact]
    public async Task Keys_that_keep_growing_stop_at_a_quarter_above_the_bound_but_the_session_of_a_user_does_not()
    {
        await using var server = await EmbeddedServer.StartAsync(options => options.Storage.Embedded.MaxBytes = Bound);
        await using var client = await server.ConnectAsync();
        await SaveBothAsync(client, cartBytes: 0);
        await client.AskAsync(["MSET", .. Enumerable.Range(0, 10_000).SelectMany(bot => new[] { $"bot:{bot}", "" })]);

        var (value, grown) = (new string('v', 64 << 10), 0);
        while ((long)grown * value.Length < Bound)
        {
            Assert.Equal("+OK\r\n", await client.AskAsync("SET", $"bot:{grown++}", value));
        }

        await Eventually.TrueAsync(
            async () => (await client.AskAsync("SET", $"bot:{grown++}", value)).StartsWith("-OOM", StringComparison.Ordinal),
            "a refusal"
        );

        Assert.InRange((long)grown * value.Length, Bound, Bound * 3 / 2);
        Assert.Equal(["+OK", "+OK"], await SaveBothAsync(client, cartBytes: 0));
        Assert.Equal(["+OK", "-OOM"], await SaveBothAsync(client, cartBytes: 1000));
        Assert.Equal([":1", ":1"], await client.PipelineAsync($"EXPIRE {User} 9000", $"EXPIRE {Guest} 9000"));
        Assert.Contains("writes that make a key larger", await server.ReadStatusAsync());
        await Eventually.TrueAsync(() => server.Log.Contains("writes that make a key larger"), "the line in the log");
    }

    /// <summary>Saves the sessions of the user and of the guest as Express does. Returns the first word of each reply.</summary>
    private static async Task<string[]> SaveBothAsync(RedisSocket client, int cartBytes)
    {
        return [await SaveAsync(User, """{"user":"7"}"""), await SaveAsync(Guest, "{}")];

        async Task<string> SaveAsync(string key, string passport)
        {
            var cart = new string('c', cartBytes);
            var session = $$"""{"cookie":{"originalMaxAge":3600000,"path":"/"},"passport":{{passport}},"cart":"{{cart}}"}""";
            return (await client.AskAsync("SET", key, session, "EX", "3600")).Split(' ', '\r')[0];
        }
    }
}
