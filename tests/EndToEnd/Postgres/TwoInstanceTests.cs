using Xunit;

namespace Holdfast.Acceptance.Postgres;

/// <summary>Commands on several keys and on hot keys, while another instance works on the same ones.</summary>
public sealed class TwoInstanceTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Another_instance_neither_hides_a_key_nor_stops_a_logout_nor_a_login()
    {
        var (url, _) = await postgres.NewSchemaAsync();
        await using var one = await HoldfastProcess.StartOnPostgresAsync(url, HoldfastProcess.LongPostgresTimeout);
        await using var other = await HoldfastProcess.StartOnPostgresAsync(url, HoldfastProcess.LongPostgresTimeout);
        await using var client = await RedisSocket.ConnectAsync(one.Redis!);
        string[] sessions = [.. Enumerable.Range(0, 50).Select(number => $"s{number}")];
        var keys = string.Join(' ', sessions);

        await client.AskAsync("SET", "a", "v");
        await WhileAsync(
            other,
            round => round % 2 == 0 ? "RENAME a b" : "RENAME b a",
            async () => Assert.Equal([":1"], await client.PipelineAsync($"EXISTS a {keys} b"))
        );

        await WhileAsync(
            other,
            round => $"EXPIRE s7 {36_000 + round}",
            async () =>
            {
                var replies = await client.PipelineAsync(
                    $"MSET {string.Join(" v ", sessions)} v",
                    "PING",
                    $"MGET {keys}",
                    $"DEL {keys}"
                );
                Assert.Equal(($"*50{string.Concat(sessions.Select(_ => "\r\n$1\r\nv"))}", ":50"), (replies[2], replies[3]));
            }
        );

        await client.PipelineAsync(
            $"SADD hot {string.Join(' ', Enumerable.Range(0, 100_000).Select(number => $"member-of-a-hot-set-{number}"))}"
        );
        var logins = Enumerable
            .Range(0, 40)
            .Select(async number =>
            {
                await using var login = await RedisSocket.ConnectAsync((number % 2 == 0 ? one : other).Redis!);
                return await login.AskAsync("SADD", "hot", $"{number}");
            });
        Assert.All(await Task.WhenAll(logins), reply => Assert.Equal(":1\r\n", reply));
        Assert.Equal(":100040\r\n", await client.AskAsync("SCARD", "hot"));
    }

    /// <summary>Repeats a check while an instance gets one command after the other.</summary>
    private static async Task WhileAsync(HoldfastProcess instance, Func<int, string> commandOf, Func<Task> check)
    {
        await using var client = await RedisSocket.ConnectAsync(instance.Redis!);
        var checking = CheckAsync();
        for (var round = 0; !checking.IsCompleted; round++)
        {
            Assert.DoesNotMatch("^-", (await client.PipelineAsync(commandOf(round)))[0]);
        }

        await checking;

        async Task CheckAsync()
        {
            for (var round = 0; round < TestRun.Count(20, whenLong: 200); round++)
            {
                await check();
            }
        }
    }
}
