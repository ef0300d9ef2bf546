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

    [Theory]
    [InlineData("@hunter2", "-NOAUTH")]
    [InlineData("", "+PONG")]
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
        await using var client = await RedisSocket.ConnectAsync(new Uri($"redis://127.0.0.1:{port}"));
        using HttpClient http = new();

        var status = await http.GetStringAsync($"http://127.0.0.1:{admin}/admin/status", TestContext.Current.CancellationToken);

        Assert.StartsWith(reply, await client.AskAsync("PING"), StringComparison.Ordinal);
        Assert.Equal("+OK\r\n", await client.AskAsync("AUTH", "default", "@hunter2"));
        Assert.All([status, server.Error], text =>
            Assert.Equal(password == "", text.Contains("set HOLDFAST__REDIS__PASSWORD", StringComparison.Ordinal))
        );
        Assert.DoesNotContain("hunter2", status + server.Output + server.Error, StringComparison.Ordinal);
        Assert.EndsWith("--redis-server", File.ReadAllText($"/proc/{server.Id}/cmdline").TrimEnd('\0'), StringComparison.Ordinal);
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
