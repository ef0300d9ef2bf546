using Holdfast.Acceptance.Move;
using Holdfast.Acceptance.Postgres;
using Holdfast.Acceptance.Redis;
using Holdfast.Acceptance.Released;
using Xunit;

namespace Holdfast.Acceptance.Proxying;

/// <summary>Instances and proxies of the last release beside those of this build, as during an upgrade.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class MixedReleasesTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    private static readonly (string, string)[] s_common =
    [
        ("HOLDFAST__ADMIN__LISTEN_PORT", "0"),
        ("HOLDFAST__REDIS__LISTEN_PORT", "0"),
        Waits.Longest,
    ];

    [Fact]
    public async Task Each_proxy_serves_from_an_instance_of_the_other_release_and_nothing_is_refused()
    {
        var released = ReleasedProgram.Find();
        using TemporaryFolder folder = new();
        var (url, _) = await postgres.NewSchemaAsync();

        await using var oldInstance = StartReleased(released, url, folder);
        var (_, oldAdmin) = await oldInstance.ServingAsync();
        await using var newProxy = await ProxyProcess.StartAsync([oldInstance.Redis!], Waits.Longest);
        await using var newInstance = await HoldfastProcess.StartOnPostgresAsync(url, HoldfastProcess.LongPostgresTimeout);
        await using var oldProxy = Testing.HoldfastProcess.StartLine(
            [released, "proxy", "--to", newInstance.Redis!.Authority],
            folder.Path,
            s_common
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

        Assert.Empty((await proxyToBoth.ReadStatusAsync()).Warnings);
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

    [Fact]
    public async Task Each_release_reads_and_changes_the_pages_of_the_other_and_a_collection_can_be_packed_again()
    {
        using TemporaryFolder folder = new();
        var (url, _) = await postgres.NewSchemaAsync();
        await using var current = await HoldfastProcess.StartOnPostgresAsync(url, HoldfastProcess.LongPostgresTimeout);
        await using var client = await RedisSocket.ConnectAsync(current.Redis!);
        await using var old = StartReleased(ReleasedProgram.Find(), url, folder);
        await old.ServingAsync();
        await using var oldClient = await RedisSocket.ConnectAsync(old.Redis!);

        foreach (var (first, second) in new[] { (oldClient, client), (client, oldClient) })
        {
            await Eventually.TrueAsync(() => CreateAsync(first), "pages");

            Assert.Equal([":1000", ":1"], await second.PipelineAsync("SCARD paged", "SADD paged new"));
            Assert.Equal([":1001", ":1"], await first.PipelineAsync("SCARD paged", "SISMEMBER paged new"));
        }

        await using var back = await HoldfastProcess.StartOnPostgresAsync(
            url,
            HoldfastProcess.LongPostgresTimeout,
            ("HOLDFAST__REDIS__PAGE_BYTES", "0")
        );
        await using var backClient = await RedisSocket.ConnectAsync(back.Redis!);
        await backClient.PipelineAsync("MULTI", "COPY paged copy", "COPY copy paged REPLACE", "DEL copy", "EXEC");
        Assert.Equal([":1001"], await oldClient.PipelineAsync("SCARD paged"));
        Assert.False(await HasPagesAsync(oldClient));

        // Returns whether the new set lies in pages.
        static async Task<bool> CreateAsync(RedisSocket writer)
        {
            await writer.AskAsync("DEL", "paged");
            await writer.AskAsync(["SADD", "paged", .. Enumerable.Range(0, 1000).Select(number => $"{number:D36}")]);
            return await HasPagesAsync(writer);
        }

        static async Task<bool> HasPagesAsync(RedisSocket reader) => await reader.TellAsync("SSCAN paged 0") is not ['0', ..];
    }

    [Fact]
    public async Task Each_release_reads_and_renews_the_keys_to_which_the_other_has_given_slack()
    {
        var slack = ("HOLDFAST__SESSIONS__RENEWAL_SLACK", "30m");
        using TemporaryFolder folder = new();
        var (url, _) = await postgres.NewSchemaAsync();
        await using var old = StartReleased(ReleasedProgram.Find(), url, folder, slack);
        await old.ServingAsync();
        await using var current = await HoldfastProcess.StartOnPostgresAsync(url, HoldfastProcess.LongPostgresTimeout, slack);

        foreach (var (first, second) in new[] { (old.Redis!, current.Redis!), (current.Redis!, old.Redis!) })
        {
            await first.AskAsync("DEL k other", "SETEX k 36000 v", "EXPIRE k 36000", "COPY k other", "EXPIRE other 20000");

            Assert.Equal("*2\r\n$1\r\nv\r\n$1\r\nv\r\n", await second.AskAsync("MGET k other"));
            Assert.InRange(await second.AskNumberAsync("TTL k"), 37_000, 37_800);
            Assert.InRange(await second.AskNumberAsync("EXPIRE k 36000", "EXPIRE k 36000", "TTL k"), 37_000, 37_800);
            Assert.Equal("$1\r\nv\r\n", await first.AskAsync("GET k"));
        }
    }

    [Fact]
    public async Task The_slack_of_a_session_does_not_add_up_between_the_releases()
    {
        const string Key = "sess:Wk3vQ8mT1xWc7LpR5nYd0HsB9gJa2EuF";
        const string Session = """{"cookie":{"originalMaxAge":3600000},"user":"ada"}""";
        var slack = ("HOLDFAST__SESSIONS__RENEWAL_SLACK", "30m");
        using TemporaryFolder folder = new();
        var (url, _) = await postgres.NewSchemaAsync();
        await using var old = StartReleased(ReleasedProgram.Find(), url, folder, slack);
        await old.ServingAsync();
        await using var current = await HoldfastProcess.StartOnPostgresAsync(url, HoldfastProcess.LongPostgresTimeout, slack);
        using HttpClient http = new();
        await Eventually.TrueAsync(
            async () =>
                (await http.GetStringAsync(new Uri(current.Admin, "admin/status"))).Contains("\"0.7.0", StringComparison.Ordinal),
            "the old instance among the peers"
        );

        await current.Redis!.AskAsync($"SET {Key} {Session} EX 1800", $"EXPIRE {Key} 1800");
        foreach (var instance in Enumerable.Repeat(new[] { old.Redis!, current.Redis! }, 4).SelectMany(pair => pair))
        {
            var ttl = await instance.AskNumberAsync($"TTL {Key}");
            await instance.AskAsync($"EXPIRE {Key} {ttl}", $"EXPIRE {Key} {ttl}");
        }

        Assert.InRange(await current.Redis!.AskNumberAsync($"TTL {Key}"), 1, 1980 + 16); // each TTL is rounded up
    }

    private static Testing.HoldfastProcess StartReleased(
        string program,
        string url,
        TemporaryFolder folder,
        params (string, string)[] more
    ) =>
        Testing.HoldfastProcess.StartLine(
            [program, "serve"],
            folder.Path,
            [
                .. s_common,
                .. more,
                ("HOLDFAST__LISTEN_ADDRESS", "127.0.0.1"),
                ("HOLDFAST__LISTEN_PORT", "0"),
                ("HOLDFAST__ADMIN__SOCKET", "admin.sock"),
                ("HOLDFAST__POSTGRES__URL", url),
                HoldfastProcess.LongPostgresTimeout,
            ]
        );
}
