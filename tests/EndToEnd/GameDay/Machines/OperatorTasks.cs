using Xunit;

namespace Holdfast.Acceptance.GameDay.Machines;

/// <summary>The tasks of docs/operate/three-machines.md, by the commands of that page.</summary>
internal static class OperatorTasks
{
    private const string Passwords = "holdfast-setup/secrets/redis-password";

    /// <summary>The last step renews the certificates, which must take back none of the earlier ones.</summary>
    public static async Task ChangeAndRenewAsync(ShippedSite site)
    {
        var passwords = Manual.Years("Change a password");
        await site.RunAsync(Manual.Years("Change a setting")[0]);
        await site.RunAsync($"cp -a holdfast-setup older-copy\n{passwords[0]}");
        var added = await site.RunAsync($"tail -n 1 {Passwords}");
        Assert.Contains("NOPERM", await AskProxyAsync(site, added, "FLUSHDB"), StringComparison.Ordinal);
        Assert.Contains("from a newer copy", await site.RunAsync("! sh older-copy/apply 2>&1"), StringComparison.Ordinal);
        Assert.Contains(
            "from a newer copy",
            await site.RunAsync("! sh older-copy/apply --replace store2 2>&1"),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "cannot change",
            await site.RunAsync(
                "openssl rand -hex 32 >older-copy/secrets/postgres-password; ! sh older-copy/apply --overwrite 2>&1"
            ),
            StringComparison.Ordinal
        );

        Assert.Contains(
            "would be locked out",
            await site.RunAsync("cp -a holdfast-setup slip; echo other >slip/secrets/redis-password; ! sh slip/apply 2>&1"),
            StringComparison.Ordinal
        );

        // The applications cannot change their password, so it is the new one that goes. To repeat that step does no harm.
        await site.RunAsync($"tac {Passwords} >turned; mv turned {Passwords}\n{passwords[1]}\n{passwords[1]}");
        const string Fingerprints = "sudo cat /etc/holdfast/cert.pem /etc/patroni/cert.pem | cksum";
        var before = await site.RunAsync(Fingerprints);
        await site.RunAsync(
            $"rm holdfast-setup/secrets/*/*.pem holdfast-setup/secrets/holdfast-proxy.pem\n{Manual.Years("Renew the certificates")[0]}"
        );

        Assert.NotEqual(before, await site.RunAsync(Fingerprints));
        Assert.Contains("WRONGPASS", await AskProxyAsync(site, added, "PING"), StringComparison.Ordinal);
        Assert.Contains("NOPERM", await AskProxyAsync(site, site.Redis.UserInfo[1..], "FLUSHDB"), StringComparison.Ordinal);
        var change = await site.RunAsync(
            "sudo curl -s --cacert /etc/holdfast/ca.pem --cert /etc/holdfast/cert.pem --key /etc/holdfast/key.pem "
                + "-w '%{http_code}' -X POST https://store1:8008/reload || true"
        );
        Assert.DoesNotContain("202", change, StringComparison.Ordinal); // Holdfast's own key has no rights in Patroni
    }

    public static async Task AddWebServerAsync(ShippedSite site)
    {
        var alerts = Manual.FirstDay("Start the alerts");
        await site.Rack.OperateAsync(Rack.Web, alerts[0]);
        await site.RunAsync($"echo '# my receivers' >>holdfast-setup/prometheus/alertmanager.yml\n{alerts[1]}");
        await site.RunAsync(Manual.Years("Add a web server")[0]);

        // Three jobs of the three machines, and three web servers.
        await site.Rack.UntilAsync(
            Rack.Web,
            "promtool query instant http://127.0.0.1:9090 'sum(up{job=~\"holdfast.*\"})' | grep -q '=> 12 '"
        );
        await site.Rack.UntilAsync(Rack.Web, "amtool --alertmanager.url http://127.0.0.1:9093 alert | grep -q Watchdog");
        Assert.Contains(
            "run it on the machine of an instance",
            await site.Rack.OperateAsync(Rack.Web, "! holdfast sessions why some-key 2>&1"),
            StringComparison.Ordinal
        );
    }

    public static async Task UpgradeAsync(ShippedSite site)
    {
        var steps = Manual.Years("Upgrade Holdfast");
        site.Rack.Share(await DebianPackage.CurrentAsync());
        foreach (var machine in Rack.Stores.Append(Rack.Web))
        {
            // The new package may have the version of the old one.
            await site.Rack.RunAsync(machine, "echo 'APT::Get::ReInstall \"true\";' >/etc/apt/apt.conf.d/again");
            await site.Rack.OperateAsync(machine, machine == Rack.Web ? Manual.FirstDay("Install")[3] : steps[0]);
            await site.Rack.RunAsync(machine, "rm /etc/apt/apt.conf.d/again");
        }

        await site.RunAsync(steps[1]);
        await site.Rack.UntilAsync(Rack.Web, "holdfast status --proxy --json | grep -q 'still runs the earlier one'");
    }

