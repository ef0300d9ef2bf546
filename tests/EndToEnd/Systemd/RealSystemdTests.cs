using Xunit;

namespace Holdfast.Acceptance.Systemd;

/// <summary>The ports under a real systemd, with the shipped units.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class RealSystemdTests : IDisposable
{
    private readonly ManagedService _service = new();

    public void Dispose() => _service.Dispose();

    [Fact]
    public async Task Clients_wait_through_a_restart_a_crash_and_an_upgrade_and_a_stopped_service_refuses_them()
    {
        await using RealSystemd systemd = await ServeAsync();

        await _service.AssertClientsWaitAsync(systemd, isCrash: false);
        await _service.AssertClientsWaitAsync(systemd, isCrash: true);
        await systemd.RunAsync("daemon-reload"); // as the package does before it restarts the service
        await _service.AssertClientsWaitAsync(systemd, isCrash: false, meanwhile: () => systemd.RunAsync("daemon-reload"));
        await systemd.WaitUntilAsync("NFileDescriptorStore", "2");

        await systemd.RunAsync("stop", "holdfast");
        await _service.WaitUntilRefusedAsync();
    }

    [Fact]
    public async Task Changed_ports_take_effect_and_stay_open()
    {
        await using RealSystemd systemd = await ServeAsync();

        await _service.AssertChangesTakeEffectAsync(systemd);
        await _service.AssertClientsWaitAsync(systemd, isCrash: false);
        await systemd.WaitUntilAsync("NFileDescriptorStore", "2");
    }

    [Fact]
    public async Task A_service_that_cannot_start_refuses_clients_and_returns_by_itself()
    {
        await using RealSystemd systemd = await ServeAsync();

        await _service.AssertFailedStartEndsWaitingAsync(systemd);
        await systemd.WaitUntilAsync("NFileDescriptorStore", "0");

        File.Delete(Path.Combine(_service.Folder, "not-a-folder"));
        await systemd.WaitUntilAsync("NFileDescriptorStore", "2");
    }

    [Fact]
    public async Task A_wrong_configuration_closes_the_ports()
    {
        await using RealSystemd systemd = await ServeAsync();
        _service.Configure(more: "default_ttl: soon");

        await systemd.RunAsync("restart", "--no-block", "holdfast");

        await systemd.WaitUntilAsync("ActiveState", "failed");
        await _service.WaitUntilRefusedAsync();
    }

    [Fact]
    public async Task The_socket_unit_holds_the_port_of_HTTP_and_the_store_that_of_Redis_until_the_package_is_removed()
    {
        string unit = await File.ReadAllTextAsync(RepositoryRoot.Combine("ops", "systemd", "holdfast.socket"));
        await File.WriteAllTextAsync(
            Path.Combine(Directory.CreateDirectory(Path.Combine(_service.Folder, "units")).FullName, "holdfast.socket"),
            unit.Replace(":8080", $":{_service.HttpPort}", StringComparison.Ordinal)
        );
        await using RealSystemd systemd = await RealSystemd.BootAsync(_service.Folder);
        await systemd.RunAsync("start", "holdfast.socket");
        await ManagedService.ServeAsync(systemd);

        await _service.AssertClientsWaitAsync(systemd, isCrash: false);
        await _service.AssertClientsWaitAsync(systemd, isCrash: true);
        await systemd.WaitUntilAsync("NFileDescriptorStore", "1");
        Assert.DoesNotContain("no setting names it", systemd.Log, StringComparison.Ordinal);

        File.Copy(
            RepositoryRoot.Combine("ops", "systemd", "holdfast-proxy.socket"),
            Path.Combine(_service.Folder, "units", "holdfast-proxy.socket")
        );
        await systemd.RunCommandsOfAsync(await File.ReadAllTextAsync(RepositoryRoot.Combine("ops", "debian", "prerm")));
        Assert.Equal("inactive", await systemd.RunAsync("show", "--value", "--property=ActiveState", "holdfast.socket"));
        await _service.WaitUntilRefusedAsync();
    }

    [Fact]
    public async Task The_list_of_writers_names_the_user_of_a_client_on_the_Unix_socket()
    {
        await ForeignProgram.RequireAsync("redis-cli", "--version");
        int admin = Ports.Free();
        _service.Configure(more: "redis.socket: redis.sock\nredis.socket_mode: '666'", adminPort: admin);
        File.SetUnixFileMode(_service.Folder, File.GetUnixFileMode(_service.Folder) | UnixFileMode.OtherExecute);
        await using RealSystemd systemd = await ServeAsync();

        var (_, printed) = await ForeignProgram.RunAsync(
            _service.Folder,
            "setpriv",
            ["--reuid=33", "--regid=33", "--clear-groups", "redis-cli", "-s", "redis.sock", "SET", "session", "alice"]
        );

        Assert.Equal("OK", printed.Trim());
        using HttpClient http = new();
        Assert.Contains(
            "Unix socket, uid 33",
            await http.GetStringAsync(new Uri($"http://127.0.0.1:{admin}/admin/requests")),
            StringComparison.Ordinal
        );
    }

    private async Task<RealSystemd> ServeAsync()
    {
        RealSystemd systemd = await RealSystemd.BootAsync(_service.Folder);
        await ManagedService.ServeAsync(systemd);
        return systemd;
    }
}
