using Xunit;

namespace Holdfast.Acceptance.Postgres;

[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class RecentCopyTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    [Fact]
    public async Task A_page_that_has_read_its_session_does_not_undo_a_logout_through_another_instance()
    {
        var (url, _) = await postgres.NewSchemaAsync();
        await using var first = await HoldfastProcess.StartOnPostgresAsync(url, HoldfastProcess.LongPostgresTimeout);
        await using var second = await HoldfastProcess.StartOnPostgresAsync(url, HoldfastProcess.LongPostgresTimeout);
        await using var page = await RedisSocket.ConnectAsync(first.Redis!);
        await using var logout = await RedisSocket.ConnectAsync(second.Redis!);

        foreach (var (key, save) in new[] { ("a", "EXPIRE a 36000"), ("b", "HSET b seen 1") })
        {
            await page.PipelineAsync($"HSET {key} user 7", $"HGETALL {key}");
            await logout.TellAsync($"DEL {key}");

            Assert.DoesNotMatch("^-", await page.AskAsync(save.Split(' ')));
            Assert.Equal([":0"], await page.PipelineAsync($"HEXISTS {key} user"));
        }
    }
}
