using Holdfast.Acceptance.Cassandra;
using Holdfast.Acceptance.Postgres;
using Holdfast.Acceptance.Proxying;
using Holdfast.Protocols.Redis.Commands;
using Holdfast.Protocols.Resp.Commands;
using Xunit;

namespace Holdfast.Acceptance.Redis.Comparison;

/// <summary>A command that Holdfast offers answers as Redis 7 does.</summary>
public sealed class RedisComparisonTests
{
    [Fact]
    public void Every_command_has_a_shape() => Assert.Equal(CommandShapes.Compared.Order(), CommandShapes.ByName.Keys.Order());

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public Task The_embedded_store_answers_random_commands_as_Redis_does() => CompareEmbeddedStoreAsync(hasProxy: false);

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public Task The_proxy_answers_random_commands_as_Redis_does() => CompareEmbeddedStoreAsync(hasProxy: true);

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task PostgreSQL_answers_random_commands_as_Redis_does()
    {
        using var redis = await RealRedis.StartAsync();
        using TemporaryFolder folder = new();
        await using var postgres = await RealPostgres.StartPrimaryAsync();
        await using var holdfast = await HoldfastProcess.StartOnPostgresAsync(
            RealPostgres.UrlOf(postgres.Address),
            ("HOLDFAST__LISTING__KEY_FILE", folder.Write("listing.key", new string('k', 32))),
            HoldfastProcess.LongDeadline,
            HoldfastProcess.LongPostgresTimeout
        );

        await AssertSameAsync(holdfast.Redis!, redis.Address, sequencesWhenSoak: 300);

        Assert.DoesNotContain("\"level\":\"ERROR\"", holdfast.Output, StringComparison.Ordinal);
    }

    /// <summary>With 1 byte, each item has a leaf of its own. With 64, leaves merge, and collections change between both forms.</summary>
    [Theory]
    [Trait(TestRun.Trait, TestRun.Long)]
    [InlineData(false, 1)]
    [InlineData(false, 64)]
    [InlineData(true, 64)]
    public async Task Collections_in_tiny_pages_answer_random_commands_as_Redis_does(bool isOnPostgres, int pageBytes)
    {
        using var redis = await RealRedis.StartAsync();
        using TemporaryFolder folder = new();
        (string, string)[] settings =
        [
            ("HOLDFAST__REDIS__LISTEN_PORT", "0"),
            ("HOLDFAST__LISTING__KEY_FILE", folder.Write("listing.key", new string('k', 32))),
            HoldfastProcess.LongDeadline,
            TinyPages.Of(pageBytes),
        ];
        await using var postgres = isOnPostgres ? await RealPostgres.StartPrimaryAsync() : null;
        await using var holdfast = postgres is null
            ? await HoldfastProcess.StartAsync(folder.Combine("data"), durability: "relaxed", environment: settings)
            : await HoldfastProcess.StartOnPostgresAsync(
                RealPostgres.UrlOf(postgres.Address),
                [.. settings, HoldfastProcess.LongPostgresTimeout]
            );
        await TinyPages.WaitUntilUsedAsync(holdfast.Redis!);

        Random seeds = new(TestRun.Seed + pageBytes);
        for (var left = (TestRun.IsSoak ? 600 : 30) / (isOnPostgres ? 3 : 1); left > 0; left--)
        {
            var difference = await new RedisComparison(holdfast.Redis!, redis.Address, seeds.Next())
            {
                HasPages = true,
            }.FindDifferenceAsync();
            Assert.True(difference is null, $"{TestRun.Replay}.\n{difference}");
        }

        Assert.DoesNotContain("\"level\":\"ERROR\"", holdfast.Output, StringComparison.Ordinal);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Atomic_keys_on_Cassandra_answer_random_commands_as_Redis_does()
    {
        using var redis = await RealRedis.StartAsync();
        await using LabWithAtomicKeys lab = new();
        await using var holdfast = await lab.StartAsync("*", ("HOLDFAST__REDIS__DEFAULT_TTL", "0"));
        HashSet<string> commands =
        [
            .. CommandTable.All.Where(row => row.Keys == Keys.First || row.Has(Traits.KeyByKey)).Select(row => row.Name),
            .. "MGET EXISTS TOUCH SINTER SUNION SDIFF SINTERCARD SINTERSTORE SUNIONSTORE SDIFFSTORE".Split(' '),
            .. "ZINTER ZUNION ZDIFF ZINTERCARD ZINTERSTORE ZUNIONSTORE ZDIFFSTORE ZRANGESTORE".Split(' '),
        ];

        Random seeds = new(TestRun.Seed);
        for (var sequence = 0; sequence < TestRun.Count(4, whenLong: 10, whenSoak: 40); sequence++)
        {
            var difference = await new RedisComparison(
                holdfast.Redis!,
                redis.Address,
                seeds.Next(),
                commands
            ).FindDifferenceAsync();
            Assert.True(difference is null, $"{TestRun.Replay}.\n{difference}");
        }
    }

    /// <summary>For every engine that offers all commands.</summary>
    internal static async Task AssertSameAsync(Uri holdfast, Uri redis, int sequencesWhenSoak = 2_000)
    {
        Random seeds = new(TestRun.Seed);
        List<string> differences = [];
        HashSet<string> succeeded = [];
        var sequences = TestRun.Count(60, whenLong: 90, sequencesWhenSoak);
        for (var sequence = 0; sequence < sequences && differences.Count < 5; sequence++)
        {
            RedisComparison comparison = new(holdfast, redis, seeds.Next());
            if (await comparison.FindDifferenceAsync() is { } difference)
            {
                differences.Add($"Sequence {sequence}, with the replies of Redis:\n{difference}");
            }

            succeeded.UnionWith(comparison.Succeeded);
        }

        Assert.True(differences.Count == 0, $"{TestRun.Replay}.\n{string.Join("\n\n", differences)}");

        // A shape that gets nothing but errors would prove little. Neither server has a password or a cluster.
        Assert.Equal(["AUTH", "CLUSTER", "READONLY", "READWRITE"], CommandShapes.ByName.Keys.Except(succeeded).Order());
    }

    private static async Task CompareEmbeddedStoreAsync(bool hasProxy)
    {
        using var redis = await RealRedis.StartAsync();
        using TemporaryFolder folder = new();
        await using var holdfast = await HoldfastProcess.StartAsync(
            folder.Combine("data"),
            durability: "relaxed",
            environment:
            [
                ("HOLDFAST__REDIS__LISTEN_PORT", "0"),
                ("HOLDFAST__LISTING__KEY_FILE", folder.Write("listing.key", new string('k', 32))),
                HoldfastProcess.LongDeadline,
            ]
        );

        await using var proxy = hasProxy ? await ProxyProcess.StartAsync([holdfast.Redis!]) : null;

        await AssertSameAsync(proxy?.Redis ?? holdfast.Redis!, redis.Address);

        Assert.DoesNotContain("\"level\":\"ERROR\"", holdfast.Output + proxy?.Output, StringComparison.Ordinal);
    }
}
