using Holdfast.Acceptance.Move;
using Holdfast.Acceptance.Postgres;
using Holdfast.Acceptance.Proxying;
using StackExchange.Redis;
using Xunit;

namespace Holdfast.Acceptance.Redis;

/// <summary>Real client libraries with Sentinel in their settings, and with the site's password.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class SentinelClientTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    private const string Password = "secret";
    private const string Refused = "Refused a request";

    public static TheoryData<string> Libraries { get; } = ["ioredis", "redis-py", "Symfony", "Predis", "StackExchange.Redis"];

    [Theory]
    [MemberData(nameof(Libraries))]
    public async Task A_client_passes_over_an_instance_out_of_use_and_leaves_one_that_dies(string library)
    {
        var (url, _) = await postgres.NewSchemaAsync();
        int[] ports = [Ports.Free(), Ports.Free()];
        await using var first = await StartAsync(url, ports[0]);
        await using var second = await StartAsync(url, ports[1]);
        await first.Redis!.AskAsync($"AUTH {Password}", "GET word"); // waits for the storage
        await using var connected = await RedisSocket.ConnectAsync(new($"redis://127.0.0.1:{ports[0]}"));
        Assert.Equal("+PONG\r\n", await connected.AskAsync("PING"));
        Assert.Equal(0, (await first.RunAsync("depool", "--reason", "a test")).ExitCode);
        await using SentinelClient client = new(library, Password, ports);

        await client.StoreAsync("one", previous: null);
        Assert.Equal((false, true), (await HasWrittenAsync(first), await HasWrittenAsync(second)));
        await connected.SendAsync("SENTINEL MASTERS\r\n");
        Assert.True(await connected.IsClosedAsync());

        Assert.Equal(0, (await first.RunAsync("pool")).ExitCode);
        second.Signal(HoldfastProcess.SigKill);
        await second.WaitForExitAsync();

        await client.StoreAsync("two", previous: "one");
        Assert.True(await HasWrittenAsync(first));
        Assert.DoesNotMatch($"{Refused}.*(Sentinel|sentinel_|Cluster|password)", first.Output + second.Output);
    }

    [Theory]
    [MemberData(nameof(Libraries))]
    public async Task A_client_finds_a_proxy(string library)
    {
        var port = Ports.Free();
        await using var instance = await StartAsync((await postgres.NewSchemaAsync()).Url, sentinelPort: 0);
        await using var proxy = await ProxyProcess.StartAsync([instance.Redis!], ("HOLDFAST__REDIS__SENTINEL_PORT", $"{port}"));
        await using SentinelClient client = new(library, Password, port);

        await client.StoreAsync("one", previous: null);
        await client.StoreAsync("two", previous: "one");

        Assert.DoesNotContain(Refused, proxy.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ioredis")]
    [InlineData("redis-py")]
    [InlineData("Symfony")]
    public async Task A_client_that_gets_no_Sentinel_shows_in_the_log_and_the_status_and_a_probe_does_not(string library)
    {
        using TemporaryFolder folder = new();
        await using var instance = await Moves.StartEmbeddedAsync(folder, from: null);
        await using (var probing = await ConnectionMultiplexer.ConnectAsync($"{instance.Redis!.Authority},connectTimeout=600000"))
        {
            await probing.GetDatabase().PingAsync();
        }

        Assert.DoesNotContain("it needs", (await instance.RunAsync("status")).Output, StringComparison.Ordinal);
        await using SentinelClient client = new(library, password: "", instance.Redis.Port);

        await client.SayAsync("one");

        await Eventually.TrueAsync(
            () => instance.Output.Contains("it needs a Sentinel", StringComparison.Ordinal),
            "the log line"
        );
        Assert.Contains("Set redis.sentinel_port", (await instance.RunAsync("status")).Output, StringComparison.Ordinal);
    }

    private static Task<HoldfastProcess> StartAsync(string url, int sentinelPort) =>
        Moves.StartOnPostgresAsync(
            url,
            [("HOLDFAST__REDIS__SENTINEL_PORT", $"{sentinelPort}"), ("HOLDFAST__REDIS__PASSWORD", Password)]
        );

    private static async Task<bool> HasWrittenAsync(HoldfastProcess instance) =>
        (await instance.Redis!.AskAsync($"AUTH {Password}", "INFO commandstats")) is var statistics
        && (
            statistics.Contains("cmdstat_set", StringComparison.Ordinal)
            || statistics.Contains("cmdstat_getset", StringComparison.Ordinal)
        );
}
