using Xunit;

namespace Holdfast.Acceptance.GameDay.Machines;

/// <summary>Runs the commands of docs/operate/one-machine.md on a small Debian, whose site has had its sessions in Redis.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
[Collection(nameof(WholeDayTests))]
public sealed class OneMachineTests : IAsyncDisposable
{
    private const string Ask = "REDISCLI_AUTH=$(sudo cut -d= -f2 /etc/holdfast/environment) redis-cli -p 6378";
    private const string Session = ":1:django.contrib.sessions.cache0123456789abcdefghijklmnopqrstuv";

    private readonly Rack _rack = new();

    public ValueTask DisposeAsync() => _rack.DisposeAsync();

    [Fact]
    public async Task The_guide_leads_to_a_site_that_keeps_both_promises_and_has_alerts_and_backups()
    {
        var (install, move, alerts) = (
            Manual.OneMachine("Install"),
            Manual.OneMachine("Move in from Redis"),
            Manual.OneMachine("Start the alerts")
        );
        await _rack.StartAsync(13, ofStores: ShippedSite.Packages, ofWeb: ShippedSite.WebPackages);
        _rack.Share(await DebianPackage.CurrentAsync());
        await _rack.ShareFolderAsync("ops");
        await RunAsync($"redis-cli SET {Session} alice EX 3600");

        await RunAsync(string.Join('\n', [.. install[1..4], move[0], install[4], move[1]]));
        await RunAsync("sudo systemctl stop redis-server");
        Assert.Equal("alice", await RunAsync($"{Ask} GET {Session}"));

        await RunAsync(install[5]);
        Assert.Equal("alice", await RunAsync($"{Ask} GET {Session}"));
        Assert.StartsWith("NOAUTH", await RunAsync($"redis-cli -p 6378 GET {Session}"), StringComparison.Ordinal);
        Assert.StartsWith("NOPERM", await RunAsync($"{Ask} FLUSHDB"), StringComparison.Ordinal);

        await RunAsync(string.Join('\n', alerts));
        await _rack.UntilAsync(Rack.Web, "promtool query instant http://127.0.0.1:9090 'sum(up)' | grep -q '=> 2 '");
        await _rack.UntilAsync(Rack.Web, "amtool --alertmanager.url http://127.0.0.1:9093 alert | grep -q Watchdog");
        await _rack.UntilAsync(Rack.Web, "ls /var/lib/holdfast/backups/*/BACKUP");

        // The new package has the version of the old one.
        await _rack.RunAsync(Rack.Web, "echo 'APT::Get::ReInstall \"true\";' >/etc/apt/apt.conf.d/again");
        await RunAsync(Manual.OneMachine("Upgrade")[0]);
        Assert.Equal("alice", await RunAsync($"{Ask} GET {Session}"));

        await RunAsync($"{Ask} DEL {Session}; {Ask} SET {Session} alice EX 3600");
        Assert.Equal("0", await RunAsync($"{Ask} EXISTS {Session}"));
    }

    private Task<string> RunAsync(string commands) => _rack.OperateAsync(Rack.Web, commands);
}
