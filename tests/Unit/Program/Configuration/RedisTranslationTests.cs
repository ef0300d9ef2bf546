using System.Text.RegularExpressions;
using Holdfast.Configuration;
using Xunit;

namespace Holdfast.Tests.Configuration;

public sealed class RedisTranslationTests
{
    [Theory]
    [InlineData("redis-server --appendonly yes", "::", 6379)]
    [InlineData("--port 1 --port 7000 --bind * -::*", "0.0.0.0,::", 7000)]
    [InlineData("--bind 127.0.0.1 ::", "127.0.0.1,::*", 6379)]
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
    [InlineData("--user default on >hunter2 ~a*b &* +@all", "a prefix with one *")]
    [InlineData("--user default on >hunter2 ~a* %R~b* +@all", "a user of their own")]
    [InlineData("--user default on >hunter2 (~* +get)", "a selector")]
    [InlineData("--user default on >hunter2 ~* +@all -@dangerus", "a category")]
    [InlineData("--user default on #hunter2 ~* +@all", "64 hexadecimal")]
    [InlineData("--requirepass hunter2 --user default off", "no user can log in")]
    [InlineData("--aclfile /hunter2/none", "is missing")]
    [InlineData("--daemonize yes --supervised auto", "stays in the foreground")]
    [InlineData("--cluster-enabled yes", "no Redis Cluster")]
    [InlineData("--rename-command hunter2", "its new name")]
    [InlineData("--tls-port 6380", "tls-ca-cert-file")]
    [InlineData("--requirepass", "exactly one value")]
    [InlineData("--requirepass --appendonly yes", "exactly one value")]
    [InlineData("--requirepas hunter2", "argument 1: Holdfast knows no such")]
    [InlineData("--reqiurepsas hunter2", "did you mean 'requirepass'")]
    [InlineData("--prot 0", "did you mean 'port'")]
    [InlineData("--bnid hunter2", "did you mean 'bind'")]
    [InlineData("--inclued hunter2", "did you mean 'include'")]
    [InlineData("--client-allowlist hunter2", "may restrict access")]
    [InlineData("--enable-auth hunter2", "may restrict access")]
    [InlineData("--tcp-allowlist hunter2", "may restrict access")]
    [InlineData("--set-password hunter2", "may restrict access")]
    [InlineData("--rename FLUSHALL hunter2", "may restrict access")]
    [InlineData("--include-dir hunter2", "may restrict access")]
    [InlineData("--role hunter2 +get", "may restrict access")]
    [InlineData("--hunter2: x", "argument 1: Holdfast knows no such")]
    [InlineData("--preload-file rdb:hunter2", "cannot read the files of Redis")]
    [InlineData("--user default on >hunter2 ~* &* +@all -flushal", "names a command")]
    [InlineData("--user default on >hunter2 ~* &* +@all -dangerous", "names a command")]
    [InlineData("--user default on >hunter2 ~* &* +@all -config|sett", "names a command")]
    [InlineData("--user default on >hunter2 ~* &* +@all -flushall|async", "only the first argument")]
    [InlineData("--user default on >hunter2 ~* &* +@all -flushall.", "names a command")]
    [InlineData("--user default on >hunter2 ~* &* +gett", "names a command")]
    [InlineData("--rename-command FLUSHAL hunter2", "names a command")]
    [InlineData("--rename-command config|set hunter2", "names a command")]
    [InlineData("--requirepass=hunter2", "without '='")]
    [InlineData("--requirepass hunter2 --user default on nopass ~* &* +@all", "makes Redis ignore requirepass")]
    [InlineData("--requirepass hunter2\uFFFD", "not valid UTF-8")]
    [InlineData("--unixsocket hunter2\0", "NUL byte")]
    [InlineData("--logfile --requirepass\thunter2", "would take the next flag")]
    [InlineData("--hz\t10\nbind\t127.0.0.1", "line break")]
    [InlineData("--\t", "expected a flag")]
    [InlineData("hunter2*", "matches no file")]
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
    public void One_line_names_what_is_not_needed_and_eviction_and_maxmemory_have_their_own()
    {
        var warnings = Load(["--save", "--appendonly yes", "--maxmemory", "1gb", "--maxmemory-policy", "allkeys-lru"]).Warnings;

        Assert.Equal(3, warnings.Count);
        Assert.Contains("maxmemory: bounds nothing", warnings[2], StringComparison.Ordinal);
        Assert.Contains("evicts no key", warnings[0], StringComparison.Ordinal);
        Assert.EndsWith(": save, appendonly, maxmemory", warnings[1], StringComparison.Ordinal);
    }

