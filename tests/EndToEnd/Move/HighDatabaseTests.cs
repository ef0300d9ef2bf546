using Holdfast.Acceptance.Redis.Comparison;
using Xunit;
using static Holdfast.Acceptance.Move.Moves;

namespace Holdfast.Acceptance.Move;

[Trait(TestRun.Trait, TestRun.Long)]
public sealed class HighDatabaseTests
{
    [Fact]
    public async Task A_database_above_15_is_checked_moves_in_and_moves_out_again()
    {
        using TemporaryFolder folder = new();
        using var old = await RealRedis.StartAsync("--databases", "200");
        using var next = await RealRedis.StartAsync("--databases", "200");
        await old.Address.AskAsync("SELECT 199", "SET flushed v");
        Assert.Contains("databases: 200", (await CheckAsync($"redis://{old.Address.Authority}")).Output);
        var more = ("HOLDFAST__REDIS__DATABASES", "256");
        await using (var arriving = await StartEmbeddedAsync(folder, old.Address, MovesOut.Listing(folder), more))
        {
            Assert.Equal("+OK\r\n", await arriving.Redis!.AskAsync("FLUSHALL"));
            Assert.Equal(1, await old.Address.AskNumberAsync("SELECT 199", "SET ada in", "DBSIZE"));
            await UntilCountedAsync(arriving, "db199:keys=1");
            await arriving.FinishAsync();
        }

        await using var leaving = await StartEmbeddedAsync(
            folder,
            from: null,
            MovesOut.Listing(folder),
            more,
            HoldfastProcess.LongMoveTimeout
        );
        await leaving.MoveOutAsync(next);

        await next.Address.UntilReplyAsync(Bulk("in"), "SELECT 199", "GET ada");
        await leaving.FinishAsync();
        await next.Address.AskAsync("SELECT 150", "SET bob in");
        await UntilCountedAsync(leaving, "db150:keys=1");
    }

    private static Task UntilCountedAsync(HoldfastProcess holdfast, string count) =>
        Eventually.TrueAsync(
            async () => (await holdfast.Redis!.AskAsync("INFO keyspace")).Contains(count, StringComparison.Ordinal),
            count
        );
}
