using Holdfast.Acceptance.Move;
using Holdfast.Acceptance.Postgres;
using Xunit;

namespace Holdfast.Acceptance.Logout;

/// <summary>Without any setting, what one process knows of sessions is known to the next, because it is in the storage.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class DefaultsOnEnginesTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    private const string Key = "shop:k3Jd8sL2mQ9xP4vB7nR1tY6wZ0cF5hGa";
    private const string NewKey = "shop:Zq3Jd8sL2mQ9xP4vB7nR1tY6wZ0cF5hG";
    private const string LoggedOutKey = "shop:Lq3Jd8sL2mQ9xP4vB7nR1tY6wZ0cF5hG";
    private const string Session = """{"cookie":{"originalMaxAge":null}}""";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Logouts_and_the_end_of_all_sessions_are_final_and_a_flush_is_refused_through_kills(bool isPostgres)
    {
        using TemporaryFolder folder = new();
        var url = isPostgres ? (await postgres.NewSchemaAsync()).Url : null;

        await RunAndKillAsync(
            async (_, client) =>
            {
                await client.AskAsync("SET", Key, Session, "EX", "600");
                await client.AskAsync("SET", LoggedOutKey, Session);
                await client.AskAsync("DEL", LoggedOutKey);
            }
        );
        await RunAndKillAsync(
            async (holdfast, client) =>
            {
                // The embedded store searches for the tombstones of the earlier process meanwhile.
                for (var save = 0; save < 100; save++)
                {
                    await client.AskAsync("SET", LoggedOutKey, Session);
                }

                Assert.Equal(":0\r\n", await client.AskAsync("EXISTS", LoggedOutKey));
                Assert.StartsWith(
                    "-NOPERM database 0 has live sessions",
                    await client.AskAsync("FLUSHDB"),
                    StringComparison.Ordinal
                );
                var (code, output) = await holdfast.RunAsync("sessions", "end-all", "--yes");
                Assert.True(code == 0, output);
            }
        );
        await RunAndKillAsync(
            async (_, client) =>
            {
                Assert.Equal("+OK\r\n", await client.AskAsync("SET", Key, Session, "EX", "600"));
                Assert.Equal("+OK\r\n", await client.AskAsync("FLUSHDB"));
                await client.AskAsync("MSET", Key, Session, NewKey, Session);
                Assert.Equal(
                    (":0\r\n", ":1\r\n"),
                    (await client.AskAsync("EXISTS", Key), await client.AskAsync("EXISTS", NewKey))
                );
            }
        );

        async Task RunAndKillAsync(Func<HoldfastProcess, RedisSocket, Task> use)
        {
            await using var holdfast = url is null
                ? await HoldfastProcess.StartAsync(folder.Path, environment: [("HOLDFAST__REDIS__LISTEN_PORT", "0")])
                : await HoldfastProcess.StartOnPostgresAsync(url, HoldfastProcess.LongPostgresTimeout);
            await using var client = await RedisSocket.ConnectAsync(holdfast.Redis!);
            await use(holdfast, client);
            holdfast.Signal(HoldfastProcess.SigKill);
            await holdfast.WaitForExitAsync();
        }
    }
}
