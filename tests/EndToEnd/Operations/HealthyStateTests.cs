using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Holdfast.Acceptance.Move;
using Holdfast.Acceptance.Postgres;
using Holdfast.Acceptance.Proxying;
using Holdfast.Admin;
using Xunit;

namespace Holdfast.Acceptance.Operations;

/// <summary>HEALTHY means that no user is hurt, and that maintenance may begin.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class HealthyStateTests : IAsyncDisposable
{
    private const string Password = "a-long-password-for-this-test";
    private static readonly (string, string) s_password = ("HOLDFAST__REDIS__PASSWORD", Password);
    private static readonly (string, string) s_fewConnections = ("HOLDFAST__LIMITS__MAX_CONNECTIONS", "20");

    private readonly TemporaryFolder _folder = new();
    private readonly HttpClient _http = new();
    private readonly List<RedisSocket> _held = [];

    [Fact]
    public async Task A_dead_instance_is_degraded_a_retired_one_is_not_and_the_last_one_may_never_stop()
    {
        await using var postgres = await RealPostgres.StartPrimaryAsync();
        var url = RealPostgres.UrlOf(postgres.Address);
        (string, string)[] place =
        [
            ("HOLDFAST__LISTEN_PORT", $"{Ports.Free()}"),
            ("HOLDFAST__REDIS__LISTEN_PORT", $"{Ports.Free()}"),
        ];
        await using var first = await HoldfastProcess.StartOnPostgresAsync(url);
        await using var second = await HoldfastProcess.StartOnPostgresAsync(url, place);
        await using var proxy = await ProxyProcess.StartAsync([first.Redis!, second.Redis!]);
        Assert.Equal(0, (await first.RunAsync("status", "--redundant", "--wait", "10m")).ExitCode);

        second.Signal(HoldfastProcess.SigStop);
        await UntilAsync("^Degraded .*does not answer", first, proxy);
        second.Signal(HoldfastProcess.SigCont);
        await UntilAsync("^Healthy", first, proxy);

        second.Signal(HoldfastProcess.SigKill);
        await UntilAsync("^Degraded .*(Restart it|Check that it runs)", first, proxy);
        Assert.Equal(75, (await first.RunAsync("status", "--redundant")).ExitCode);
        await using var again = await HoldfastProcess.StartOnPostgresAsync(url, place);
        await UntilAsync("^Healthy", first, proxy);

        again.Signal(HoldfastProcess.SigTerm);
        await again.WaitForExitAsync();
        await PeerTests.UntilStatesAsync(first, "Serving");
        await UntilAsync("^Healthy", first, proxy);
        Assert.Equal(75, (await first.RunAsync("status", "--redundant")).ExitCode);
        Assert.Equal(75, (await proxy.RunStatusAsync("--redundant")).ExitCode);
    }

    [Fact]
    public async Task A_proxy_is_degraded_while_its_writes_fail()
    {
        await using var postgres = await RealPostgres.StartPrimaryAsync();
        await using var instance = await HoldfastProcess.StartOnPostgresAsync(RealPostgres.UrlOf(postgres.Address));
        await using var proxy = await ProxyProcess.StartAsync([instance.Redis!]);

        await postgres.AskAsync("ALTER SYSTEM SET default_transaction_read_only = on");
        await postgres.AskAsync("SELECT pg_reload_conf()");
        await UntilAsync("^Degraded .*writes fail.*read.only", instance, proxy);

        await postgres.SetAsync("default_transaction_read_only", "off");
        await UntilAsync("^Healthy", instance, proxy);
    }

    [Theory]
    [InlineData("max_connections", "20")]
    [InlineData("max_connections_per_client", "100")]
    public async Task Connections_that_leak_at_an_instance_degrade_it_and_its_proxy(string limit, string total)
    {
        await using var instance = await StartAsync(
            ("HOLDFAST__LIMITS__MAX_CONNECTIONS", total),
            ("HOLDFAST__LIMITS__MAX_CONNECTIONS_PER_CLIENT", "20")
        );
        await using var proxy = await ProxyProcess.StartAsync([instance.Redis!]);

        await UntilAsync($@"^Degraded .*limits.{limit} \(20\).* from 127.0.0.1.*leaks", instance, proxy, () =>
            HoldAsync(instance.Redis!, "PING")
        );

        await ReleaseAsync();
        await UntilAsync("^Healthy", instance, proxy);
    }

    [Fact]
    public async Task Connections_that_leak_at_a_proxy_degrade_it()
    {
        await using var instance = await StartAsync(s_password);
        await using var proxy = await ProxyProcess.StartAsync([instance.Redis!], s_fewConnections);

        await UntilAsync("^Degraded New connections are refused", null, proxy, () => HoldAsync(proxy.Redis, "AUTH", Password));
        Assert.StartsWith("DEGRADED", (await proxy.RunStatusAsync()).Output, StringComparison.Ordinal);

        await ReleaseAsync();
        await UntilAsync("^Healthy", instance, proxy);
    }

    [Fact]
    public async Task Held_connections_count_only_with_a_login_and_never_lock_out_the_status()
    {
        await using var instance = await StartAsync(s_password, s_fewConnections);

        await UntilAsync("^Healthy .*unauthenticated connections", instance, null, () => HoldAsync(instance.Redis!, "PING"));
        await ReleaseAsync();

        // The instance frees the old places one by one. Only a limit that is completely full stays degraded without new refusals.
        for (var count = 0; count < 10; count++) // one address may have half of the 20 connections
        {
            await Eventually.TrueAsync(
                async () => await HoldAsync(instance.Redis!, "AUTH", Password) == "+OK\r\n",
                "a free place"
            );
        }

        await UntilAsync("^Degraded New connections", instance, null);
        for (var count = 0; count < 110; count++)
        {
            _held.Add(await RedisSocket.ConnectAsync(new($"redis://{instance.Admin.Authority}")));
        }

        Assert.StartsWith("DEGRADED", (await instance.RunAsync("status")).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Leaked_HTTP_connections_with_a_login_count_too()
    {
        await using var instance = await StartAsync(s_password, s_fewConnections);
        var request = $"GET /sessions/v1/k HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer {Password}\r\n\r\n";

        await UntilAsync("^Degraded New connections", instance, null, async () =>
        {
            _held.Add(await RedisSocket.ConnectAsync(new($"redis://{instance.Root.Authority}")));
            await _held[^1].SendAsync(request);
        });
    }

    [Fact]
    public async Task A_flush_through_a_proxy_degrades_both_and_only_the_instance_names_the_client()
    {
        await using var instance = await StartAsync(s_password, ("HOLDFAST__REDIS__ALLOW_FLUSH", "true"));
        await using var proxy = await ProxyProcess.StartAsync([instance.Redis!]);
        await using var site = await RedisSocket.ConnectAsync(proxy.Redis);
        string[] keys = [.. Enumerable.Range(0, 100).Select(_ => $"sess:{RandomNumberGenerator.GetHexString(32)}")];
        await site.PipelineAsync([$"AUTH {Password}", .. keys.Select(key => $"SET {key} {new string('v', 100)} EX 3600")]);
        var warm = TimeProvider.System.GetUtcNow().AddMinutes(2); // the alarm is promised from then on
        await Eventually.TrueAsync(
            async () =>
            {
                await BrowseAsync();
                return (await proxy.ReadStatusAsync()).Users is { InUse: 100 } && TimeProvider.System.GetUtcNow() > warm;
            },
            "sessions in use"
        );

        await site.AskAsync("FLUSHDB");

        await UntilAsync("^Degraded .*flush", instance, proxy, BrowseAsync);
        var (own, ofProxy) = ((await instance.RunAsync("status")).Output, (await proxy.RunStatusAsync()).Output);
        TestContext.Current.TestOutputHelper?.WriteLine(own + ofProxy);
        Assert.Matches(@"127.0.0.1\s+through\s+the\s+proxy", own);
        Assert.DoesNotMatch("through|default", ofProxy);
        Assert.Contains("sessions in use: at least ", ofProxy, StringComparison.Ordinal);
        Assert.All([own, ofProxy], text =>
            Assert.Matches(@"sessions in use: .*\n(application .*\n( .*\n)*)*.*logins: .*\nmisses .*\nflush ", text)
        );

        Task BrowseAsync() => site.PipelineAsync([.. keys.Select(key => $"GET {key}")]);
    }

    [Fact]
    public async Task A_refused_worker_is_degraded_but_strangers_probes_and_a_typo_are_not()
    {
        await using var instance = await StartAsync(s_password);
        await using var proxy = await ProxyProcess.StartAsync([instance.Redis!]);
        await using var worker = await RedisSocket.ConnectAsync(proxy.Redis);
        await worker.PipelineAsync($"AUTH {Password}", "GTE key");

        await UntilAsync("^Degraded .*again and again.*BRPOP. Use Redis", instance, proxy, async () =>
        {
            await MakeNoiseAsync();
            await worker.AskAsync("BRPOP", "queue", "1");
        });
        Assert.DoesNotContain("through the proxy", (await proxy.ReadStatusAsync()).Summary, StringComparison.Ordinal);

        await UntilAsync("^Healthy", instance, proxy, MakeNoiseAsync);

        async Task MakeNoiseAsync()
        {
            await worker.PipelineAsync(
                "CLIENT TRACKING on",
                "CLIENT MAINT_NOTIFICATIONS on",
                "CONFIG SET timeout 0",
                "ACL WHOAMI"
            );
            await HoldAsync(instance.Redis!, "BRPOP", "queue", "1");
            await HoldAsync(proxy.Redis, "BRPOP", "queue", "1");
            await ReleaseAsync();
        }
    }

    [Fact]
    public async Task An_application_with_a_wrong_password_is_degraded_until_it_logs_in_again()
    {
        await using var instance = await StartAsync(s_password);
        await using var proxy = await ProxyProcess.StartAsync([instance.Redis!]);
        await LoadPageAsync(Password);

        await UntilAsync("^Degraded .*used to be admitted", instance, proxy, () => LoadPageAsync("the-old-password"));

        await UntilAsync("^Healthy", instance, proxy, () => LoadPageAsync(Password));

        async Task LoadPageAsync(string password)
        {
            await using var page = await RedisSocket.ConnectAsync(proxy.Redis);
            await page.PipelineAsync($"AUTH {password}", "GET session");
        }
    }

    [Fact]
    public async Task An_application_with_a_wrong_token_over_HTTP_is_degraded_too()
    {
        await using var instance = await StartAsync(s_password);
        await LoadPageAsync(Password);

        await UntilAsync("^Degraded .*used to be admitted", instance, null, () => LoadPageAsync("the-old-password"));

        await UntilAsync("^Healthy", instance, null, () => LoadPageAsync(Password));

        async Task LoadPageAsync(string token)
        {
            using HttpRequestMessage request = new(HttpMethod.Get, new Uri(instance.Root, "sessions/v1/k"));
            request.Headers.Authorization = new("Bearer", token);
            using var response = await _http.SendAsync(request);
        }
    }

    [Fact]
    public async Task A_refused_SCAN_counts_only_from_a_client_that_has_written()
    {
        await using var instance = await StartAsync();
        for (var click = 0; click < 6; click++)
        {
            await ScanAfterAsync("PING");
            await Task.Delay(TimeSpan.FromSeconds(1.1), TimeProvider.System);
        }

        var status = await ReadAsync(instance);
        Assert.Equal((Engines.StatusHealth.Healthy, 6), (status.Health, Assert.Single(status.Refusals).Count));

        await UntilAsync("^Degraded .*again and again", instance, null, () => ScanAfterAsync("SET", "session", "in"));

        // A refused SCAN closes its connection.
        async Task ScanAfterAsync(params string[] command)
        {
            await using var client = await RedisSocket.ConnectAsync(instance.Redis!);
            await client.AskAsync(command);
            Assert.StartsWith("-ERR", await client.AskAsync("SCAN", "0"));
        }
    }

    [Fact]
    public async Task An_instance_names_each_client_of_a_reused_link_and_accepts_only_an_address()
    {
        await using var instance = await StartAsync();
        await using var proxy = await ProxyProcess.StartAsync([instance.Redis!]);
        foreach (var address in (string[])["127.0.0.5", "127.0.0.6", "127.0.0.6"])
        {
            await Eventually.TrueAsync(async () => (await proxy.ReadStatusAsync()).Counts.Clients == 0, "an idle link");
            using TcpClient socket = new(System.Net.IPEndPoint.Parse(address));
            await socket.ConnectAsync(proxy.Redis.Host, proxy.Redis.Port);
            await using RedisSocket client = new(socket.GetStream());
            await client.PipelineAsync("SELECT 1", "PROXY CLIENT 127.0.0.7", "MONITOR");

            Assert.Equal($"{address} through the proxy 127.0.0.1", (await ReadAsync(instance)).Refusals[0].LastClient);
        }

        await using var link = await RedisSocket.ConnectAsync(instance.Redis!);
        Assert.Equal(
            "-ERR syntax error",
            (await link.PipelineAsync($"HELLO PROXY {new string('a', 32)}", "PROXY CLIENT web1"))[1]
        );
    }

    [Fact]
    public async Task A_peer_whose_clients_fail_is_no_redundancy_until_they_are_served_again()
    {
        await using var postgres = await RealPostgres.StartPrimaryAsync();
        var url = RealPostgres.UrlOf(postgres.Address);
        await using var first = await HoldfastProcess.StartOnPostgresAsync(url);
        await using var second = await HoldfastProcess.StartOnPostgresAsync(url);
        await using var worker = await RedisSocket.ConnectAsync(second.Redis!);

        await UntilAsync("^Degraded .*fails requests of its clients", first, null, () => worker.AskAsync("BRPOP", "queue", "1"));

        Assert.Equal(0, (await first.RunAsync("status", "--redundant", "--wait", "10m")).ExitCode);
        await UntilAsync("^Healthy", second, null);
    }

    public async ValueTask DisposeAsync()
    {
        await ReleaseAsync();
        _http.Dispose();
        _folder.Dispose();
    }

    private Task<HoldfastProcess> StartAsync(params (string, string)[] environment) =>
        HoldfastProcess.StartAsync(_folder.Combine("data"), environment: [("HOLDFAST__REDIS__LISTEN_PORT", "0"), .. environment]);

    private async Task<StatusView> ReadAsync(HoldfastProcess instance) =>
        (await _http.GetFromJsonAsync(new Uri(instance.Admin, AdminApi.Status.Path), AdminJson.Default.StatusView))!;

    /// <summary>Waits until the state, the summary and the warnings of both servers match.</summary>
    private Task UntilAsync(string pattern, HoldfastProcess? instance, ProxyProcess? proxy, Func<Task>? meanwhile = null)
    {
        HashSet<string> seen = [];
        return Eventually.TrueAsync(
            async () =>
            {
                await (meanwhile?.Invoke() ?? Task.CompletedTask);
                var own = instance is null ? null : await ReadAsync(instance);
                var ofProxy = proxy is null ? null : await proxy.ReadStatusAsync();
                return (own is null || Matches($"{own.Health} {own.Summary} {string.Join(' ', own.Warnings)}"))
                    && (ofProxy is null || Matches($"{ofProxy.Health} {ofProxy.Summary}"));
            },
            pattern
        );

        bool Matches(string status)
        {
            if (seen.Add(status))
            {
                TestContext.Current.TestOutputHelper?.WriteLine($"status: {status}");
            }

            return Regex.IsMatch(status, pattern);
        }
    }

    private async Task<string?> HoldAsync(Uri server, params string[] command)
    {
        try
        {
            _held.Add(await RedisSocket.ConnectAsync(server));
            return await _held[^1].AskAsync(command);
        }
        catch (Exception refused) when (refused is IOException or SocketException)
        {
            return null; // the limit is reached
        }
    }

    private async Task ReleaseAsync()
    {
        await Task.WhenAll(_held.Select(socket => socket.DisposeAsync().AsTask()));
        _held.Clear();
    }
}
