using Holdfast.Acceptance.Postgres;
using Holdfast.Acceptance.Redis.Comparison;
using Xunit;

namespace Holdfast.Acceptance.Move;

[Trait(TestRun.Trait, TestRun.Long)]
public sealed class DamagedMoveOutTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(1_100)]
    public async Task A_damaged_key_is_announced_and_leaves_no_unchecked_copy(int items)
    {
        using TemporaryFolder folder = new();
        using var redis = await RealRedis.StartAsync();
        await using var postgres = await RealPostgres.StartPrimaryAsync();
        await using var holdfast = await Moves.StartOnPostgresAsync(
            RealPostgres.UrlOf(postgres.Address),
            [.. Moves.Settings(from: null), MovesOut.Listing(folder), HoldfastProcess.LongMoveTimeout]
        );
        await holdfast.MoveOutAsync(redis);
        await holdfast.UntilMoveAsync("left", "0");
        await holdfast.Redis!.AskAsync(
            "SET ada in",
            $"RPUSH l {new string('x', 50_000)} {string.Join(' ', Enumerable.Range(0, items))}"
        );
        await redis.Address.UntilReplyAsync(":2\r\n", "EXISTS ada l");

        await postgres.AskAsync(
            "UPDATE holdfast_entries SET entry = set_byte(entry, 9000, get_byte(entry, 9000) # 1) WHERE length(entry) > 50000"
        );
        await holdfast.Redis!.AskAsync("RPOP l"); // a list in pages takes it, so its copy is outdated

        await Eventually.TrueAsync(
            async () => (await holdfast.ReadMoveAsync()).ToString().Contains("will be missing", StringComparison.Ordinal),
            "the warning"
        );
        Assert.Contains("Some keys were damaged", await holdfast.FinishAsync());
        Assert.Equal($"*1\r\n{Moves.Bulk("ada")}", await redis.Address.AskAsync("KEYS *"));
    }
}
