using Holdfast.Configuration;
using Xunit;

namespace Holdfast.Acceptance.Redis.Comparison;

/// <summary><c>serve --redis-server</c>, beside the real <c>redis-server</c>.</summary>
public sealed class RedisCommandLineTests
{
    [Theory]
    [InlineData("""a#b\c""")]
    [InlineData(""" "a \"b\"\t\q\x41\xc3\xa4\xZ" """)]
    [InlineData("""'a \'b\' \n"'""")]
    [InlineData("""a"b c" """)]
    public async Task A_quoted_password_is_read_as_Redis_reads_it(string written)
    {
        using TemporaryFolder folder = new();
        var file = folder.Write("redis.conf", $"masterauth {written}");
        using var redis = await RealRedis.StartAsync("--include", file);

        Assert.Equal(
            ["masterauth", Assert.Single(new RedisLineReader([file]).Lines).Value],
            await ReadSettingsAsync(redis, "masterauth")
        );
    }

    [Fact]
    public async Task Every_default_of_Redis_is_taken()
    {
        using var redis = await RealRedis.StartAsync();
        var settings = await ReadSettingsAsync(redis, "*");

        RedisTranslation translation = new(
            new([.. settings.Select((word, index) => index % 2 == 0 ? $"--{word}" : word)]),
            isContainer: true
        );

        Assert.Contains("hz", settings);
        Assert.Empty(translation.Errors);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task The_settings_and_commands_of_a_newer_Redis_are_taken()
    {
        using var redis = await RealRedis.StartNewerAsync();
        var settings = await ReadSettingsAsync(redis, "*");
        var commands = await ForeignProgram.RunAsync(".", "redis-cli", "-p", $"{redis.Address.Port}", "COMMAND", "LIST");
        string[] rules = [.. commands.Printed.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(name => $"-{name}")];

        RedisTranslation translation = new(
            new([.. settings.Select((word, index) => index % 2 == 0 ? $"--{word}" : word), "--user", "app", .. rules]),
            isContainer: true
        );

        Assert.Contains("-config|set", rules);
        Assert.Empty(translation.Errors);
    }

    [Theory]
    [InlineData("@hunter2", "-NOAUTH")]
    [InlineData("", "+PONG")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Only_the_flag_sets_a_password_and_an_open_store_names_the_variable(string password, string reply)
    {
        using TemporaryFolder folder = new();
        var (port, admin) = (Ports.Free(), Ports.Free());
        await using var server = Testing.HoldfastProcess.StartThrough(
            [],
            folder.Path,
            ["serve", "--redis-server", "--bind", "127.0.0.1", "--port", $"{port}", "--save", "", "--requirepass", password],
            [
                ("REDIS_PASSWORD", "hunter2"),
                ("HOLDFAST__ADMIN__LISTEN_PORT", $"{admin}"),
                ("HOLDFAST__ADMIN__SOCKET", folder.Combine("admin")),
            ]
        );
        await Eventually.TrueAsync(
            () => server.HasExited || server.Error.Contains("Ctrl+C", StringComparison.Ordinal),
            "the start"
        );
        Assert.False(server.HasExited, server.Error);
        using HttpClient http = new();

        var status = await http.GetStringAsync($"http://127.0.0.1:{admin}/admin/status", TestContext.Current.CancellationToken);

        await using var client = await RedisSocket.ConnectAsync(new Uri($"redis://127.0.0.1:{port}"));
        Assert.StartsWith(reply, await client.AskAsync("PING"), StringComparison.Ordinal);
        Assert.Equal("+OK\r\n", await client.AskAsync("AUTH", "default", "@hunter2"));
        Assert.All([status, server.Error], text =>
            Assert.Equal(password == "", text.Contains("set HOLDFAST__REDIS__PASSWORD", StringComparison.Ordinal))
        );
        Assert.DoesNotContain("hunter2", status + server.Output + server.Error, StringComparison.Ordinal);
        Assert.EndsWith("--redis-server", File.ReadAllText($"/proc/{server.Id}/cmdline").TrimEnd('\0'), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(
        """mkdir conf.d; echo requirepass hunter2 >conf.d/10-a.conf; set -- "$@" --include 'conf.d/[0-9]*.conf'""",
        "hunter2"
    )]
    [InlineData("""set -- "$@" --requirepass $' hunter2\r'""", " hunter2\r")]
    [InlineData("""set -- "$@" '--requirepass "hunter2\x00\n\xc3\xa4"'""", "hunter2\0\n\u00C3\u00A4")]
    [InlineData("""exec 5< <(echo requirepass hunter2); set -- "$@" --include /dev/fd/5""", "hunter2")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task The_server_asks_for_the_very_password_that_Redis_would(string script, string password)
    {
        using TemporaryFolder folder = new();
        var port = Ports.Free();

        // With --listing, the configuration is read twice.
        await using var server = Testing.HoldfastProcess.StartThrough(
            ["bash", "-c", $"""{script}; exec "$@" """, "bash"],
            folder.Path,
            ["serve", "--listing", "--redis-server", "--bind", "127.0.0.1", "--port", $"{port}"],
            [
                ("HOME", folder.Path),
                ("HOLDFAST__ADMIN__LISTEN_PORT", $"{Ports.Free()}"),
                ("HOLDFAST__ADMIN__SOCKET", folder.Combine("admin")),
            ]
        );
        await Eventually.TrueAsync(
            () => server.HasExited || server.Error.Contains("Ctrl+C", StringComparison.Ordinal),
            "the start"
        );
        Assert.False(server.HasExited, server.Error);
        await using var client = await RedisSocket.ConnectAsync(new Uri($"redis://127.0.0.1:{port}"));

        Assert.StartsWith("-NOAUTH", await client.AskAsync("PING"), StringComparison.Ordinal);
        Assert.Equal("+OK\r\n", await client.AskAsync("AUTH", password));
        Assert.DoesNotContain("hunter2", server.Output + server.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--requirepass $'hunter2\\xe4'", "is not valid UTF-8")]
    [InlineData("--include 'closed/[0-9]*.conf'", "closed to this user")]
    [InlineData("--include '*/1.conf'", "closed to this user")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_password_that_it_cannot_read_stops_the_start(string flags, string cause)
    {
        using TemporaryFolder folder = new();
        Directory.CreateDirectory(folder.Combine("closed"));
        folder.Write("closed/1.conf", "requirepass hunter2\n");

        // Without these capabilities, a folder's mode holds for root too.
        var limit = Environment.IsPrivilegedProcess ? "setpriv --bounding-set=-dac_override,-dac_read_search" : "";
        await using var check = Testing.HoldfastProcess.StartThrough(
            ["bash", "-c", $"""trap 'chmod 700 closed' EXIT; chmod 0 closed; {limit} "$@" {flags}""", "bash"],
            folder.Path,
            ["config", "check", "--redis-server"]
        );

        Assert.Equal(78, await check.ExitAsync());
        Assert.Contains(cause, check.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", check.Output + check.Error, StringComparison.Ordinal);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task The_files_that_the_configuration_names_may_lie_in_the_folder_of_a_new_store()
    {
        using TemporaryFolder folder = new();
        Directory.CreateDirectory(folder.Combine("conf.d"));
        folder.Write("conf.d/1.conf", "aclfile users\nlogfile out\npidfile pid\nunixsocket clients\n");
        folder.Write("users", "user default on >hunter2 ~* &* +@all\n");
        Array.ForEach(["out", "out.1.gz", "pid"], name => folder.Write(name, "of Redis"));
        var file = folder.Write("main", $"dir {folder.Path}\nport 0\ninclude conf.d/*\n");

        await using var server = Testing.HoldfastProcess.Start(
            folder.Path,
            ["serve", "--redis-server", file],
            ("HOLDFAST__ADMIN__LISTEN_PORT", "0")
        );
        await Eventually.TrueAsync(
            () => server.HasExited || server.Error.Contains("Ctrl+C", StringComparison.Ordinal),
            "the start"
        );

        Assert.False(server.HasExited, server.Error);
        await using var client = await RedisSocket.ConnectAsync(new Uri($"unix://{folder.Combine("clients")}"));
        Assert.Equal("+OK\r\n", await client.AskAsync("AUTH", "hunter2"));
        Assert.Equal("+OK\r\n", await client.AskAsync("SET", "sess:1", "in"));
        Assert.True(File.Exists(folder.Combine("FORMAT")));
    }

    private static async Task<string[]> ReadSettingsAsync(RealRedis redis, string pattern)
    {
        var cli = await ForeignProgram.RunAsync(
            ".",
            "redis-cli",
            "-2",
            "--json",
            "-p",
            $"{redis.Address.Port}",
            "CONFIG",
            "GET",
            pattern
        );
        return System.Text.Json.JsonSerializer.Deserialize<string[]>(cli.Printed)!;
    }
}
