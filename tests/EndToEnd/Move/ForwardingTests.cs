using System.Net;
using Holdfast.Acceptance.Programs;
using Holdfast.Acceptance.Redis.Comparison;
using Xunit;
using static Holdfast.Acceptance.Move.Moves;

namespace Holdfast.Acceptance.Move;

/// <summary>Until <c>move finish</c>, some servers use Holdfast and some the old Redis, and all see the same sessions.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class ForwardingTests
{
    [Fact]
    public async Task Both_stores_show_each_change_and_each_logout_at_once()
    {
        using var redis = await RealRedis.StartAsync();
        using TemporaryFolder folder = new();
        await using var holdfast = await StartEmbeddedAsync(folder, redis.Address);
        using HttpClient http = new();

        foreach (var (one, other) in new[] { (redis.Address, holdfast.Redis!), (holdfast.Redis!, redis.Address) })
        {
            await one.AskAsync("SET s in EX 5000", "SELECT 3", "HSET h a 1", "RPUSH l x y", "ZADD z 2.5 x -inf y");
            Assert.Equal(Bulk("in"), await other.AskAsync("GET s"));
            Assert.Equal("in", await http.GetStringAsync(new Uri(holdfast.Sessions, "s")));
            Assert.InRange(await other.AskNumberAsync("TTL s"), 4000, 5000);
            Assert.Equal(Bulk("1"), await other.AskAsync("SELECT 3", "HGET h a"));
            Assert.Equal(Bulk("y"), await other.AskAsync("SELECT 3", "LINDEX l 1"));
            Assert.Equal(Bulk("3"), await other.AskAsync("SELECT 3", "ZINCRBY z 0.5 x"));

            await other.AskAsync("DEL s", "SELECT 3", "DEL h l z");
            Assert.Equal(Null, await one.AskAsync("GET s"));
            Assert.Equal(HttpStatusCode.NotFound, (await http.GetAsync(new Uri(holdfast.Sessions, "s"))).StatusCode);
        }

        Assert.Contains("Until then, you can switch back", (await holdfast.RunAsync("move", "status")).Output);
        Assert.Contains("\"phase\": \"forwarding\"", await http.GetStringAsync(new Uri(holdfast.Admin, "admin/status")));

        // No change is lost when both count at the same time.
        await Task.WhenAll(
            holdfast.Redis!.AskAsync([.. Enumerable.Repeat("HINCRBY cart items 1", 200)]),
            redis.Address.AskAsync([.. Enumerable.Repeat("HINCRBY cart items 1", 200)])
        );
        Assert.Equal(1, (await holdfast.RunAsync("sessions", "end-all", "--yes")).ExitCode);
        Assert.Contains(
            "warning: this backup lacks the sessions",
            (await holdfast.RunAsync("backup", folder.Combine("backup"))).Output
        );
        Assert.Equal(Bulk("400"), await redis.Address.AskAsync("HGET cart items"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_first_field_that_is_deleted_and_set_again_becomes_the_last()
    {
        using var old = await RealRedis.StartAsync();
        using TemporaryFolder folder = new();
        await using var holdfast = await StartEmbeddedAsync(folder, old.Address);
        await old.Address.AskAsync("HSET h a 1 b 2");

        await holdfast.Redis!.AskAsync("EVAL redis.call('HDEL',KEYS[1],'a')redis.call('HSET',KEYS[1],'a','3') 1 h");

        Assert.Equal($"*2\r\n{Bulk("b")}{Bulk("a")}", await old.Address.AskAsync("HKEYS h"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task Random_commands_are_answered_as_by_Redis()
    {
        using var old = await RealRedis.StartAsync();
        using var twin = await RealRedis.StartAsync();
        using TemporaryFolder folder = new();
        await using var holdfast = await StartEmbeddedAsync(
            folder,
            old.Address,
            ("HOLDFAST__LISTING__KEY_FILE", folder.Write("listing.key", new string('k', 32)))
        );

        Random seeds = new(TestRun.Seed);
        for (var sequence = 0; sequence < TestRun.Count(15, whenLong: 20, whenSoak: 150); sequence++)
        {
            var difference = await new RedisComparison(holdfast.Redis!, twin.Address, seeds.Next()).FindDifferenceAsync();
            Assert.True(difference is null, $"{TestRun.Replay}.\n{difference}");
        }
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_key_with_the_latest_possible_expiry_is_served_changed_and_copied()
    {
        using var redis = await RealRedis.StartAsync();
        await redis.Address.AskAsync($"SET changed in PXAT {long.MaxValue}", $"SET copied in PXAT {long.MaxValue}");
        using TemporaryFolder folder = new();
        await using var holdfast = await StartEmbeddedAsync(folder, redis.Address);

        Assert.Equal(Bulk("in"), await holdfast.Redis!.AskAsync("GETEX changed PERSIST"));
        await holdfast.FinishAsync();

        Assert.Equal(-1, await holdfast.Redis!.AskNumberAsync("PEXPIRETIME changed"));
        Assert.Equal(long.MaxValue, await holdfast.Redis!.AskNumberAsync("PEXPIRETIME copied"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task An_old_store_that_is_away_gives_errors_and_never_missing()
    {
        await using KillableRedis redis = new();
        await redis.StartAsync();
        await redis.Address.AskAsync("SET secret-key in");
        using TemporaryFolder folder = new();
        await using var holdfast = await HoldfastProcess.StartAsync(
            folder.Combine("data"),
            environment:
            [
                .. Settings(redis.Address).Except([HoldfastProcess.LongMoveTimeout]),
                ("HOLDFAST__MOVE__TIMEOUT", "500ms"),
                ("HOLDFAST__REDIS__STORAGE_WAIT", "1s"),
            ]
        );
        using HttpClient http = new();

        await redis.KillAsync();

        Assert.StartsWith("-LOADING storage unavailable", await holdfast.Redis!.AskAsync("GET secret-key"));
        Assert.StartsWith("-LOADING storage unavailable", await holdfast.Redis!.AskAsync("DEL other"));
        Assert.Equal(
            HttpStatusCode.ServiceUnavailable,
            (await http.GetAsync(new Uri(holdfast.Sessions, "secret-key"))).StatusCode
        );
        await Eventually.TrueAsync(
            async () =>
                (await holdfast.RunAsync("status")).Output.Contains(
                    "No session is served: the old store",
                    StringComparison.Ordinal
                ),
            "a status that names the old store"
        );
        Assert.Equal(1, (await holdfast.RunAsync("move", "finish")).ExitCode);

        await redis.StartAsync();
        await Eventually.TrueAsync(async () => await holdfast.Redis!.AskAsync("GET secret-key") == Bulk("in"), "the session");
        Assert.DoesNotContain("secret-key", holdfast.Output);
    }

    [Fact]
    public async Task A_final_logout_holds_while_the_sessions_are_in_the_old_store()
    {
        using var redis = await RealRedis.StartAsync();
        using TemporaryFolder folder = new();
        await using var holdfast = await StartEmbeddedAsync(folder, redis.Address, Logout.FinalLogout.For("sess:"));

        Assert.Equal(Ok, await holdfast.Redis!.AskAsync("SET sess:1 in", "DEL sess:1", "SET sess:1 late"));

        Assert.Equal(0, await redis.Address.AskNumberAsync("DBSIZE"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Password_and_TLS_are_used_and_a_wrong_one_is_named()
    {
        await ForeignProgram.RequireAsync("redis-server", "--version");
        using TemporaryFolder folder = new();
        var (certificate, key, port) = (folder.Combine("cert.pem"), folder.Combine("key.pem"), Ports.Free());
        TestCertificate.Write(certificate, key, "localhost");
        using var redis = ForeignProgram.Start(
            folder.Path,
            "redis-server",
            [
                .. $"--bind 127.0.0.1 --port 0 --tls-port {port} --requirepass s3cret/@".Split(' '),
                .. (string[])["--tls-cert-file", certificate, "--tls-key-file", key, "--tls-ca-cert-file", certificate],
            ]
        );
        await Eventually.TrueAsync(
            () => redis.Printed.Contains("Ready to accept", StringComparison.Ordinal),
            "a Redis that listens"
        );
        (string, string)[] tls =
        [
            ("HOLDFAST__MOVE__TLS__CA", certificate),
            ("HOLDFAST__MOVE__TLS__CERT", certificate),
            ("HOLDFAST__MOVE__TLS__KEY", key),
        ];

        await using var holdfast = await StartEmbeddedAsync(
            folder,
            from: null,
            [.. tls, ("HOLDFAST__MOVE__FROM", $"rediss://:s3cret%2F%40@localhost:{port}"), HoldfastProcess.LongMoveTimeout]
        );
        await holdfast.Redis!.AskAsync("SET s in");
        var finished = await holdfast.FinishAsync();

        Assert.Equal(Bulk("in"), await holdfast.Redis!.AskAsync("GET s"));
        Assert.DoesNotContain("s3cret", holdfast.Output + finished);
        Assert.Contains("refuses the credentials", await CheckAsync($"rediss://:wr0ng@localhost:{port}", tls));
        Assert.Contains("fails the TLS handshake", await CheckAsync($"rediss://:wr0ng@localhost:{port}", []));

        async Task<string> CheckAsync(string url, (string, string)[] settings)
        {
            var (exitCode, _, error) = await Testing.HoldfastProcess.RunAsync(
                folder.Path,
                ["move", "check", url],
                [.. settings, HoldfastProcess.LongMoveTimeout]
            );
            Assert.Equal(1, exitCode);
            Assert.DoesNotContain("wr0ng", error);
            return error;
        }
    }
}
