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
                Event.Of(
                    "machine-replaced",
                    "the primary is replaced by an empty machine",
                    () => new ShippedSite(),
                    ReplaceAsync
                ) with
                {
                    MustKeepUsers = true,
                },
                Event.Of(
                    "machine-dies-unevenly",
                    "the primary dies while one standby is behind the other",
                    () => new ShippedSite(),
                    DieUnevenlyAsync
                ) with
                {
                    MustKeepUsers = true,
                },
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
                Event.Of("proxy-upgrade", "the proxy is upgraded under systemd", () => new ShippedSite(), UpgradeProxyAsync) with
                {
                    MayLoseUsersOf = ["rails", "django", "symfony"],
                },
            ]
        select happening with
        {
            PageTimeout = TimeSpan.FromSeconds(60),
            HasLogoutsThroughout = true,
            PauseFactor = 4,
        };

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

    private static async Task DieAsync(Rack rack, string machine)
    {
        await rack.DoAsync("kill", machine);
        await RunClock.WaitAsync(LossSeconds);
        await rack.DoAsync("boot", machine);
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
        await site.UntilHealthyAsync();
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
        await site.Rack.DoAsync("kill", primary);
        site.Rack.EraseDisk(primary);
        await DieAsync(site.Rack, primary);
        await site.ReplaceAsync(primary);
        await site.UntilHealthyAsync();
    }

    private static async Task UpgradeProxyAsync(ShippedSite site)
    {
        await site.Rack.RunAsync(
            Rack.Web,
            $"set -- configure earlier\n{await File.ReadAllTextAsync(RepositoryRoot.Combine("ops/debian/postinst"))}"
        );
        await site.Rack.UntilAsync(Rack.Web, "holdfast status --proxy --json | grep -q serving");
    }
}