    [Fact]
    public void A_setting_of_a_later_Redis_is_ignored_and_named_only_by_its_place()
    {
        var (_, errors, warnings, _) = Load(["--backupdirname", "b", "--off-cpu-tracking", "yes", "--hunter2-batch-size", "8"]);

        Assert.Empty(errors);
        Assert.Equal("argument 5: Holdfast knows no such setting of Redis, and ignores it", warnings[^1]);
        Assert.DoesNotContain("hunter2", string.Concat(warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--cluster-allow-reads-when-down")]
    [InlineData("--replica-read-only")]
    [InlineData("--commandlog-reply-larger-than")]
    [InlineData("--acllog-max-len")]
    [InlineData("--lazyfree-lazy-user-del")]
    [InlineData("--lua-enable-insecure-api")]
    [InlineData("--lua-replicate-commands")]
    [InlineData("--rdma-bind")]
    public void A_setting_of_a_feature_that_Holdfast_lacks_restricts_nothing(string flag) =>
        Assert.Empty(Load([flag, "yes"]).Errors);

    [Theory]
    [InlineData("--unixsocketgroup www-data --unixsocket /run/r.sock", "www-data")]
    [InlineData("--unixsocketgroup www-data", null)]
    [InlineData("--unixsocket /run/r.sock --unixsocketgroup www-data --unixsocket ", null)]
    [InlineData("--unixsocket /run/r.sock --unixsocketgroup ", null)]
    public void The_group_of_the_socket_counts_only_with_a_socket(string line, string? group)
    {
        var (options, errors, _, _) = Load(line.Split(' '));

        Assert.Empty(errors);
        Assert.Equal(group, options.Redis.SocketGroup);
    }

    [Fact]
    public void An_option_of_Holdfast_behind_the_flags_of_Redis_is_not_ignored() =>
        Assert.All(
            Holdfast.Cli.ConfigCommand.ServeOptions.Where(option => option.Name is not ("--port" or "--redis-server")),
            option =>
                Assert.Contains("before --redis-server", Assert.Single(Load([option.Name, "x"]).Errors), StringComparison.Ordinal)
        );

    [Theory]
    [InlineData("--user default on >hunter2 ~* &* +@all -hsetex -json.set -acl|setuser -client|kill +select|0 +frobnicate")]
    [InlineData("--rename-command SHUTDOWN off --rename-command flushall one --rename-command ONE two")]
    public void A_rule_may_name_a_command_that_Holdfast_lacks(string line) => Assert.Empty(Load(line.Split(' ')).Errors);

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
    public void An_aclfile_gives_its_users_their_passwords_and_closes_the_store()
    {
        using TemporaryFolder folder = new();
        folder.Write("users.acl", "user default off\r\n\nuser app on >hunter2 ~sess:* +@all\n");

        var (options, errors, _, _) = Load(["--dir", folder.Path, "--aclfile", "users.acl"]);

        Assert.Empty(errors);
        Assert.True(options.RequiresLogin);
        Assert.NotNull(options.Users!.LogIn(Holdfast.Access.AccessList.CredentialOf("hunter2"u8), "app"));
    }

    [Theory]
    [InlineData("--requirepass hunter2")]
    [InlineData("--protected-mode yes")]
    public void The_first_advice_on_an_aclfile_without_default_closes_the_store(string flags)
    {
        using TemporaryFolder folder = new();
        var file = folder.Write("users.acl", "user app on >apps ~* +@all\n");
        string[] arguments = ["--aclfile", file, .. flags.Split(' ')];
        var before = Load(arguments);
        var advice = Assert.Single([.. before.Errors, .. before.Warnings]);
        var line = Regex.Match(advice, "'(user default [^']+)'");
        Assert.True(line.Success, advice);
        Assert.DoesNotContain("emove requirepass", advice[..line.Index], StringComparison.Ordinal);

        File.AppendAllText(file, line.Groups[1].Value.Replace("PASSWORD", "hunter2", StringComparison.Ordinal));
        var (options, errors, _, _) = Load(arguments);

        Assert.Empty(errors);
        Assert.True(options is { RequiresLogin: true, Redis: { Password: "hunter2", ListenAddress: "::" } });
    }

    [Fact]
    public void A_user_without_a_right_is_sent_to_its_own_line()
    {
        var users = Load("--user app on >hunter2 %R~sess:* +@all".Split(' ')).Options.Users!;
        var caller = users.Find(users.LogIn(Holdfast.Access.AccessList.CredentialOf("hunter2"u8), "app"))!;

        var refusal = Holdfast.Limiting.Refusal.Forbidden(caller, Holdfast.Access.Rights.Write);

        Assert.Contains("in the configuration of Redis", refusal.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public void A_file_that_includes_itself_is_refused()
    {
        using TemporaryFolder folder = new();

        var errors = Load([folder.Write("redis.conf", $"include {folder.Combine("redis.conf")}")]).Errors;

        Assert.EndsWith("files are included", Assert.Single(errors), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("hz 10\n")]
    [InlineData("# a comment\n")]
    [InlineData("include redis.conf\n")]
    [InlineData("'\n")]
    [InlineData("a ")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_large_file_that_includes_itself_is_refused_within_bounded_memory(string part)
    {
        using TemporaryFolder folder = new();
        folder.Write("redis.conf", $"{string.Concat(Enumerable.Repeat(part, 390_000 / part.Length))}\ninclude redis.conf\n");

        var allocated = GC.GetAllocatedBytesForCurrentThread();
        RedisLineReader read = new(["--dir", folder.Path, "--include", "redis.conf"]);

        Assert.Single(read.Errors, error => error.Contains("includes itself", StringComparison.Ordinal));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - allocated, 0, 256L << 20);
    }

    [Theory]
    [InlineData("conf.d/[0-9]*.conf")]
    [InlineData("conf.d/*.conf")]
    [InlineData("conf.?/10.conf")]
    public void A_pattern_includes_the_files_that_a_shell_would(string pattern)
    {
        using TemporaryFolder folder = new();
        Directory.CreateDirectory(folder.Combine("conf.d"));
        folder.Write("conf.d/10.conf", "requirepass hunter2\n");
        folder.Write("conf.d/.old.conf", "port 1\n");

        var (options, errors, warnings, _) = Load(["--dir", folder.Path, "--include", pattern]);

        Assert.Empty(errors.Concat(warnings));
        Assert.True(options.Redis is { Password: "hunter2", ListenPort: 6379 });
    }

    [Theory]
    [InlineData("*.none", "requirepass hunter2\n", false, "argument 3: include: this pattern matches no file")]
    [InlineData("[B]*", "requirepass \"hunter2\\r\"\n", false, "part of the password")]
    [InlineData("*.conf", "requirepass hunter2\n", false, "in the other order")]
    [InlineData("none/*.conf", "", true, "a folder of this pattern is missing")]
    [InlineData("none/../a.conf", "", true, "a folder before '..' is missing")]
    [InlineData("c[1].txt", "", true, "has this very name")]
    [InlineData(".", "", true, "is a folder")]
    [InlineData("*.conf", "# the end", true, "B.conf: does not end with a line feed")]
    [InlineData("B.conf", "# a\rrequirepass hunter2\r", true, "B.conf:1: has a carriage return")]
    [InlineData("B.conf", "\n# \0\nrequirepass hunter2\n", true, "B.conf:2: has a NUL byte")]
    public void An_include_that_may_lose_a_setting_is_not_silent(string name, string text, bool isRefused, string message)
    {
        using TemporaryFolder folder = new();
        folder.Write("B.conf", text);
        folder.Write("a.conf", "requirepass hunter2a\n");
        folder.Write("c[1].txt", "requirepass hunter2c\n");

        var (_, errors, warnings, _) = Load(["--dir", folder.Path, "--include", name]);

        Assert.Equal(isRefused, errors.Count > 0);
        Assert.Contains(isRefused ? errors : warnings, line => line.Contains(message, StringComparison.Ordinal));
        Assert.DoesNotContain("hunter2", string.Concat(errors.Concat(warnings)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("*.conf", "requirepass hunter2\n", "port 1\n", true)]
    [InlineData("*", "bad \"line\ninclude secret\ninclude conf.d/*\n", "port 1\n", true)]
    [InlineData("*.conf", "requirepass hunter2\n", "requirepass hunter2a\n", false)]
    [InlineData("*.conf", "# requirepass hunter2\nrequirepass \"\"\n", "port 1\n", false)]
    [InlineData("1*.conf", "requirepass hunter2\n", "port 1\n", false)]
    public void A_password_that_a_wildcard_skips_for_its_dot_is_not_lost_in_silence(
        string pattern,
        string hidden,
        string visible,
        bool warns
    )
    {
        using TemporaryFolder folder = new();
        Directory.CreateDirectory(folder.Combine("conf.d"));
        folder.Write("secret", "requirepass hunter2\n");
        folder.Write("conf.d/.auth.conf", hidden);
        folder.Write("conf.d/10.conf", visible);

        var (_, errors, warnings, _) = Load(["--dir", folder.Path, "--include", $"conf.d/{pattern}"]);

        Assert.Empty(errors);
        Assert.Equal(warns, warnings.Any(line => line.Contains("include: skips .auth.conf", StringComparison.Ordinal)));
        Assert.DoesNotContain("hunter2", string.Concat(warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void An_empty_standard_input_is_not_silent() =>
        Assert.StartsWith("standard input: is empty", Assert.Single(Load(["-"]).Warnings), StringComparison.Ordinal);

    [Theory]
    [InlineData("--rename-command get hidden")]
    [InlineData("--user default on >hunter2 ~* &* +@all -get")]
    public void HTTP_cannot_get_around_a_rule_for_commands(string line)
    {
        Assert.Empty(Load(line.Split(' ')).Errors);

        var errors = Load(line.Split(' '), new() { ["HOLDFAST__HTTP__ENABLED"] = "true" }).Errors;

        Assert.Contains("Turn http.enabled off", Assert.Single(errors), StringComparison.Ordinal);
    }

    private static LoadedConfiguration Load(string[] arguments, Dictionary<string, string>? variables = null) =>
        ConfigurationLoader.Load(
            "built-in",
            ContainerDefaults.OpenBuiltIn,
            variables ?? [],
            isContainer: true,
            redis: new(new(arguments), isContainer: true)
        );
}
