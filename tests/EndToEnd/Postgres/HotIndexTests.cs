using Holdfast.Acceptance.Redis;
using Xunit;

namespace Holdfast.Acceptance.Postgres;

[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class HotIndexTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    private const int Clients = 64;
    private const int Logins = 4;
    private const int Before = 3000;

    [Theory]
    [InlineData("SET # v,ZADD index 2 #")]
    [InlineData("MULTI,HSET # f v,ZADD index 2 #,EXEC")]
    public async Task No_login_through_two_instances_is_refused_and_the_index_can_be_read_whole_meanwhile(string login)
    {
        var (url, _) = await postgres.NewSchemaAsync();
        (string, string)[] settings =
        [
            HoldfastProcess.LongPostgresTimeout,
            Waits.Longest,
            ("HOLDFAST__REDIS__PAGE_BYTES", "512"),
        ];
        await using var first = await HoldfastProcess.StartOnPostgresAsync(url, settings);
        await using var second = await HoldfastProcess.StartOnPostgresAsync(url, settings);
        await using var reader = await RedisSocket.ConnectAsync(first.Redis!);
        await Eventually.TrueAsync(
            async () =>
            {
                await reader.AskAsync("DEL", "index");
                await reader.AskAsync([
                    "ZADD",
                    "index",
                    .. Enumerable.Range(0, Before).SelectMany(number => new[] { "1", $"old{number}" }),
                ]);
                return await reader.TellAsync("ZSCAN index 0") is not ['0', ..];
            },
            "an index in pages"
        );

        var logins = Task.WhenAll(Enumerable.Range(0, Clients).Select(LogInAsync));
        while (!logins.IsCompleted)
        {
            Assert.StartsWith("*", await reader.AskAsync("ZRANGE", "index", "0", "-1"));
        }

        await logins;
        Assert.Equal(
            [$":{Before + (Clients * Logins)}", $":{Clients * Logins}"],
            await reader.PipelineAsync("ZCARD index", "ZCOUNT index 2 2")
        );

        async Task LogInAsync(int number)
        {
            await using var client = await RedisSocket.ConnectAsync((number % 2 == 0 ? first : second).Redis!);
            for (var round = 0; round < Logins; round++)
            {
                var replies = await client.PipelineAsync(login.Replace("#", $"s{number}:{round}").Split(','));
                Assert.DoesNotContain(replies, reply => reply.StartsWith('-'));
            }
        }
    }
}
