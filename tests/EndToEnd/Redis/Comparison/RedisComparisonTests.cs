using Holdfast.Acceptance.Postgres;
using Xunit;

namespace Holdfast.Acceptance.Redis.Comparison;

/// <summary>A command that Holdfast offers answers as Redis 7 does.</summary>
public sealed class RedisComparisonTests
{
    [Fact]
    public void Every_command_has_a_shape() => Assert.Equal(CommandShapes.Compared.Order(), CommandShapes.ByName.Keys.Order());

    [Fact]
    public async Task The_embedded_store_answers_random_commands_as_Redis_does()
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

        await AssertSameAsync(holdfast.Redis!, redis.Address);

        Assert.DoesNotContain("\"level\":\"ERROR\"", holdfast.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task PostgreSQL_answers_random_commands_as_Redis_does()
    {
        using var redis = await RealRedis.StartAsync();
        using TemporaryFolder folder = new();
        await using var postgres = await RealPostgres.StartPrimaryAsync();
        await using var holdfast = await HoldfastProcess.StartOnPostgresAsync(
            RealPostgres.UrlOf(postgres.Address),
            ("HOLDFAST__LISTING__KEY_FILE", folder.Write("listing.key", new string('k', 32))),
            HoldfastProcess.LongDeadline
        );

        await AssertSameAsync(holdfast.Redis!, redis.Address, sequencesWhenLong: 300);

        Assert.DoesNotContain("\"level\":\"ERROR\"", holdfast.Output, StringComparison.Ordinal);
    }

    /// <summary>For every engine that offers all commands.</summary>
    internal static async Task AssertSameAsync(Uri holdfast, Uri redis, int sequencesWhenLong = 2_000)
    {
        Random seeds = new(TestRun.Seed);
        List<string> differences = [];
        HashSet<string> succeeded = [];
        for (var sequence = 0; sequence < TestRun.Count(60, sequencesWhenLong) && differences.Count < 5; sequence++)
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
}
