using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Holdfast.Acceptance.Cluster;
using Holdfast.Acceptance.Postgres;
using Xunit;

namespace Holdfast.Acceptance.Operations;

/// <summary><c>holdfast sessions why</c>, the causes of misses and the event of a flush, with the real program on each engine.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class WhyCommandTests : IDisposable
{
    /// <summary>All keys and values contain it.</summary>
    private const string Secret = "s3cr3t";

    private static readonly (string, string) s_redis = ("HOLDFAST__REDIS__LISTEN_PORT", "0");

    private readonly TemporaryFolder _folder = new();
    private readonly HttpClient _http = new();

    public void Dispose()
    {
        _http.Dispose();
        _folder.Dispose();
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task The_embedded_store_knows_each_end_after_a_crash()
    {
        await using (var crashing = await StartEmbeddedAsync())
        {
            await EndSessionsAsync(crashing);
            crashing.Signal(HoldfastProcess.SigKill);
            await crashing.WaitForExitAsync();
        }

        await using var restarted = await StartEmbeddedAsync();
        await AssertEndsAsync(restarted);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task On_PostgreSQL_another_instance_knows_each_end()
    {
        await using var postgres = await RealPostgres.StartPrimaryAsync();
        await using var one = await StartOnAsync(postgres);
        await using var other = await StartOnAsync(postgres);

        await EndSessionsAsync(one);

        await AssertEndsAsync(other);
    }

    [Theory]
    [Trait(TestRun.Trait, TestRun.Long)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_expiry_is_known_after_its_key_event_has_removed_the_entry(bool onPostgres)
    {
        (string, string)[] events =
        [
            ("HOLDFAST__LISTING__KEY_FILE", _folder.Write("listing.key", new string('k', 32))),
            ("HOLDFAST__REDIS__NOTIFY_KEYSPACE_EVENTS", "Ex"),
        ];
        await using var postgres = onPostgres ? await RealPostgres.StartPrimaryAsync() : null;
        await using var holdfast = await (postgres is null ? StartEmbeddedAsync(events) : StartOnAsync(postgres, events));
        await using var subscriber = await RedisSocket.ConnectAsync(holdfast.Redis!);
        await subscriber.AskAsync("SUBSCRIBE", "__keyevent@0__:expired");
        await SendAsync(holdfast, "SET @a v EX 1");

        await subscriber.ReadReplyAsync();

        var story = await WhyAsync(holdfast, "a");
        Assert.Equal(("expired", 1), ((string?)story["state"], (int?)story["ttlSeconds"]));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task Cassandra_knows_deletes_and_says_that_it_forgets_expiries()
    {
        await using var cluster = await ClusterOnSockets.StartAsync(seed: 38);
        await using var one = await HoldfastProcess.StartOnClusterAsync(cluster, protection: true, s_redis);
        await using var other = await HoldfastProcess.StartOnClusterAsync(cluster, protection: true);
        await SendAsync(one, "SET @live v EX 7200", "SET @deleted v EX 7200", "DEL @deleted");

        await Eventually.TrueAsync(async () => (string?)(await WhyAsync(other, "deleted"))["by"] == "127.0.0.1", "the record");
        Assert.Equal("live", (string?)(await WhyAsync(other, "live"))["state"]);
        Assert.Contains("it may have expired", $"{(await WhyAsync(other, "never"))["notes"]}", StringComparison.Ordinal);

        await RunAsync(one, "", "end-all", "--yes");
        await Eventually.TrueAsync(async () => (string?)(await WhyAsync(other, "live"))["state"] == "flushed", "the truncation");
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task Users_whom_a_restore_has_lost_raise_the_alarm()
    {
        var (backup, data) = (_folder.Combine("backup"), _folder.Combine("restored"));
        await using (var before = await StartEmbeddedAsync())
        {
            await SendAsync(before, [.. Enumerable.Range(0, 50).Select(user => $"SET {KeyOf(user)} v EX 7200")]);
            await Testing.HoldfastProcess.RunAsync(
                _folder.Path,
                ["backup", backup, "--config", before.Configuration],
                ("HOLDFAST__ADMIN__SOCKET", Path.Combine(Path.GetDirectoryName(before.Configuration)!, "admin.sock"))
            );
        }

        Assert.Equal(0, (await Testing.HoldfastProcess.RunAsync(_folder.Path, ["restore", backup, "--data", data])).ExitCode);
        await using var holdfast = await HoldfastProcess.StartAsync(data, environment: s_redis);
        await SendAsync(holdfast, [.. Enumerable.Range(0, 100).Select(user => $"GET {KeyOf(user)}")]);

        await Eventually.TrueAsync(
            () => holdfast.Output.Contains("lost writes in a restore", StringComparison.Ordinal),
            "the alarm"
        );

        // Only keys that are named, or that have a framework's default form, can page. These are those of Express.
        static string KeyOf(int user) => $"sess:{Base64Url.EncodeToString(SHA256.HashData([(byte)user]).AsSpan(0, 24))}";
    }

    [Fact]
    public async Task It_names_the_caller_and_no_mistake_shows_the_key()
    {
        await using var holdfast = await StartEmbeddedAsync(("HOLDFAST__REDIS__PASSWORD", "a-long-enough-password"));
        await SendAsync(holdfast, "AUTH a-long-enough-password", "SET @a v", "DEL @a");

        Assert.Matches(
            @"^DELETED .* by the caller \w+ at 127\.0\.0\.1\.\n",
            (await RunAsync(holdfast, "", "why", $"{Secret}a")).Output
        );
        Assert.Equal(1, (await RunAsync(holdfast, "", "why", Secret, Secret)).ExitCode);
        Assert.Equal(1, (await RunAsync(holdfast, "", "why")).ExitCode);
        using StringContent question = new($$"""{"key": "{{Secret}}a"}""");
        Assert.Equal(403, (int)(await _http.PostAsync(new Uri(holdfast.Admin, "admin/sessions/why"), question)).StatusCode);
    }

    private static Task<HoldfastProcess> StartOnAsync(RealPostgres postgres, params (string, string)[] environment) =>
        HoldfastProcess.StartOnPostgresAsync(
            RealPostgres.UrlOf(postgres.Address),
            [HoldfastProcess.LongPostgresTimeout, .. environment]
        );

    /// <summary>An @ stands for the start of a key. Returns the last reply.</summary>
    private static async Task<string> SendAsync(HoldfastProcess holdfast, params string[] commands)
    {
        await using var redis = await RedisSocket.ConnectAsync(holdfast.Redis!);
        var reply = "";
        foreach (var command in commands)
        {
            reply = await redis.AskAsync(command.Replace("@", $"sess:{Secret}", StringComparison.Ordinal).Split(' '));
            Assert.NotEqual('-', reply[0]);
        }

        return reply;
    }

    private static async Task<(int ExitCode, string Output)> RunAsync(
        HoldfastProcess holdfast,
        string input,
        params string[] words
    )
    {
        await using var command = Testing.HoldfastProcess.StartThrough(
            ["sh", "-c", """echo "$0" | "$@" """, input],
            Path.GetDirectoryName(holdfast.Configuration)!,
            ["sessions", .. words, "--config", holdfast.Configuration]
        );
        var exitCode = await command.ExitAsync();
        Assert.DoesNotContain(Secret, command.Output + command.Error + holdfast.Output, StringComparison.Ordinal);
        return (exitCode, command.Output);
    }

    private static async Task<JsonNode> WhyAsync(HoldfastProcess holdfast, string name, params string[] options) =>
        JsonNode.Parse((await RunAsync(holdfast, $"sess:{Secret}{name}", ["why", "--json", .. options])).Output)!;

    private Task<HoldfastProcess> StartEmbeddedAsync(params (string, string)[] environment) =>
        HoldfastProcess.StartAsync(_folder.Combine("data"), environment: [s_redis, .. environment]);

    private async Task EndSessionsAsync(HoldfastProcess holdfast)
    {
        await SendAsync(
            holdfast,
            "SET @live @ EX 7200",
            "SET @deleted @",
            "SET @http @",
            "SET @expired @ EX 1",
            "SET @late @ EX 1"
        );
        await SendAsync(holdfast, "HSET @renewed f @", "EXPIRE @renewed 1", "SET @clock @ PX 1200");
        await SendAsync(holdfast, "SELECT 3", "MSET @flushed @ @second @", "FLUSHDB", "FLUSHDB", "SELECT 2", "SET @elsewhere @");
        await Eventually.TrueAsync(async () => await SendAsync(holdfast, "EXISTS @clock") == ":0\r\n", "the expiry");
        await Eventually.TrueAsync(
            () =>
                holdfast.Output.Contains("FLUSHDB from 127.0.0.1 flushed database 3, and ended 2 keys", StringComparison.Ordinal),
            "the log line"
        );
        await _http.DeleteAsync(new Uri(holdfast.Sessions, $"./sess:{Secret}http"));
        await SendAsync(holdfast, "DEL @late", "DEL @never", "DEL @deleted");
    }

    private async Task AssertEndsAsync(HoldfastProcess holdfast)
    {
        (string Name, string State, int? Ttl, string? By)[] ends =
        [
            ("live", "live", 7_200, null),
            ("expired", "expired", 1, null),
            ("renewed", "expired", 1, null),
            ("late", "expired", 1, null),
            ("deleted", "deleted", null, "127.0.0.1"),
            ("http", "deleted", null, "127.0.0.1"),
            ("flushed", "flushed", null, "127.0.0.1"),
        ];
        foreach (var end in ends)
        {
            var story = await WhyAsync(holdfast, end.Name);
            Assert.Equal(end, (end.Name, (string)story["state"]!, (int?)story["ttlSeconds"], (string?)story["by"]));
        }

        Assert.Equal("unknown", (string?)(await WhyAsync(holdfast, "never", "--database", "0"))["state"]);
        Assert.Equal("[2]", (await WhyAsync(holdfast, "elsewhere", "--database", "0"))["otherDatabases"]!.ToJsonString());

        await SendAsync(
            holdfast,
            "MGET @expired @renewed @late",
            "MGET @deleted @deleted",
            "GET @http",
            "GET @never",
            "SELECT 3",
            "GET @flushed"
        );
        await Eventually.TrueAsync(
            async () =>
                (await ReadUsersAsync())["misses"]!.ToJsonString() == """{"expired":3,"deleted":3,"flushed":1,"unknown":1}""",
            "the causes of the misses"
        );
        Assert.Equal(2, (int?)Assert.Single((await ReadUsersAsync())["flushes"]!.AsArray())!["keys"]);

        async Task<JsonNode> ReadUsersAsync() =>
            JsonNode.Parse(await _http.GetStringAsync(new Uri(holdfast.Admin, "admin/status")))!["users"]!;
    }
}
