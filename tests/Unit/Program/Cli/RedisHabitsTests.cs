using Holdfast.Cli;
using Holdfast.Tests.Configuration;
using Xunit;

namespace Holdfast.Tests.Cli;

/// <summary>Whoever starts Holdfast as a Redis learns Holdfast's way, and no message repeats the password.</summary>
public sealed class RedisHabitsTests
{
    [Fact]
    public async Task The_flags_of_redis_server_get_our_settings()
    {
        using TemporaryFolder folder = new();

        var (exitCode, output, error) = await HoldfastProcess.RunAsync(
            folder.Path,
            ["serve", "--requirepass", "hunter2", "--appendonly", "yes"]
        );

        Assert.Equal((78, ""), (exitCode, output));
        Assert.Matches("--requirepass: set redis.password_file.*\n.*--appendonly: each write is on the disk", error);
        Assert.DoesNotContain("hunter2", error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--requirepass=hunter2", "--requirepass: set redis.password_file")]
    [InlineData("redis-server --port 6380", "--port: give --redis PORT")]
    [InlineData("--notify-keyspace-events Egx", "set redis.notify_keyspace_events")]
    [InlineData("/etc/redis/redis.conf", "holdfast config check redis.conf")]
    [InlineData("--port 8080 --typo", null)]
    public void Only_a_command_line_for_redis_server_is_explained(string line, string? advice)
    {
        var text = string.Join('\n', RedisServerArguments.Explain(line.Split(' '), line.Split(' ')));

        Assert.Equal(advice is null, text.Length == 0);
        Assert.Contains(advice ?? "", text, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_redis_conf_gets_our_setting_for_each_line_that_has_one()
    {
        var errors = Reading.Problems(
            "# Redis: a sample\n\nhz 10\nbind ::1 127.0.0.1\r\nrequirepass hunter2: {\nsave 900 1\nsave 60 9\n"
        );

        Assert.Equal(
            ["f.yaml:1: this is", "f.yaml:4: bind: give", "f.yaml:5: requirepass: set", "f.yaml:6: save: each"],
            errors.Select(error => string.Join(' ', error.Split(' ')[..3]))
        );
        Assert.DoesNotContain("hunter2", string.Concat(errors), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("requirepass: hunter2")]
    [InlineData("requirepass  : hunter2")]
    [InlineData("redis: {requirepass: hunter2}")]
    public void A_setting_of_Redis_in_YAML_gets_ours(string yaml) =>
        Assert.Matches("no such setting; .*redis.password_file", Assert.Single(Reading.Problems(yaml)));

    [Theory]
    [InlineData("{listen_address: 0.0.0.0, redis.listen_port: 6379}", "on loopback alone: give --redis 0.0.0.0:6379")]
    [InlineData("{listen_address: 0.0.0.0, redis.listen_port: 6379}", "protect the port with redis.password_file")]
    [InlineData(
        "{postgres.url: 'postgres://holdfast@db/sessions', redis.listen_port: 6379, redis.notify_keyspace_events: Egx}",
        "key events on PostgreSQL need listing.key_file"
    )]
    [InlineData("{listen_address: '', redis.listen_port: 6379}", "give --redis [::]:6379")]
    [InlineData("listen_port: 6379", "no Redis client is served: give --redis 6379")]
    [InlineData("{listen_address: 0.0.0.0, redis: {listen_port: 6379, listen_address: 127.0.0.1}}", null)]
    [InlineData("{listen_address: 127.0.0.1, redis.listen_port: 6379}", null)]
    [InlineData("listen_address: 0.0.0.0", null)]
    public void An_address_for_HTTP_that_was_meant_for_Redis_is_a_warning(string yaml, string? warning)
    {
        var warnings = Reading.Load(yaml).Warnings;

        Assert.Equal(warning is null ? 0 : 1, warnings.Count);
        Assert.Contains(warning ?? "", string.Concat(warnings), StringComparison.Ordinal);
    }
}
