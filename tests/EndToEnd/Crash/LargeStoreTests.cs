using System.Globalization;
using Holdfast.Acceptance.Move;
using Holdfast.Acceptance.Postgres;
using Xunit;

namespace Holdfast.Acceptance.Crash;

/// <summary>The sizes that the README promises. Each store is read after a <c>kill -9</c>, so no answer comes from a cache.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class LargeStoreTests : IDisposable
{
    private static readonly (string, string) s_redis = ("HOLDFAST__REDIS__LISTEN_PORT", "0");

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_sessions_take_three_times_the_memory_of_the_server()
    {
        const int MemoryBytes = 192 << 20;
        const int ValueBytes = 4 << 10;
        var batches = Enumerable.Range(0, 3 * MemoryBytes / ValueBytes).Chunk(64).ToList();

        var settings = InContainerOf(MemoryBytes);
        await using (var crashing = await StartEmbeddedAsync(settings))
        {
            await using var writer = await RedisSocket.ConnectAsync(crashing.Redis!);
            foreach (var users in batches)
            {
                Assert.Equal(
                    "+OK\r\n",
                    await writer.AskAsync(["MSET", .. users.SelectMany(user => new[] { IdOf(user), ValueOf(user) })])
                );
                Assert.InRange(AnonymousBytesOf(crashing), 1, MemoryBytes);
            }

            await crashing.KillAsync();
        }

        await using var restarted = await StartEmbeddedAsync(settings);
        await using var reader = await RedisSocket.ConnectAsync(restarted.Redis!);
        foreach (var users in batches)
        {
            Assert.Equal(RedisSocket.Encode([.. users.Select(ValueOf)]), await reader.AskAsync(["MGET", .. users.Select(IdOf)]));
            Assert.InRange(AnonymousBytesOf(restarted), 1, MemoryBytes);
        }

        static string ValueOf(int user) => new Random(user).GetHexString(ValueBytes);
    }

    [Fact]
    public async Task The_largest_values_leave_room_in_a_container_of_512_MiB()
    {
        const int MemoryBytes = 512 << 20;
        const int Clients = 4;
        const int KeysPerClient = 30;
        var value = new string('v', 8_000_000);
        await using var holdfast = await StartEmbeddedAsync(InContainerOf(MemoryBytes));

        await Task.WhenAll(Enumerable.Range(0, Clients).Select(client => Task.Run(() => WriteAndReadAsync(client))));

        Assert.InRange(ReadBytesOf(holdfast, "VmHWM:"), 1, MemoryBytes);

        async Task WriteAndReadAsync(int client)
        {
            await using var redis = await RedisSocket.ConnectAsync(holdfast.Redis!);
            for (var key = 0; key < KeysPerClient; key++)
            {
                Assert.Equal("+OK\r\n", await AskUntilThereIsRoomAsync(redis, "SET", $"{client}:{key}", value));
                Assert.StartsWith(
                    "$8000000",
                    await AskUntilThereIsRoomAsync(redis, "GET", $"{client}:{key / 2}"),
                    StringComparison.Ordinal
                );
            }
        }
    }

    [Fact]
    public async Task A_pipeline_reads_more_than_the_memory_of_the_server()
    {
        const int Keys = 120;
        var value = new string('v', 2_000_000);
        await using var holdfast = await StartEmbeddedAsync(InContainerOf(256 << 20));
        await using var redis = await RedisSocket.ConnectAsync(holdfast.Redis!);
        for (var key = 0; key < Keys; key++)
        {
            Assert.Equal("+OK\r\n", await redis.AskAsync("SET", $"{key}", value));
        }

        await redis.SendAsync(string.Concat(Enumerable.Range(0, Keys).Select(key => RedisSocket.Encode("GET", $"{key}"))));

        for (var key = 0; key < Keys; key++)
        {
            Assert.StartsWith("$2000000", await redis.ReadReplyAsync(), StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task One_key_indexes_a_million_sessions(bool onPostgres)
    {
        await using var postgres = onPostgres ? await RealPostgres.StartPrimaryAsync() : null;
        var batches = Enumerable.Range(0, 1_000_000).Chunk(2_000).ToList();
        await using (var crashing = await StartAsync())
        {
            await using var writer = await RedisSocket.ConnectAsync(crashing.Redis!);
            foreach (var users in batches)
            {
                string[] add = ["ZADD", "sessions", .. users.SelectMany(user => new[] { $"{user}", IdOf(user) })];
                Assert.Equal($":{users.Length}\r\n", await writer.AskAsync(add));
            }

            await crashing.KillAsync();
        }

        await using var restarted = await StartAsync();
        await using var reader = await RedisSocket.ConnectAsync(restarted.Redis!);
        foreach (var users in batches)
        {
            var ids = await reader.AskAsync("ZRANGE", "sessions", $"{users[0]}", $"{users[^1]}");
            Assert.Equal(RedisSocket.Encode([.. users.Select(IdOf)]), ids);
        }

        Assert.Equal(":1\r\n", await reader.AskAsync("ZREM", "sessions", IdOf(500_000)));
        Assert.Equal(":999998\r\n", await reader.AskAsync("ZRANK", "sessions", IdOf(999_999)));
        Assert.Equal(":999999\r\n", await reader.AskAsync("ZCARD", "sessions"));

        Task<HoldfastProcess> StartAsync() =>
            postgres is null
                ? StartEmbeddedAsync([s_redis])
                : HoldfastProcess.StartOnPostgresAsync(RealPostgres.UrlOf(postgres.Address), HoldfastProcess.LongPostgresTimeout);
    }

    private static string IdOf(int user) => $"sess:{user:x32}";

    /// <summary>Leaves out the memory that holds files, because the kernel can free it at any time.</summary>
    /// <summary>.NET derives its two settings from the limit of a container.</summary>
    private static (string, string)[] InContainerOf(int bytes) =>
        [s_redis, ("DOTNET_GCTotalPhysicalMemory", $"{bytes:x}"), ("DOTNET_GCHeapHardLimit", $"{bytes / 4 * 3:x}")];

    private static async Task<string> AskUntilThereIsRoomAsync(RedisSocket redis, params string[] command)
    {
        var reply = await redis.AskAsync(command);
        for (var attempt = 0; attempt < 100 && reply.StartsWith("-LOADING", StringComparison.Ordinal); attempt++)
        {
            reply = await redis.AskAsync(command);
        }

        return reply;
    }

    private static long AnonymousBytesOf(HoldfastProcess holdfast) => ReadBytesOf(holdfast, "RssAnon:");

    private static long ReadBytesOf(HoldfastProcess holdfast, string field)
    {
        var line = File.ReadLines($"/proc/{holdfast.Id}/status").Single(one => one.StartsWith(field, StringComparison.Ordinal));
        return long.Parse(line[field.Length..^"kB".Length], CultureInfo.InvariantCulture) << 10;
    }

    private Task<HoldfastProcess> StartEmbeddedAsync((string, string)[] settings) =>
        HoldfastProcess.StartAsync(_folder.Combine("data"), environment: settings);
}
