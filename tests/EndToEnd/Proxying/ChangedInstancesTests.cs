using Holdfast.Acceptance.Postgres;
using Xunit;

namespace Holdfast.Acceptance.Proxying;

[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class ChangedInstancesTests
{
    [Fact]
    public async Task A_client_keeps_its_connection_through_an_invalid_file_and_a_new_list_of_instances()
    {
        await using var postgres = await RealPostgres.StartPrimaryAsync();
        await using var first = await HoldfastProcess.StartOnPostgresAsync(RealPostgres.UrlOf(postgres.Address));
        await using var second = await HoldfastProcess.StartOnPostgresAsync(RealPostgres.UrlOf(postgres.Address));
        using TemporaryFolder folder = new();
        await using var proxy = await ProxyProcess.ListenAsync(["--config", Configure(first.Redis!.Authority)]);
        await using var client = await RedisSocket.ConnectAsync(proxy.Redis);
        await client.AskAsync("SET", "user", "in");

        Configure("no:port");
        await UntilLoggedAsync("is not in use");
        Assert.Equal("$2\r\nin\r\n", await client.AskAsync("GET", "user"));

        Configure(second.Redis!.Authority, "redis.storage_wait: 1m");
        await UntilLoggedAsync(": redis.storage_wait can change only with a restart");
        await UntilLoggedAsync("gets no more commands");
        first.Signal(HoldfastProcess.SigKill);

        Assert.Equal("$2\r\nin\r\n", await client.AskAsync("GET", "user"));
        Assert.Equal(second.Redis.Authority, Assert.Single((await proxy.ReadStatusAsync()).Instances).Address);

        string Configure(string to, string more = "") =>
            folder.Write("proxy.yaml", $"redis.listen_port: 0\nproxy.to: ['{to}']\n{more}\n");

        Task UntilLoggedAsync(string text) =>
            Eventually.TrueAsync(() => proxy.Output.Contains(text, StringComparison.Ordinal), text);
    }
}
