using Holdfast.Acceptance.RealNodes;
using Xunit;

namespace Holdfast.Acceptance.GameDay.Machines;

/// <summary>Faults after which Patroni might never replace a primary. Each is named by the status, and mended by the runbook or by itself.</summary>
internal static class FailoverFaults
{
    private const string Psql = "sudo -u postgres psql -p 5440 -c";
    private const string PidOfPatroni = "systemctl show -P MainPID patroni";

    public static async Task MisconfigureAsync(ShippedSite site)
    {
        await site.RunAsync(Manual.Runbook("PostgreSQL")[0]);
        var (remedies, primary) = (Manual.Runbook("PostgresFailoverUnready"), (await site.RankAsync())[^1]);
        await site.Rack.RunAsync(
            primary,
            $"""{Psql} "ALTER SYSTEM SET synchronous_standby_names = '$({Psql} 'SHOW synchronous_standby_names' -At)'" -c 'SELECT pg_reload_conf()'"""
        );
        await site.UntilNamedAsync(site.Home, $"ALTER SYSTEM has set synchronous_standby_names on {primary}");
        await site.Rack.OperateAsync(primary, remedies[1]);
        await site.UntilHealthyAsync();

        await site.RunAsync("sudo patronictl -c /etc/patroni/config.yml pause");
        await site.UntilNamedAsync(site.Home, "Patroni is paused");
        await site.RunAsync(remedies[0]);
        await site.UntilHealthyAsync();

        await site.RunAsync("sudo patronictl -c /etc/patroni/config.yml edit-config -s maximum_lag_on_failover=null --force");
        await site.UntilNamedAsync(site.Home, "maximum_lag_on_failover");
        await site.RunAsync(remedies[2]);
        await site.UntilHealthyAsync();

        // The standbys keep their open connections, but could not follow a new primary.
        var password = await site.RunAsync("cat holdfast-setup/secrets/replication-password");
        await site.Rack.RunAsync(primary, $"""{Psql} "ALTER ROLE replicator PASSWORD 'another'" """);
        Assert.Contains(
            "new connections of replicator",
            await site.RunAsync("! sudo holdfast-check 2>&1"),
            StringComparison.Ordinal
        );
        await site.Rack.RunAsync(primary, $"""{Psql} "ALTER ROLE replicator PASSWORD '{password}'" """);

        // A standby could not ask for the other one's vote. The primary's own instance sees nothing of that.
        var standby = site.Stores.First(store => store != primary);
        await site.Rack.DoAsync("block", standby, "8008");
        await site.UntilNamedAsync(standby, "does not answer");
        Assert.Contains(
            $"the instance on {standby} says that a failover would not work",
            await site.Rack.OperateAsync(primary, "! sudo holdfast-check 2>&1"),
            StringComparison.Ordinal
        );
        await site.Rack.DoAsync("heal");
    }

    public static async Task StopEtcdAsync(ShippedSite site)
    {
        var ranked = await site.RankAsync();
        await site.Rack.RunAsync(ranked[0], "systemctl stop etcd");
        await site.UntilNamedAsync(ranked[2], "etcd has no spare member");
        await site.Rack.RunAsync(ranked[1], "systemctl stop etcd");
        await site.UntilNamedAsync(ranked[2], "etcd on this machine has no quorum");
        var refusal = await site.RunAsync(
            "echo 'redis.allow_flush: false' >>holdfast-setup/settings.yaml; ! sh holdfast-setup/apply 2>&1"
        );
        Assert.Contains("no file was changed", refusal, StringComparison.Ordinal);
        await RunClock.WaitAsync(25); // beyond the lease
        await Task.WhenAll(ranked[..2].Select(machine => site.Rack.RunAsync(machine, "systemctl start etcd")));
    }

    /// <summary>First the primary's Patroni freezes. Then the clock of the next one is set back by two hours.</summary>
    public static async Task HangPatroniAsync(ShippedSite site)
    {
        var ranked = await site.RankAsync();
        var frozen = await site.Rack.RunAsync(ranked[^1], PidOfPatroni);
        await site.Rack.RunAsync(ranked[^1], $"kill -STOP {frozen}");
        await site.UntilNamedAsync(ranked[0], $"Patroni on {ranked[^1]} does not answer");
        await site.Rack.UntilAsync(ranked[^1], $"! kill -0 {frozen}");

        // A container has the host's clock. The library reads an offset from a file, and only Python loads it.
        foreach (var machine in Rack.Stores)
        {
            await site.UntilHealthyAsync();
            await site.Rack.RunAsync(
                machine,
                """
                echo +0 >/run/offset
                mkdir -p /run/systemd/system/patroni.service.d
                printf '[Service]\nEnvironment=FAKETIME_TIMESTAMP_FILE=/run/offset FAKETIME_CACHE_DURATION=1 FAKETIME_DONT_FAKE_MONOTONIC=1\nExecStart=\nExecStart=/usr/bin/ld.so --preload %s /usr/bin/python3 /usr/bin/patroni /etc/patroni/config.yml\n' \
                  /usr/lib/*/faketime/libfaketimeMT.so.1 >/run/systemd/system/patroni.service.d/clock.conf
                systemctl daemon-reload
                systemctl restart patroni
                """
            );
        }

        await site.UntilHealthyAsync();
        var primary = (await site.RankAsync())[^1];
        var stalled = await site.Rack.RunAsync(primary, $"echo -7200 >/run/offset; {PidOfPatroni}");
        await site.Rack.UntilAsync(primary, $"! kill -0 {stalled}");
    }

    /// <summary>The primary tells etcd of 50 MB of WAL that no standby receives, and dies.</summary>
    public static async Task DieWithUnconfirmedWalAsync(ShippedSite site)
    {
        var ranked = await site.RankAsync();
        await site.Rack.RunAsync(
            ranked[^1],
            $"""
            pkill -STOP -f '^postgres.*walsender'
            {Psql} 'SET synchronous_commit = local' -c "SELECT pg_logical_emit_message(true, 'test', repeat('x', 50000000))"
            sleep 3
            """
        );
        await MachineEvents.LosePrimaryAsync(site, ranked);
    }

    public static async Task CutPowerAsync(ShippedSite site)
    {
        await Task.WhenAll(Rack.Stores.Select(machine => site.Rack.DoAsync("kill", machine)));
        await RunClock.WaitAsync(Event.AbsenceSeconds);
        foreach (var machine in Rack.Stores)
        {
            await site.Rack.DoAsync("boot", machine);
        }
    }

    /// <summary>A full disk shows only when the WAL needs a new file.</summary>
    public static async Task FillDiskAsync(ShippedSite site)
    {
        var ranked = await site.RankAsync();
        await site.Rack.RunAsync(ranked[^1], "fallocate -l 12G /filler || cat /dev/zero >>/filler || true");
        await site.Rack.UntilAsync(
            ranked[^1],
            $"""! {Psql} "SELECT count(pg_logical_emit_message(true, 'test', repeat('x', 1000))) FROM generate_series(1, 20000)" """
        );
        await site.Rack.UntilAsync(ranked[0], $"holdfast status | grep -qE '^({ranked[0]}|{ranked[1]}):5440 +Primary'");
        await site.UntilNamedAsync(ranked[^1], "the disk of this machine is full");
        await site.Rack.RunAsync(ranked[^1], "rm /filler");
    }
}
