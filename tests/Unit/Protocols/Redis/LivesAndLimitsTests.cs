using System.Text.RegularExpressions;
using Holdfast.Configuration;
using Holdfast.Tests.Configuration;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>Redis clients have the defaults of Redis until the operator sets something. Those of HTTP stay.</summary>
public sealed class LivesAndLimitsTests
{
    private const int Mebibyte = 1024 * 1024;

    [Theory]
    [InlineData("", -1, 86400)]
    [InlineData("default_ttl: 86400", 86400, 86400)]
    [InlineData("{default_ttl: 500, redis.default_ttl: 0}", -1, 500)]
    [InlineData("{default_ttl: 500, redis.default_ttl: 70}", 70, 500)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Only_a_setting_gives_a_life_to_a_write_without_a_time(string yaml, int life, int overHttp)
    {
        await using var server = await StartAsync(yaml);
        await using var client = await server.ConnectAsync();

        await AssertLifeAsync(client, life, () => server.Log);

        await client.AskAsync("HSET", "hash", "field", "v");
        Assert.Equal(":-1\r\n", await client.AskAsync("TTL", "hash"));
        await server.SendAsync("POST", "http", [1]);
        Assert.Equal($":{overHttp}\r\n", await client.AskAsync("TTL", "http"));
    }

    [Theory]
    [InlineData("", -1)]
    [InlineData("default_ttl: 86400", 86400)]
    public async Task On_Kasks_table_a_write_without_a_time_expires_only_by_a_setting(string yaml, int life)
    {
        var options = RedisCommandTests.Options();
        Apply(yaml, options);
        await using var server = await RedisCommandTests.StartAsync(options);
        await using var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!);

        await AssertLifeAsync(client, life, () => server.Log);
    }

    [Theory]
    [InlineData("", "+OK")]
    [InlineData("default_ttl: 500d", "+OK")]
    [InlineData("limits.max_ttl: 400d", "-ERR")]
    public async Task Any_life_is_accepted_unless_the_limit_is_set(string yaml, string reply)
    {
        const string ThirtyYears = "946080000";
        await using var server = await StartAsync(yaml);
        await using var client = await server.ConnectAsync();

        Assert.StartsWith(reply, await client.AskAsync("SETEX", "k", ThirtyYears, "v"));

        Assert.Equal(reply == "+OK" ? $":{ThirtyYears}\r\n" : ":-2\r\n", await client.AskAsync("TTL", "k"));
        Assert.Equal(400, (await server.SendAsync("POST", "k", [1], "Holdfast-TTL: 99999999")).Status);
    }

    [Theory]
    [InlineData("", 8 * Mebibyte, Mebibyte)]
    [InlineData("limits.max_value_bytes: 1MiB", Mebibyte, Mebibyte)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Values_are_larger_over_Redis_unless_the_limit_is_set(string yaml, int overRedis, int overHttp)
    {
        await using var server = await StartAsync(yaml);
        await using var client = await server.ConnectAsync();

        Assert.Equal("+OK\r\n", await client.AskAsync("SET", "k", new string('v', overRedis)));
        Assert.Contains(
            $"limits.max_value_bytes ({overRedis})",
            await client.AskAsync("SET", "k", new string('v', overRedis + 1))
        );
        Assert.Equal(201, (await server.SendAsync("POST", "k", new byte[overHttp])).Status);
        Assert.Equal(413, (await server.SendAsync("POST", "k", new byte[overHttp + 1])).Status);
    }

    [Fact]
    public void Config_show_says_where_Redis_clients_have_another_default()
    {
        var shown = Show("");

        Assert.Matches("# default_ttl: 86400 .*Redis clients: no expiry", shown);
        Assert.Matches("max_value_bytes: 1MiB .*Redis clients: 8MiB", shown);
        Assert.Matches("max_ttl: 34560000 .*Redis clients: any TTL", shown);
        Assert.DoesNotContain("Redis clients", Show("default_ttl: 5\nlimits: {max_ttl: 9, max_value_bytes: 9}"));
        Assert.DoesNotContain("no expiry", Show("redis.default_ttl: 70"));

        static string Show(string yaml) =>
            string.Join('\n', Reading.Load(yaml).Show().Select(line => line.Setting + line.Comment));
    }

    [Fact]
    public void With_Cassandra_the_file_for_listing_has_no_effect()
    {
        Assert.Contains(
            "listing.key_file: has no effect",
            Assert.Single(Reading.Load("{listing.key_file: k, cassandra.hosts: [a]}").Warnings)
        );
        Assert.Empty(Reading.Load("listing.key_file: k").Warnings);
    }

    [Fact]
    public async Task The_server_does_not_start_with_a_secret_for_listing_that_is_too_short()
    {
        var failure = await Assert.ThrowsAsync<IOException>(() =>
            EmbeddedServer.StartAsync(options => File.WriteAllBytes(options.ListingKeyFile!, new byte[31]))
        );

        Assert.Contains("must have from 32 bytes", failure.Message);
    }

    /// <summary>With a clock that stands still.</summary>
    private static Task<EmbeddedServer> StartAsync(string yaml) =>
        EmbeddedServer.StartAsync(options => Apply(yaml, options), new FakeTimeProvider(TimeProvider.System.GetUtcNow()));

    private static void Apply(string yaml, HoldfastOptions options)
    {
        var read = Reading.Options(yaml);
        options.Service.DefaultTtl = read.Service.DefaultTtl;
        options.Limits.MaxTtl = read.Limits.MaxTtl;
        options.Limits.MaxValueBytes = read.Limits.MaxValueBytes;
        options.Redis.DefaultTtl = read.Redis.DefaultTtl;
        options.Redis.MaxTtl = read.Redis.MaxTtl;
        options.Redis.MaxValueBytes = read.Redis.MaxValueBytes;
    }

    /// <summary>A string and the fields of ASP.NET Core get the life, and the log says so once.</summary>
    private static async Task AssertLifeAsync(RedisSocket client, int life, Func<string> log)
    {
        await client.AskAsync("SET", "text", "v");
        await client.AskAsync("HMSET", "fields", "absexp", "-1", "sldexp", "-1", "data", "v");
        Assert.Equal($":{life}\r\n", await client.AskAsync("TTL", "text"));
        Assert.Equal($":{life}\r\n", await client.AskAsync("TTL", "fields"));
        await client.AskAsync("MADEUP");
        await Eventually.TrueAsync(() => log().Contains("no command of Redis"), "a later line");
        Assert.Equal(life < 0 ? 0 : 1, Regex.Count(log(), "wrote a string without a TTL"));
    }
}
