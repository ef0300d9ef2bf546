using System.Text.Json;
using Holdfast.Acceptance.GameDay.Users;
using Holdfast.Admin;
using Xunit;

namespace Holdfast.Acceptance.GameDay.Machines;

/// <summary>The set-up of docs/operate/production.md, by the commands of that page.</summary>
internal sealed class ShippedSite : IRackStore
{
    private static readonly string[] s_install = Manual.FirstDay("Install");
    private static readonly string[] s_reboot = Manual.FirstDay("Reboot a machine");

    public Rack Rack { get; } = new();

    /// <summary>The packages of the three machines.</summary>
    public static string[] Packages => [.. Manual.PackagesOf(s_install[0]), "libfaketime"];

    /// <summary>The packages of the web server, which also runs Prometheus.</summary>
    public static string[] WebPackages =>
        [.. Manual.PackagesOf(Manual.FirstDay("Start the alerts")[0]), "curl", "redis-server", "needrestart"];

    /// <summary>The three machines that have the sessions now.</summary>
    public string[] Stores { get; set; } = Rack.Stores;

    /// <summary>The machine with the folder <c>holdfast-setup</c>.</summary>
    public string Home => Stores[0];

    public LoadBalancer Balancer { get; } = new();

    public int Debian { get; init; } = 13;

    /// <summary>True for the package of 0.7.0.</summary>
    public bool IsReleased { get; init; }

    /// <summary>What the operator does before the files are installed.</summary>
    public Func<ShippedSite, Task>? Prepare { get; init; }

    public Uri Redis { get; private set; } = null!;

    public Uri? Sessions => null;

    public async Task StartAsync()
    {
        var package = await (IsReleased ? DebianPackage.ReleasedAsync() : DebianPackage.CurrentAsync());
        await Rack.StartAsync(Debian, ofStores: Packages, ofWeb: WebPackages);
        Rack.Share(package);
        await Rack.RunAsync(Rack.Web, "systemctl disable --now redis-server");
        await Task.WhenAll(Stores.Select(InstallProgramsAsync));
        await Rack.OperateAsync(Rack.Web, s_install[3]);

        // The applications run outside of the web server's network namespace.
        await Rack.RunAsync(Rack.Web, "echo HOLDFAST__REDIS__LISTEN_ADDRESS=0.0.0.0 >>/etc/holdfast/proxy-environment");
        await RunAsync(s_install[1]);
        await (Prepare?.Invoke(this) ?? Task.CompletedTask);
        await RunAsync($"{s_install[2]}\n{s_install[4]}");
        Redis = new($"redis://:{await RunAsync("cat holdfast-setup/secrets/redis-password")}@{Rack.WebAddress}:6379");
        await UntilHealthyAsync();
    }

    /// <summary>Runs commands where the operator works.</summary>
    public Task<string> RunAsync(string commands) => Rack.OperateAsync(Home, commands);

    public Task InstallProgramsAsync(string machine) => Rack.OperateAsync(machine, s_install[0]);

    public async Task<string[]> RankAsync()
    {
        var members = await RunAsync($"{s_reboot[1]} -f json 2>/dev/null");
        string[] roles = ["Replica", "Quorum Standby", "Sync Standby", "Leader"];
        return
        [
            .. from member in JsonElement.Parse(members).EnumerateArray()
            orderby Array.IndexOf(roles, member.GetProperty("Role").GetString())
            select member.GetProperty("Member").GetString(),
        ];
    }

    public Task RebootAsync(string machine) => Rack.RebootAsync(machine, s_reboot[0]);

    public async Task UntilHealthyAsync()
    {
        await Task.WhenAll(Stores.Select(store => Rack.OperateAsync(store, "sudo holdfast-check")));
        await Rack.OperateAsync(Rack.Web, "holdfast status --proxy --wait 5m");
    }

    /// <summary>Waits until a machine's status names a cause. The check before a stop must then fail with it.</summary>
    public async Task UntilNamedAsync(string machine, string cause)
    {
        await Rack.UntilAsync(machine, $"holdfast status --json | grep -qF '{cause}'");
        var printed = await Rack.RunAsync(machine, "! sudo holdfast-check 1s 2>&1");
        Assert.Contains(cause, printed.ReplaceLineEndings(" "), StringComparison.Ordinal);
    }

    public async Task<StatusView[]> ReadStatusesAsync() =>
        Array.ConvertAll(await Task.WhenAll(Stores.Select(store => Rack.RunAsync(store, "holdfast status --json"))), text =>
            JsonSerializer.Deserialize(text, AdminJson.Default.StatusView)!
        );

    public ValueTask DisposeAsync() => Rack.DisposeAsync();
}
