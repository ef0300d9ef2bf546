using Holdfast.Acceptance.GameDay.Stores;
using Holdfast.Acceptance.RealNodes;

namespace Holdfast.Acceptance.GameDay.Machines;

/// <summary>The events in which whole machines fail.</summary>
internal static class MachineEvents
{
    /// <summary>Longer than Patroni's lease.</summary>
    private const int LossSeconds = 45;

    private const int ProviderSeconds = 90;

    public static IEnumerable<Event> All =>
        from happening in (Event[])
            [
                .. Of("machine", "", () => new ShippedSite())
                    .Select(one =>
                        one with
                        {
                            MustKeepUsers = true,
                            BehindProxy =
                                one.Name == "machine-reboots" ? new(MayBeInDoubt: false, ServesWithinASecond: true) : null,
                        }
                    ),
                BeforeLoss("replaced", "the primary is replaced by an empty machine", ReplaceAsync),
                OfSite("dies-unevenly", "the primary dies while one standby is behind the other", DieUnevenlyAsync),
                OfSite(
                    "dies-unconfirmed",
                    "the primary dies with 50 MB of unconfirmed WAL",
                    FailoverFaults.DieWithUnconfirmedWalAsync
                ),
                BeforeLoss("changes", "a setting, the password and all certificates change", OperatorTasks.ChangeAndRenewAsync),
                BeforeLoss("web-added", "a web server is added, and the alerts start", OperatorTasks.AddWebServerAsync),
                BeforeLoss("upgrade", "Holdfast is upgraded on all machines", OperatorTasks.UpgradeAsync),
                BeforeLoss("debian", "Debian's packages are upgraded on all machines", OperatorTasks.UpgradeDebianAsync),
                BeforeLoss("from-0.7", "a site of 0.7.0 on Debian 12 is upgraded", OperatorTasks.UpgradeAsync) with
                {
                    CreateStore = () => new ShippedSite { Debian = 12, IsReleased = true },
                },
                BeforeLoss("new-debian", "the sessions move from Debian 12 to 13", OperatorTasks.MoveToNewDebianAsync) with
                {
                    CreateStore = () => new ShippedSite { Debian = 12 },
                },
                BeforeLoss("move-in", "a move in from Redis is finished", OperatorTasks.FinishMoveAsync) with
                {
                    CreateStore = () => new ShippedSite { Prepare = OperatorTasks.PrepareMoveAsync },
                },
                BeforeLoss("misconfigured", "Patroni is overridden, paused and misconfigured", FailoverFaults.MisconfigureAsync),
                BeforeLoss("patroni-hangs", "Patroni freezes, and its clock is set back", FailoverFaults.HangPatroniAsync),
                BeforeLoss("no-quorum", "etcd has no quorum", FailoverFaults.StopEtcdAsync),
                BeforeLoss("full-disk", "the primary's disk is full", FailoverFaults.FillDiskAsync),
                Outage("no-power", "all three machines lose power", FailoverFaults.CutPowerAsync),
                Outage("two-lost", "two machines are lost for good", OperatorTasks.LoseTwoAsync),
                .. Of("sentinel", "Redis with Sentinel: ", () => new SentinelSite())
                    .Select(one => one with { MayLoseWrites = true }),
                Event.Of(
                    "provider-failover",
                    $"a provider fails over in {ProviderSeconds} s",
                    () => new ProxiedInstances(new ProviderPostgres()),
                    store => ((ProviderPostgres)store.Storage).FailOverAsync(ProviderSeconds)
                ) with
                {
                    MayLoseUsersOf = ["rails"],
                },
                Event.Of("proxy-upgrade", "the proxy is restarted under systemd", () => new ShippedSite(), RestartProxyAsync) with
                {
                    MayLoseUsersOf = ["rails", "php-strict", "django"],
                },
            ]
        select happening with
        {
            PageTimeout = TimeSpan.FromSeconds(60),
            HasLogoutsThroughout = true,
            PauseFactor = 4,
        };

    private static async Task DieAsync(Rack rack, string machine)
    {
        await rack.DoAsync("kill", machine);
        await RunClock.WaitAsync(LossSeconds);
        await rack.DoAsync("boot", machine);
    }

    private static Event OfSite(string name, string title, Func<ShippedSite, Task> happen) =>
        Event.Of(
            $"machine-{name}",
            title,
            () => new ShippedSite(),
            async site =>
            {
                await happen(site);
                await site.UntilHealthyAsync();
            }
        ) with
        {
            MustKeepUsers = true,
        };

