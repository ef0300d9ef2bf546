using System.Globalization;
using System.Net.NetworkInformation;
using System.Text.RegularExpressions;
using Xunit;

namespace Holdfast.Acceptance.Redis;

/// <summary>The tools of Redis's operators work, and nothing that they send by themselves counts as a refusal.</summary>
public sealed class RedisToolTests : IAsyncLifetime
{
    private const string Cli = "/usr/bin/redis-cli";

    private readonly TemporaryFolder _folder = new();
    private readonly HttpClient _http = new();
    private HoldfastProcess _store = null!;

    private string Port => _store.Redis!.Port.ToString(CultureInfo.InvariantCulture);

    public async ValueTask InitializeAsync()
    {
        (string, string)[] environment =
        [
            ("HOLDFAST__REDIS__LISTEN_PORT", "0"),
            ("HOLDFAST__LISTING__KEY_FILE", _folder.Write("listing.key", new string('s', 32))),
        ];
        _store = await HoldfastProcess.StartAsync(_folder.Combine("data"), "relaxed", environment: environment);
    }

    public async ValueTask DisposeAsync()
    {
        await _store.DisposeAsync();
        _http.Dispose();
        _folder.Dispose();
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Redis_cli_loads_lists_measures_and_watches()
    {
        ForeignProgram.SkipUnlessInstalled(Cli, "/usr/bin/script");
        var cli = $"{Cli} -h 127.0.0.1 -p {Port}";
        var commands = Enumerable.Range(0, 300).Select(number => RedisSocket.Encode("SET", $"sess:{number}", "v"));
        _folder.Write("commands", $"{string.Concat(commands)}RPUSH ring a b c\r\n");

        Assert.Contains("errors: 0, replies: 301", await RunAsync($"{cli} --pipe --pipe-timeout 0 < commands"));
        Assert.Equal(300, Regex.Count(await RunAsync($"{cli} --scan --pattern 'sess:*'"), @"sess:\d+"));
        Assert.Matches("Biggest +list found .*ring.* has 3 items", await RunAsync($"{cli} --bigkeys"));
        Assert.Matches("Biggest +list found .*ring.* has 23 bytes", await RunAsync($"{cli} --memkeys"));

        // redis-cli writes at once, and asks for the descriptions of the commands, only on a terminal.
        using (var stat = OnTerminal($"{cli} --stat"))
        {
            const string Line = @"\n301 +[\d.]+[MG] +\d +0 +\d+ \(\+0\) +\d+ *\n";
            await Eventually.TrueAsync(() => Regex.IsMatch(stat.Printed, Line), "a line of --stat");
        }

        using (var prompt = OnTerminal(cli))
        {
            await prompt.SayAsync("help get");
            await Eventually.TrueAsync(() => prompt.Printed.Contains("redis.io/commands/get"), "the help of GET");
        }

        await AssertNoRefusalAsync();
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Haproxy_finds_the_primary_with_its_tcp_check()
    {
        ForeignProgram.SkipUnlessInstalled("/usr/sbin/haproxy");
        var configuration = $"""
            defaults
              mode tcp
              timeout connect 10m
              timeout client 10m
              timeout server 10m
            listen sessions
              bind {_folder.Combine("proxy.sock")}
              option log-health-checks
              option tcp-check
              tcp-check send PING\r\n
              tcp-check expect string +PONG
              tcp-check send info\ replication\r\n
              tcp-check expect string role:master
              tcp-check send QUIT\r\n
              tcp-check expect string +OK
              server holdfast 127.0.0.1:{Port} check inter 1s

            """;
        _folder.Write("haproxy.cfg", configuration);
        using var haproxy = ForeignProgram.Start(_folder.Path, "/usr/sbin/haproxy", ["-db", "-f", "haproxy.cfg"]);

        await Eventually.TrueAsync(() => haproxy.HasExited || haproxy.Printed.Contains("succeeded"), "a good check");

        Assert.Contains("sessions/holdfast succeeded, reason: Layer7 check passed", haproxy.Printed);
        await AssertNoRefusalAsync();
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task Redis_exporter_reads_true_figures()
    {
        const string Exporter = "/usr/bin/prometheus-redis-exporter";
        ForeignProgram.SkipUnlessInstalled(Exporter);
        await using var client = await RedisSocket.ConnectAsync(_store.Redis!);
        await client.AskAsync("SETEX", "k", "9000", "v");
        await client.AskAsync("GET", "k");
        var port = Ports.Free();
        string[] arguments =
        [
            $"-redis.addr=127.0.0.1:{Port}",
            $"-web.listen-address=127.0.0.1:{port}",
            "-connection-timeout=10m",
        ];
        using var exporter = ForeignProgram.Start(_folder.Path, Exporter, arguments);
        await Eventually.TrueAsync(
            () => IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Any(listener => listener.Port == port),
            "redis_exporter"
        );

        var metrics = await _http.GetStringAsync(
            new Uri($"http://127.0.0.1:{port}/metrics"),
            TestContext.Current.CancellationToken
        );

        string[] lines =
        [
            "redis_up 1",
            "redis_connected_clients 2",
            "redis_keyspace_hits_total 1",
            "redis_db_keys{db=\"db0\"} 1",
            "redis_db_keys_expiring{db=\"db0\"} 1",
            "redis_commands_total{cmd=\"get\"} 1",
        ];
        Assert.All(lines, line => Assert.Contains($"\n{line}\n", metrics));
        Assert.DoesNotContain("level=error", exporter.Printed);
        await AssertNoRefusalAsync();
    }

    private async Task<string> RunAsync(string line)
    {
        var (succeeded, printed) = await ForeignProgram.RunAsync(_folder.Path, "sh", "-c", line);
        Assert.True(succeeded, printed);
        return printed;
    }

    /// <summary>With a dumb terminal, redis-cli does not ask for the position of the cursor.</summary>
    private ForeignProgram OnTerminal(string line) =>
        ForeignProgram.Start(
            _folder.Path,
            "/usr/bin/script",
            ["-qec", line, "/dev/null"],
            ("TERM", "dumb"),
            ("REDISCLI_HISTFILE", "/dev/null")
        );

    private async Task AssertNoRefusalAsync()
    {
        var metrics = await _http.GetStringAsync(new Uri(_store.Admin, "/metrics"));
        Assert.Equal(3, Regex.Count(metrics, @"holdfast_refusals_total\{.*\} 0\b"));
    }
}
