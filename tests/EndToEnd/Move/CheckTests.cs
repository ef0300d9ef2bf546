using Holdfast.Acceptance.Redis.Comparison;
using Xunit;

namespace Holdfast.Acceptance.Move;

/// <summary><c>holdfast move check</c> on a real Redis.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class CheckTests
{
    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_site_with_sessions_passes_twice_and_nothing_is_changed()
    {
        using var redis = await RealRedis.StartAsync();
        await redis.Address.AskAsync("SET s in EX 5000", "GET s", "HSET h a 1", "ZADD z 1 a", "CONFIG SET maxmemory 0");

        for (var round = 0; round < 2; round++)
        {
            var (exitCode, output) = await CheckAsync(redis);
            Assert.True(exitCode == 0, output);
            Assert.Contains("hash 1, string 1, zset 1", output);
            Assert.Contains("note: CONFIG SET (1 call): Holdfast takes only notify-keyspace-events", output);
        }

        Assert.Contains("rdb_changes_since_last_save:3\r\n", await redis.Address.AskAsync("INFO persistence"));

        // The checks have scanned too, but only the site's own SCAN counts.
        await redis.Address.AskAsync("SCAN 0");
        Assert.Contains(
            "would not work: SCAN (1 call): this needs the setting listing.key_file",
            (await CheckAsync(redis)).Output
        );
    }

    [Fact]
    public async Task Commands_types_sizes_and_a_needed_setting_are_named_and_no_key()
    {
        using var redis = await RealRedis.StartAsync();
        await redis.Address.AskAsync(
            "XADD secret-queue * a 1",
            "SETBIT secret-seen 1 1",
            "KEYS *",
            $"SET secret-large {new string('x', 2000)}"
        );

        var (exitCode, output) = await CheckAsync(redis, ("HOLDFAST__LIMITS__MAX_VALUE_BYTES", "1000"));

        Assert.Equal(1, exitCode);
        Assert.Contains("would not work: SETBIT (1 call), XADD (1 call): not supported by Holdfast.", output);
        Assert.Contains("would not work: KEYS (1 call): this needs the setting listing.key_file", output);
        Assert.Contains("1 key of database 0: Holdfast lacks the type stream", output);
        Assert.Contains("1 key of database 0: the value is larger than limits.max_value_bytes (1000)", output);
        Assert.DoesNotContain("secret", output);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task The_password_eviction_and_listing_are_named_and_their_settings_mend_them()
    {
        using var redis = await RealRedis.StartAsync();
        await redis.Address.AskAsync(
            "SET cached v",
            "SET session v EX 5000",
            "SCAN 0",
            "CONFIG SET maxmemory 1gb maxmemory-policy allkeys-lru requirepass secret"
        );
        var url = $"redis://:secret@{redis.Address.Authority}";

        var (exitCode, output) = await Moves.CheckAsync(url);
        var mended = await Moves.CheckAsync(
            url,
            ("HOLDFAST__REDIS__PASSWORD", "secret"),
            ("HOLDFAST__REDIS__DEFAULT_TTL", "30d"),
            ("HOLDFAST__LISTING__KEY_FILE", "/etc/holdfast/listing.key")
        );

        Assert.Equal(1, exitCode);
        Assert.Contains("would not work: The old store needs a password", output);
        Assert.Contains("would not work: 1 key has no TTL, and the old store evicts such keys (allkeys-lru)", output);
        Assert.Matches(
            @"(?s)# The configuration to use.*\nredis.password_file: .*\nredis.default_ttl: .*\nlisting.key_file: ",
            output
        );
        Assert.True(mended.ExitCode == 0, mended.Output);
        Assert.DoesNotContain("secret", output + mended.Output);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task Messages_and_key_events_are_named_with_what_each_engine_needs_for_them()
    {
        using var redis = await RealRedis.StartAsync("--notify-keyspace-events", "Egx");
        await redis.Address.AskAsync("PUBLISH logouts kim", "SUBSCRIBE logouts");
        (string, string) events = ("HOLDFAST__REDIS__NOTIFY_KEYSPACE_EVENTS", "Egx");

        var embedded = await CheckAsync(redis);
        var postgres = await CheckAsync(
            redis,
            events,
            ("HOLDFAST__STORAGE__ENGINE", "postgres"),
            ("HOLDFAST__POSTGRES__URL", "postgres://holdfast@127.0.0.1/sessions")
        );
        var cassandra = await CheckAsync(redis, events, ("HOLDFAST__STORAGE__ENGINE", "cassandra"));

        Assert.Contains("would not work: The old store sends key events (gxE)", embedded.Output);
        Assert.Contains("\nredis.notify_keyspace_events: \"gxE\"", embedded.Output);
        Assert.Equal(0, (await CheckAsync(redis, events, ("HOLDFAST__LISTING__KEY_FILE", "/etc/holdfast/listing.key"))).ExitCode);
        Assert.Contains(
            "would not work: PUBLISH (1 call), SUBSCRIBE (1 call): this needs the setting listing.key_file",
            postgres.Output
        );
        Assert.Contains("\nlisting.key_file: ", postgres.Output);
        Assert.Matches("would not work: PUBLISH .*Cassandra", cassandra.Output);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_socket_and_a_Sentinel_of_the_old_store_are_in_the_configuration()
    {
        using TemporaryFolder folder = new();
        using var redis = await RealRedis.StartAsync("--unixsocket", Path.Combine(folder.Path, "redis.sock"));
        await using var sentinel = await redis.Address.SubscribeAsync("SUBSCRIBE __sentinel__:hello");

        var (_, output) = await CheckAsync(redis);

        Assert.All(["listen_port", "socket", "sentinel_port"], setting => Assert.Contains($"\nredis.{setting}: ", output));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task The_engine_of_the_configuration_decides()
    {
        using var redis = await RealRedis.StartAsync();
        await redis.Address.AskAsync("INCR counter", "HSET cart a 1");

        var (exitCode, output) = await CheckAsync(redis, ("HOLDFAST__STORAGE__ENGINE", "cassandra"));

        Assert.Equal(1, exitCode);
        Assert.Contains("1 key of database 0: Kask's table on Cassandra cannot serve the type hash", output);
        Assert.Contains("would not work: INCR (1 call): Kask's table on Cassandra cannot serve this", output);
        Assert.Equal(0, (await CheckAsync(redis, ("HOLDFAST__CASSANDRA__ATOMIC_KEYS", "*"))).ExitCode);
    }

    [Theory]
    [Trait(TestRun.Trait, TestRun.Long)]
    [InlineData("~* +@all -@write", "forbids SET, DEL, PEXPIREAT, PERSIST, HSET, SADD, RPUSH, ZADD")]
    [InlineData("%R~* +@all", "forbids some keys")]
    [InlineData("~sess:* +@all", "forbids some keys")]
    [InlineData("~* +@all -info", "forbids INFO")]
    [InlineData("~* +@all -@scripting", "forbids (EVAL|SCRIPT)")]
    [InlineData("~* +@read +@write", "forbids (ECHO|PING|INFO|CLIENT)")]
    public async Task A_missing_right_is_named(string rights, string cause)
    {
        using var redis = await RealRedis.StartAsync();
        await redis.Address.AskAsync($"ACL SETUSER mover on >secret {rights}");

        var (exitCode, output) = await Moves.CheckAsync(
            $"redis://mover:secret@{redis.Address.Authority}",
            ("HOLDFAST__MOVE__TIMEOUT", "20s")
        );

        Assert.Equal(1, exitCode);
        Assert.Matches(cause, output);
        Assert.DoesNotContain("secret", output);
    }

    [Theory]
    [Trait(TestRun.Trait, TestRun.Long)]
    [InlineData("--rename-command,FLUSHDB,,--rename-command,FLUSHALL,,--rename-command,CONFIG,", "FLUSHDB and FLUSHALL")]
    [InlineData("--rename-command,FLUSHALL,hidden", "FLUSHALL")]
    [InlineData("--user,default,on,nopass,~*,&*,+@all,-@dangerous,+info", "FLUSHDB and FLUSHALL")]
    [InlineData("--user,default,on,nopass,~*,&*,+@all", null)]
    public async Task Flushes_that_are_turned_off_are_found_without_sending_one(string arguments, string? disabled)
    {
        using var redis = await RealRedis.StartAsync(arguments.Split(','));
        await redis.Address.AskAsync("SET alice in");

        var (exitCode, output) = await CheckAsync(redis);

        Assert.True(exitCode == 0, output);
        Assert.Equal(disabled is not null, output.Contains($"has turned off {disabled},", StringComparison.Ordinal));
        Assert.Equal(disabled is not null, output.Contains("\nredis.allow_flush: false", StringComparison.Ordinal));
        Assert.Equal(1, await redis.Address.AskNumberAsync("EXISTS alice"));
        Assert.DoesNotContain("cmdstat_flush", await redis.Address.AskAsync("INFO commandstats"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_site_that_flushes_gets_no_proposal_that_would_break_it()
    {
        using var redis = await RealRedis.StartAsync("--rename-command", "FLUSHALL", "hidden");
        await redis.Address.AskAsync("FLUSHDB");

        var allowing = await CheckAsync(redis);
        var refusing = await CheckAsync(redis, ("HOLDFAST__REDIS__ALLOW_FLUSH", "false"));

        Assert.Contains("has turned off FLUSHALL", allowing.Output);
        Assert.DoesNotContain("\nredis.allow_flush", allowing.Output);
        Assert.Contains("A client has flushed the old store", refusing.Output);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task An_ACL_user_is_named_with_the_command_that_keeps_its_password()
    {
        const string Command = "token shop --ask-password --rights read,write,delete --prefix shop: --add-to";
        using TemporaryFolder folder = new();
        using var redis = await RealRedis.StartAsync("--timeout", "3000");
        await redis.Address.AskAsync("ACL SETUSER shop on >MARKER ~shop:* +@all");

        var before = await CheckAsync(redis);
        await using var adding = Testing.HoldfastProcess.StartThrough(
            ["sh", "-c", "echo MARKER | \"$@\"", "sh"],
            folder.Path,
            [.. Command.Split(' '), "access"]
        );
        Assert.Equal(0, await adding.ExitAsync());
        var after = await CheckAsync(redis, ("HOLDFAST__ACCESS__FILE", folder.Combine("access")));

        Assert.Equal((1, 0), (before.ExitCode, after.ExitCode));
        Assert.Matches($"would not work: The ACL user shop .*{Command}", before.Output);
        Assert.Contains("redis.idle_timeout: 3000", before.Output);
        Assert.Contains("The ACL user shop can log in", after.Output);
        Assert.DoesNotMatch("MARKER|[0-9a-f]{64}|ACL LIST", before.Output + adding.Output + adding.Error + after.Output);
    }

    private static Task<(int ExitCode, string Output)> CheckAsync(RealRedis redis, params (string, string)[] settings) =>
        Moves.CheckAsync($"redis://{redis.Address.Authority}", settings);
}
