using Holdfast.Acceptance.Postgres;
using Holdfast.Acceptance.Redis;
using Xunit;

namespace Holdfast.Acceptance.Proxying;

/// <summary>Instances and proxies of 0.4.0 beside those of this build, as during an upgrade.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class MixedReleasesTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    private const string Variable = "HOLDFAST_TEST_RELEASED_PROGRAM";

    [Fact]
    public async Task Each_proxy_serves_from_an_instance_of_the_other_release_and_nothing_is_refused()
    {
        var released = Environment.GetEnvironmentVariable(Variable);
        Assert.SkipUnless(File.Exists(released), $"{Variable} names no holdfast of version 0.4.0");
        using TemporaryFolder folder = new();
        var (url, _) = await postgres.NewSchemaAsync();
        (string, string)[] common = [("HOLDFAST__ADMIN__LISTEN_PORT", "0"), ("HOLDFAST__REDIS__LISTEN_PORT", "0"), Waits.Longest];
        await using var oldInstance = Testing.HoldfastProcess.StartLine(
            [released, "serve"],
            folder.Path,
            [
                .. common,
                ("HOLDFAST__LISTEN_ADDRESS", "127.0.0.1"),
                ("HOLDFAST__LISTEN_PORT", "0"),
                ("HOLDFAST__ADMIN__SOCKET", "admin.sock"),
                ("HOLDFAST__POSTGRES__URL", url),
                HoldfastProcess.LongPostgresTimeout,
            ]
        );
        var (_, oldAdmin) = await oldInstance.ServingAsync();
        await using var newProxy = await ProxyProcess.StartAsync([oldInstance.Redis!], Waits.Longest);
        await using var newInstance = await HoldfastProcess.StartOnPostgresAsync(url, HoldfastProcess.LongPostgresTimeout);
        await using var oldProxy = Testing.HoldfastProcess.StartLine(
            [released, "proxy", "--to", newInstance.Redis!.Authority],
            folder.Path,
            common
        );
        await using var proxyToBoth = await ProxyProcess.StartAsync([newInstance.Redis, oldInstance.Redis!], Waits.Longest);
        Uri[] proxies = [newProxy.Redis, (await oldProxy.ServingAsync()).Main, proxyToBoth.Redis];

        foreach (var (first, second) in proxies.SelectMany(first => proxies.Select(second => (first, second))))
        {
            await using var page = await RedisSocket.ConnectAsync(first);
            await using var logout = await RedisSocket.ConnectAsync(second);
            Assert.Equal(["+OK", "+QUEUED", "*1\r\n+OK"], await page.PipelineAsync("MULTI", "SET s in", "EXEC"));
            Assert.Equal(["$2\r\nin", ":1"], await logout.PipelineAsync("GET s", "DEL s"));
            Assert.Equal([":0", "+OK", ":1"], await page.PipelineAsync("DBSIZE", "SET s again", "EXISTS s"));
        }

        Assert.Contains(
            "Upgrade all instances",
            Assert.Single((await proxyToBoth.ReadStatusAsync()).Warnings),
            StringComparison.Ordinal
        );
        Assert.DoesNotMatch(
            "(?i)\"level\":\"error\"",
            oldInstance.Output + oldInstance.Error + oldProxy.Output + oldProxy.Error + newProxy.Output
        );
        using HttpClient http = new();
        foreach (var admin in new[] { oldAdmin, newInstance.Admin })
        {
            var metrics = await http.GetStringAsync(new Uri(admin, "metrics"));
            Assert.Matches(@"holdfast_refusals_total\S* 0", metrics);
            Assert.DoesNotMatch(@"holdfast_refusals_total\S* [1-9]", metrics);
        }
    }
}