    /// <summary>The machines get the versions that they have. Their records call those older, so the real scripts of an upgrade run.</summary>
    public static async Task UpgradeDebianAsync(ShippedSite site)
    {
        const string Outdate = """
            for name in $(sed -n 's/^Package: //p' /var/upgrades/Packages); do
              sed -i "/^Package: $name$/,/^$/s/^Version: .*/&~/" /var/lib/dpkg/status
            done
            """;
        const string PidOfProxy = "systemctl show -P MainPID holdfast-proxy";
        foreach (var machine in Rack.Stores)
        {
            await site.Rack.RunAsync(machine, Outdate);
            var printed = await site.Rack.OperateAsync(machine, Manual.Years("Upgrade Debian")[0]);
            Assert.Contains("Setting up patroni", printed, StringComparison.Ordinal);
            await site.RebootAsync(machine);
        }

        var proxy = await site.Rack.RunAsync(Rack.Web, PidOfProxy);
        var unattended = await site.Rack.RunAsync(Rack.Web, $"{Outdate}\napt-get update; NEEDRESTART_MODE=a apt-get upgrade");
        Assert.Matches("restarts being deferred:[^$]*holdfast-proxy", unattended);
        Assert.Equal(proxy, await site.Rack.RunAsync(Rack.Web, PidOfProxy));
    }

    public static async Task MoveToNewDebianAsync(ShippedSite site)
    {
        var steps = Manual.Years("A new release of Debian");
        await site.RunAsync(Manual.Years("Change a password")[0]);
        await site.Rack.AddNewStoresAsync(debian: 13, ShippedSite.Packages);
        await Task.WhenAll(Rack.NewStores.Select(site.InstallProgramsAsync));
        site.Stores = Rack.NewStores;
        await site.RunAsync(steps[0]);
        Assert.Contains(
            "runs for another site",
            await site.RunAsync("! sh holdfast-setup/apply --overwrite web1 2>&1"),
            StringComparison.Ordinal
        );
        await site.Balancer.WithoutWebServerAsync(() => site.RunAsync(steps[1]));
        foreach (var old in Rack.Stores)
        {
            await site.Rack.UntilAsync(old, "holdfast status | grep -qE 'line 1.*(connections: 0|not used)'");
        }

        await site.RunAsync(Manual.Years("Move in from Redis")[1]);
        await Task.WhenAll(Rack.Stores.Select(old => site.Rack.DoAsync("kill", old)));
    }

    /// <summary>The old Redis has a password, and a session that no application reads.</summary>
    public static async Task PrepareMoveAsync(ShippedSite site)
    {
        await site.Rack.RunAsync(
            Rack.Web,
            """
            systemd-run --unit old redis-server --port 6390 --requirepass old-password --protected-mode no
            until redis-cli -p 6390 -a old-password SET idle kept | grep -q OK; do sleep 1; done
            """
        );
        await site.RunAsync("echo old-password >holdfast-setup/secrets/move-password");
        await site.RunAsync(Manual.Years("Move in from Redis")[0].Replace("old:6379", "web:6390", StringComparison.Ordinal));
    }

    public static async Task FinishMoveAsync(ShippedSite site)
    {
        await site.RunAsync(Manual.Years("Move in from Redis")[1]);
        await site.Rack.RunAsync(Rack.Web, "systemctl stop old");

        Assert.Equal("kept", await AskProxyAsync(site, site.Redis.UserInfo[1..], "GET idle"));
    }

    /// <summary>The machine that is left is a standby.</summary>
    public static async Task LoseTwoAsync(ShippedSite site)
    {
        var ranked = await site.RankAsync();
        var (left, lost) = (ranked[0], ranked[1..]);
        await Task.WhenAll(lost.Select(machine => site.Rack.DoAsync("erase", machine)));
        foreach (var machine in lost)
        {
            await site.Rack.DoAsync("boot", machine);
        }

        await Task.WhenAll(lost.Select(site.InstallProgramsAsync));
        await site.RunAsync(
            Manual
                .Years("Two machines are lost for good")[0]
                .Replace("--alone store1", $"--alone {left}", StringComparison.Ordinal)
                .Replace("--replace store2 store3", $"--replace {string.Join(' ', lost)}", StringComparison.Ordinal)
        );
    }

    private static Task<string> AskProxyAsync(ShippedSite site, string password, string command) =>
        site.Rack.RunAsync(Rack.Web, $"REDISCLI_AUTH={password} redis-cli {command} 2>&1 || true");
}
