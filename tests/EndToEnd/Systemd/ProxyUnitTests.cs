using System.Globalization;
using System.Net.Sockets;
using Xunit;

namespace Holdfast.Acceptance.Systemd;

/// <summary>The proxy and an instance on one machine, under a real systemd, with the shipped units and the shipped proxy.yaml.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class ProxyUnitTests : IDisposable
{
    private const string Unit = "holdfast-proxy";
    private const string ShippedSocket = "/run/holdfast-proxy.sock";
    private const string Alice = "$5\r\nalice\r\n";

    private readonly ManagedService _instance = new();
    private readonly int _port = Ports.Free();

    private string SocketPath => Path.Combine(_instance.Folder, "proxy.sock");

    public void Dispose() => _instance.Dispose();

    [Fact]
    public async Task Clients_wait_through_a_restart_and_a_crash_of_the_proxy_and_a_stopped_one_refuses_them()
    {
        await using RealSystemd systemd = await ServeAsync();

        foreach (bool isCrash in (bool[])[false, true])
        {
            await systemd.WaitUntilAsync("NFileDescriptorStore", "1");
            await systemd.WaitUntilAsync("SubState", "running");
            await systemd.EndProcessAsync(isCrash);
            await using RedisSocket client = await ConnectAsync();
            await client.SendAsync(RedisSocket.Encode("GET", "session"));
            await systemd.RunAsync("daemon-reload"); // as the package does

            await systemd.StartAsync();

            Assert.Equal(Alice, await client.ReadReplyAsync());
        }

        await systemd.RunAsync("stop", Unit);
        await Eventually.TrueAsync(() => ManagedService.IsRefusedAsync(_port), "a closed port");
        Assert.False(await ManagedService.IsRefusedAsync(_instance.RedisPort));
    }

    [Fact]
    public async Task A_client_keeps_its_connection_through_a_restart_a_crash_and_a_stop_of_the_instance()
    {
        await using RealSystemd systemd = await ServeAsync();
        await using RedisSocket client = await ConnectAsync();
        Assert.Equal(Alice, await client.AskAsync("GET", "session"));

        await systemd.RunAsync("restart", "holdfast");
        Assert.Equal(Alice, await client.AskAsync("GET", "session"));

        await systemd.RunAsync("kill", "--signal=KILL", "holdfast");
        Assert.Equal(Alice, await client.AskAsync("GET", "session"));

        await systemd.RunAsync("stop", "holdfast");
        await client.SendAsync(RedisSocket.Encode("GET", "session"));
        await systemd.RunAsync("start", "holdfast");
        Assert.Equal(Alice, await client.ReadReplyAsync());
    }

    [Fact]
    public async Task The_upgrade_of_the_manual_restarts_the_instance_and_leaves_the_proxy_alone()
    {
        string manual = await File.ReadAllTextAsync(RepositoryRoot.Combine("docs", "operate", "upgrading.md"));
        await using RealSystemd systemd = await ServeAsync();
        long proxyStart = await TimeOfAsync("ActiveEnter", Unit);
        long instanceStart = await TimeOfAsync("ActiveEnter", "holdfast");

        await systemd.RunCommandsOfAsync(manual.Split("### Without apt")[1].Split("\n#")[0]);

        Assert.Equal(proxyStart, await TimeOfAsync("ActiveEnter", Unit));
        Assert.True(await TimeOfAsync("ActiveEnter", "holdfast") > instanceStart);

        async Task<long> TimeOfAsync(string change, string unit) =>
            long.Parse(
                await systemd.RunAsync("show", "--value", $"--property={change}TimestampMonotonic", unit),
                CultureInfo.InvariantCulture
            );
    }

    [Fact]
    public async Task A_wrong_configuration_fails_the_restart_and_closes_the_port()
    {
        await using RealSystemd systemd = await ServeAsync();
        await File.AppendAllTextAsync(Path.Combine(_instance.Folder, "proxy.yaml"), "log_level: loud\n");

        await systemd.RunAsync("restart", "--no-block", Unit);

        await systemd.WaitUntilAsync("ActiveState", "failed");
        await Eventually.TrueAsync(() => ManagedService.IsRefusedAsync(_port), "a closed port");
    }

    [Fact]
    public async Task The_socket_unit_holds_the_Unix_socket_with_its_mode()
    {
        string unit = await File.ReadAllTextAsync(RepositoryRoot.Combine("ops", "systemd", $"{Unit}.socket"));
        await File.WriteAllTextAsync(
            Path.Combine(Directory.CreateDirectory(Path.Combine(_instance.Folder, "units")).FullName, $"{Unit}.socket"),
            unit.Replace(ShippedSocket, SocketPath, StringComparison.Ordinal).Replace("www-data", "0", StringComparison.Ordinal)
        );
        await using RealSystemd systemd = await ServeAsync(hasSocket: true);

        foreach (bool isCrash in (bool[])[false, true])
        {
            await systemd.WaitUntilAsync("SubState", "running");
            await systemd.EndProcessAsync(isCrash);
            using Socket client = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await client.ConnectAsync(new UnixDomainSocketEndPoint(SocketPath));
            await client.SendAsync("GET session\r\n"u8.ToArray());

            await systemd.StartAsync();

            using StreamReader reply = new(new NetworkStream(client));
            Assert.Equal("$5", await reply.ReadLineAsync().WithinLimitAsync());
        }

        Assert.Equal("660", Convert.ToString((int)File.GetUnixFileMode(SocketPath), 8));
        Assert.DoesNotContain("no setting names it", systemd.Log, StringComparison.Ordinal);
        await systemd.RunAsync("stop", $"{Unit}.socket", Unit);
        Assert.False(File.Exists(SocketPath));
    }

    /// <summary>Starts both units, and writes a session through the proxy.</summary>
    private async Task<RealSystemd> ServeAsync(bool hasSocket = false)
    {
        string shipped = await File.ReadAllTextAsync(RepositoryRoot.Combine("ops", "proxy.yaml"));
        Dictionary<string, string> changes = new()
        {
            ["listen_port: 6379"] = $"listen_port: {_port}\n  storage_wait: 3m", // this machine may pause
            ["127.0.0.1:6380"] = $"127.0.0.1:{_instance.RedisPort}",
            ["#admin:"] = "admin: {listen_port: 0}",
            [$"#socket: {ShippedSocket}"] = hasSocket ? $"socket: {SocketPath}" : "",
        };
        Assert.All(changes.Keys, text => Assert.Contains(text, shipped, StringComparison.Ordinal));
        await File.WriteAllTextAsync(
            Path.Combine(_instance.Folder, "proxy.yaml"),
            changes.Aggregate(shipped, (text, change) => text.Replace(change.Key, change.Value, StringComparison.Ordinal))
        );

        RealSystemd systemd = await RealSystemd.BootAsync(_instance.Folder, Unit);
        try
        {
            await systemd.RunAsync(hasSocket ? ["start", $"{Unit}.socket", "holdfast"] : ["start", "holdfast"]);
            await systemd.RunAsync("start", Unit); // returns when the port is open, so the next line does not wait
            await using RedisSocket writer = await ConnectAsync();
            Assert.Equal("+OK\r\n", await writer.AskAsync("SET", "session", "alice"));
            Assert.DoesNotContain("warning: ", systemd.Log, StringComparison.Ordinal);
            return systemd;
        }
        catch
        {
            await systemd.DisposeAsync();
            throw;
        }
    }

    private Task<RedisSocket> ConnectAsync() => RedisSocket.ConnectAsync(new Uri($"tcp://127.0.0.1:{_port}"));
}
