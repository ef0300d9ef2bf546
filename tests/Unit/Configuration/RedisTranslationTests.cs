using Holdfast.Configuration;
using Xunit;

namespace Holdfast.Tests.Configuration;

public sealed class RedisTranslationTests
{
    [Theory]
    [InlineData("redis-server --appendonly yes", "::", 6379)]
    [InlineData("--port 1 --port 7000 --bind * -::*", "0.0.0.0,::", 7000)]
    [InlineData("--bind 127.0.0.1 -::1", "127.0.0.1,localhost", 6379)]
    [InlineData("--protected-mode yes --bind 0.0.0.0", "localhost", 6379)]
    [InlineData("--protected-mode yes --maxmemory --requirepass hunter2", "::", 6379)]
    [InlineData("--unixsocket /run/r.sock --unixsocketperm 0770", "::", 6379)]
    [InlineData("--port 0 --tls-port 6380 --tls-cert-file c --tls-key-file k --tls-ca-cert-file a", "::", null)]
    public void It_opens_only_the_ports_that_Redis_would(string line, string address, int? port)
    {
        var (options, errors, _, _) = Load(line.Split(' '));

        Assert.Empty(errors);
        Assert.Equal((address, port), (options.Redis.ListenAddress, options.Redis.ListenPort));
        Assert.Equal((false, "127.0.0.1"), (options.Service.ServesHttp, options.Admin.ListenAddress));
    }

    [Theory]
    [InlineData("--replicaof hunter2 6379", "replicaof: Holdfast cannot honour")]
    [InlineData("--user default on >hunter2", "access.file")]
    [InlineData("--cluster-enabled yes", "no Redis Cluster")]
    [InlineData("--rename-command FLUSHALL hunter2", "keep their names")]
    [InlineData("--tls-port 6380", "tls-ca-cert-file")]
    [InlineData("--requirepass", "exactly one value")]
    [InlineData("--requirepass --appendonly yes", "exactly one value")]
    [InlineData("--requirepas hunter2", "argument 1: Holdfast knows no such")]
    [InlineData("--requirepass=hunter2", "without '='")]
    [InlineData("hunter2", "names a file that is missing")]
    public void What_it_cannot_honour_is_refused_without_its_values(string line, string message)
    {
        var errors = string.Join('\n', Load(line.Split(' ')).Errors);

        Assert.Contains(message, errors, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--appendonly yes --requirepass hunter2")]
    [InlineData("--port", "6379 --requirepass hunter2")]
    [InlineData("--appendonly", "yes", "requirepass", "hunter2")]
    public void A_password_inside_another_flag_is_not_lost_silently(params string[] arguments) =>
        Assert.StartsWith("argument 1: cannot be split", Assert.Single(Load(arguments).Errors), StringComparison.Ordinal);

    [Fact]
    public void One_line_names_what_is_not_needed_and_eviction_has_its_own()
    {
        var warnings = Load(["--save", "--appendonly yes", "--maxmemory", "1gb", "--maxmemory-policy", "allkeys-lru"]).Warnings;

        Assert.Equal(2, warnings.Count);
        Assert.Contains("evicts no key", warnings[0], StringComparison.Ordinal);
        Assert.EndsWith(": save, appendonly, maxmemory", warnings[1], StringComparison.Ordinal);
    }

    [Fact]
    public void Flags_override_a_file_and_its_includes()
    {
        using TemporaryFolder folder = new();
        folder.Write("a.part", "RequirePass hunter2\r\nport 1\r\nrename-command FLUSHALL \"\"\r\nrename-command DEBUG ''");
        var file = folder.Write("redis.conf", $"# it's a comment\ndir {folder.Path}\ninclude *.part\ndatabases 32");

        var (options, errors, _, _) = Load([file, "--port", "2"]);

        Assert.Empty(errors);
        Assert.True(options.Redis is { Password: "hunter2", ListenPort: 2, AllowsFlush: false, DatabaseCount: 32 });
        Assert.Equal(folder.Path, options.Storage.Embedded.Path);
    }

    [Fact]
    public void A_file_that_includes_itself_is_refused()
    {
        using TemporaryFolder folder = new();

        var errors = Load([folder.Write("redis.conf", $"include {folder.Combine("redis.conf")}")]).Errors;

        Assert.EndsWith("files are included", Assert.Single(errors), StringComparison.Ordinal);
    }

    private static LoadedConfiguration Load(string[] arguments) =>
        ConfigurationLoader.Load(
            "built-in",
            ContainerDefaults.OpenBuiltIn,
            new Dictionary<string, string>(),
            isContainer: true,
            redis: new(new(arguments), isContainer: true)
        );
}