    /// <summary>Whatever has happened, a healthy site must replace its primary afterwards.</summary>
    private static Event BeforeLoss(string name, string title, Func<ShippedSite, Task> happen) =>
        OfSite(name, $"{title}, and then the primary dies", async site =>
        {
            await happen(site);
            await site.UntilHealthyAsync();
            await LosePrimaryAsync(site, await site.RankAsync());
        });

    /// <summary>For a while no machine can answer a read, and Rails waits only a second. Strict PHP replaces the cookie after a failed read.</summary>
    private static Event Outage(string name, string title, Func<ShippedSite, Task> happen) =>
        BeforeLoss(name, title, happen) with
        {
            MustKeepUsers = false,
            MayLoseUsersOf = ["rails", "php-strict"],
        };

    /// <summary>It returns only when a write has been committed without it.</summary>
    public static async Task LosePrimaryAsync(ShippedSite site, string[] ranked)
    {
        await site.Rack.DoAsync("kill", ranked[^1]);
        var diedAt = RunClock.Now;
        await site.Rack.UntilAsync(
            Rack.Web,
            $"REDISCLI_AUTH={site.Redis.UserInfo[1..]} redis-cli SET after-loss 1 | grep -qx OK"
        );
        RunClock.Say($"writes waited {(RunClock.Now - diedAt).TotalSeconds:F1} s for the successor of {ranked[^1]}");
        await site.Rack.DoAsync("boot", ranked[^1]);
    }

    private static Event[] Of(string name, string title, Func<IRackStore> create) =>
        [
            Event.Of($"{name}-dies", $"{title}each machine dies", create, store => InTurnAsync(store, DieAsync)),
            Event.Of($"{name}-cut-off", $"{title}each machine is cut off", create, store => InTurnAsync(store, CutOffAsync)),
            Event.Of($"{name}-reboots", $"{title}each machine is rebooted", create, store =>
                InTurnAsync(store, (_, machine) => store.RebootAsync(machine))
            ),
            Event.Of($"{name}-returns-alone", $"{title}only clients reach the primary", create, ReturnAloneAsync),
        ];

    private static async Task InTurnAsync(IRackStore store, Func<Rack, string, Task> suffer)
    {
        foreach (var machine in await store.RankAsync())
        {
            RunClock.Say($"{machine} fails");
            await suffer(store.Rack, machine);
            await store.UntilHealthyAsync();
        }
    }

    /// <summary>If only one standby is synchronous, it is that one which misses the last two seconds.</summary>
    private static async Task DieUnevenlyAsync(ShippedSite site)
    {
        var ranked = await site.RankAsync();
        await site.Rack.DoAsync("part", ranked[^1], ranked[^2]);
        await RunClock.WaitAsync(2);
        await site.Rack.DoAsync("kill", ranked[^1]);
        await site.Rack.DoAsync("heal");
        await DieAsync(site.Rack, ranked[^1]);
    }

    private static Task CutOffAsync(Rack rack, string machine) => PartAsync(rack, machine, [.. Rack.Stores, Rack.Web]);

    private static async Task PartAsync(Rack rack, string machine, string[] others)
    {
        await rack.DoAsync(["part", machine, .. others]);
        await RunClock.WaitAsync(LossSeconds);
        await rack.DoAsync("heal");
    }

    /// <summary>First after a reboot, as at Wikipedia. Then the next primary loses its peers while it runs.</summary>
    private static async Task ReturnAloneAsync(IRackStore store)
    {
        var primary = (await store.RankAsync())[^1];
        await store.Rack.DoAsync("kill", primary);
        await store.Rack.DoAsync(["part", primary, .. Rack.Stores]);
        await store.Rack.DoAsync("boot", primary);
        await PartAsync(store.Rack, primary, Rack.Stores);
        await store.UntilHealthyAsync();

        await PartAsync(store.Rack, (await store.RankAsync())[^1], Rack.Stores);
        await store.UntilHealthyAsync();
    }

    private static async Task ReplaceAsync(ShippedSite site)
    {
        var primary = (await site.RankAsync())[^1];
        await site.Rack.DoAsync("erase", primary);
        await DieAsync(site.Rack, primary);
        await site.InstallProgramsAsync(primary);
        await site.RunAsync(Manual.FirstDay("Replace a machine")[0].Replace("store2", primary, StringComparison.Ordinal));
    }

    private static Task RestartProxyAsync(ShippedSite site) =>
        site.Rack.RunAsync(Rack.Web, "systemctl restart holdfast-proxy && holdfast status --proxy --wait 5m");
}
