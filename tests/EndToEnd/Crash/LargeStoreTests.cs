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

        // .NET derives these two from the limit of a container.
        (string, string)[] settings =
        [
            s_redis,
            ("DOTNET_GCTotalPhysicalMemory", $"{MemoryBytes:x}"),
            ("DOTNET_GCHeapHardLimit", $"{MemoryBytes / 4 * 3:x}"),
        ];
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
    private static long AnonymousBytesOf(HoldfastProcess holdfast)
    {
        var line = File.ReadLines($"/proc/{holdfast.Id}/status")
            .Single(one => one.StartsWith("RssAnon:", StringComparison.Ordinal));
        return long.Parse(line["RssAnon:".Length..^"kB".Length], CultureInfo.InvariantCulture) << 10;
    }

    private Task<HoldfastProcess> StartEmbeddedAsync((string, string)[] settings) =>
        HoldfastProcess.StartAsync(_folder.Combine("data"), environment: settings);
}
