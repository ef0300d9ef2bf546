using Xunit;

namespace Holdfast.Acceptance.Released;

/// <summary>The way from paged collections in the embedded store back to the last release, as docs/operate/upgrading.md describes it.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class GoingBackTests
{
    private static readonly (string, string) s_redis = ("HOLDFAST__REDIS__LISTEN_PORT", "0");

    [Fact]
    public async Task The_old_program_restores_the_backups_of_paged_and_of_packed_collections()
    {
        var released = ReleasedProgram.Find();
        using TemporaryFolder folder = new();
        await using (var paging = await HoldfastProcess.StartAsync(folder.Combine("data"), environment: s_redis))
        {
            await AddAsync(paging, Enumerable.Range(0, 5000));
            await BackUpAsync(paging, folder.Combine("paged"));
        }

        await using (
            var packing = await HoldfastProcess.StartAsync(
                folder.Combine("data"),
                environment: [s_redis, ("HOLDFAST__REDIS__PAGE_BYTES", "0")]
            )
        )
        {
            await AddAsync(packing, [5000]);
            await Eventually.TrueAsync(async () => await TinyPages.CountCollectionsAsync(packing) == 0, "the sweep");
            await BackUpAsync(packing, folder.Combine("packed"));
        }

        foreach (var (backup, format, count) in new[] { ("paged", 6, ":5000"), ("packed", 4, ":5001") })
        {
            Assert.Equal($"holdfast backup, format {format}", File.ReadLines(folder.Combine($"{backup}/BACKUP")).First());
            await using var restore = StartOld($"from-{backup}", "restore", backup);
            Assert.Equal(0, await restore.ExitAsync());
            await using var old = StartOld($"from-{backup}", "serve");
            await old.ServingAsync();
            await using var client = await RedisSocket.ConnectAsync(old.Redis!);
            Assert.Equal(
                [":4", count, ":1", count, ":1", ":4321", ":4321"],
                await client.PipelineAsync(
                    "DBSIZE",
                    "HLEN h",
                    "HEXISTS h 4321",
                    "SCARD s",
                    "SISMEMBER s 4321",
                    "LPOS l 4321",
                    "ZRANK z 4321"
                )
            );
        }

        Testing.HoldfastProcess StartOld(string data, params string[] arguments) =>
            Testing.HoldfastProcess.StartLine(
                [released, .. arguments],
                folder.Path,
                s_redis,
                ("HOLDFAST__LISTEN_ADDRESS", "127.0.0.1"),
                ("HOLDFAST__LISTEN_PORT", "0"),
                ("HOLDFAST__ADMIN__LISTEN_PORT", "0"),
                ("HOLDFAST__ADMIN__SOCKET", "admin.sock"),
                ("HOLDFAST__STORAGE__EMBEDDED__PATH", folder.Combine(data))
            );
    }

    private static async Task AddAsync(HoldfastProcess server, IEnumerable<int> numbers)
    {
        var (items, pairs) = (string.Join(' ', numbers), string.Join(' ', numbers.Select(number => $"{number} {number}")));
        await using var client = await RedisSocket.ConnectAsync(server.Redis!);
        var replies = await client.PipelineAsync($"HSET h {pairs}", $"SADD s {items}", $"RPUSH l {items}", $"ZADD z {pairs}");
        Assert.All(replies, reply => Assert.Equal(':', reply[0]));
    }

    private static async Task BackUpAsync(HoldfastProcess server, string target)
    {
        var backup = await Testing.HoldfastProcess.RunAsync(
            Path.GetDirectoryName(server.Configuration)!,
            ["backup", target, "--config", server.Configuration]
        );
        Assert.True(backup.ExitCode == 0, backup.Error);
    }
}
