using Holdfast.Observing;

namespace Holdfast.Tests.Watching;

/// <summary>What can happen to a simulated site.</summary>
internal static class SiteEvents
{
    public static Dictionary<string, Action<SimulatedSite>> Harmless { get; } =
        new()
        {
            ["nothing"] = _ => { },
            ["half leave"] = site => site.Leave(site.HalfOfUsers(), logOut: false, withinSeconds: 0),
            ["half log out"] = site => site.Leave(site.HalfOfUsers(), logOut: true, site.Pick(0, 60)),
            ["half log out, and leave no record"] = site =>
            {
                site.Storage.Traits = new() { HasOtherWriters = true };
                site.Leave(site.HalfOfUsers(), logOut: true, site.Pick(0, 60));
            },
            ["all leave"] = site => site.Leave(site.Users, logOut: false, site.Pick(0, 60)),
            ["a rush"] = site => site.Arrive(site.UsualUsers, site.Pick(10, 60, 180)),
            ["half are relieved by a new shift"] = site =>
            {
                site.Leave(site.HalfOfUsers(), logOut: false, site.Pick(0, 60));
                site.Arrive(site.Users.Count / 2, withinSeconds: 60);
            },
            ["a class logs out, and the next logs in"] = site =>
            {
                site.HasArrivals = false;
                site.Leave(site.Users, logOut: true, site.Pick(5, 30, 90));
                site.Arrive(site.UsualUsers, site.Pick(30, 90), afterSeconds: site.Pick(0, 30, 90));
            },
            ["a class leaves, and the next logs in after a break"] = site =>
            {
                site.HasArrivals = false;
                site.Leave(site.Users, logOut: false, site.Pick(5, 30, 60));
                site.Arrive(site.UsualUsers, site.Pick(30, 90), afterSeconds: site.Pick(120, 180));
            },
            ["bots"] = site => site.BotsPerSecond = 30,
            ["an instance restarts"] = site => site.Instances[0] = site.StartInstance(),
            ["the proxies take one instance"] = site => site.OnlyInstance = 0,
            ["a web server leaves the balancer"] = site => site.ServersInUse = 2,
            ["the web servers get new addresses"] = site => Array.ForEach(site.Servers, server => server.Address += "0"),
            ["the balancer moves all users"] = site => site.Users.ForEach(user => user.Server++),
            ["the TTL shrinks to 15 minutes"] = site => Array.ForEach(site.Servers, server => server.TtlSeconds = 900),
            ["end-all"] = site => site.Storage.Flush(site.Instances[0], site.Servers[0].Database, Origins.Operator),
            ["an operator ends the sessions"] = site =>
                Array.ForEach(site.KeysOf(site.Users), key => site.Storage.Delete(site.Storage.Connect(site.Instances[0]), key)),
            ["the cache is flushed"] = site => site.Storage.Flush(site.Instances[0], site.CacheDatabase, "10.0.0.1"),
            ["the cache gets a new prefix"] = site => site.CachePrefix = "product-v2:",
            ["a new key beside each session"] = site => site.AsksForCart = true,
            ["a cart with the TTL of a session"] = site => (site.AsksForCart, site.SavesCarts) = (true, true),
            ["the storage freezes five times for 10 s"] = site =>
                Enumerable
                    .Range(0, 5)
                    .ToList()
                    .ForEach(turn => site.After(30 * turn, () => site.FrozenUntilMs = site.Storage.NowMs + 10_000)),
            ["an outage, with a guard"] = site =>
            {
                Array.ForEach(site.Servers, server => server.HasGuard = true);
                site.OutageUntilMs = site.Storage.NowMs + (1000 * site.Pick(20, 40, 60));
            },
            ["a login service with keys of two minutes"] = site => site.HasLoginService = true,
            ["a cache that is named like sessions"] = site => site.CachesAccounts = true,
        };

    /// <summary>With some frameworks or users, such an event throws few users out, or none.</summary>
    public static Dictionary<string, (string Cause, Action<SimulatedSite> Happen)> Faults { get; } =
        new()
        {
            ["a flush"] = ("flush", site => site.Storage.Flush(site.Instances[0], site.Servers[0].Database, "10.0.0.1")),
            ["half are deleted"] = ("bulk_delete", site =>
                site.Storage.Delete(site.Storage.Connect(site.Instances[0]), site.KeysOf(site.HalfOfUsers()))
            ),
            ["half are gone"] = ("lost_writes", LoseHalf),
            ["half are gone, beside other writers"] = ("lost_writes", site =>
            {
                site.Storage.Traits = new() { HasOtherWriters = true };
                LoseHalf(site);
            }),
            ["a new prefix"] = ("changed_prefix", OnAll(server => server.Prefix = "shop:")),
            ["one web server has another prefix"] = ("changed_prefix", site => site.Servers[2].Prefix = "shop:"),
            ["a new database"] = ("changed_database", OnAll(server => server.DatabaseOffset = 3)),
            ["one web server has another database"] = ("changed_database", site => site.Servers[2].DatabaseOffset = 3),
            ["a short TTL"] = ("short_ttl", site =>
            {
                var seconds = site.Pick(10, 30, 60);
                Array.ForEach(site.Servers, server => server.TtlSeconds = seconds);
            }),
            ["an outage"] = ("dropped_cookies", site => site.OutageUntilMs = site.Storage.NowMs + (1000 * site.Pick(20, 40, 60))),
        };

    /// <summary>Holdfast sees only silence. With one web server, it sees nothing that chance could not explain.</summary>
    public static Dictionary<string, (bool IsTicket, Action<SimulatedSite> Happen)> Silent { get; } =
        new()
        {
            ["a new secret"] = (true, OnAll(server => server.Secret++)),
            ["a new secret, and a new key beside each session"] = (true, site =>
            {
                site.AsksForCart = true;
                Array.ForEach(site.Servers, server => server.Secret++);
            }),
            ["a new name of the cookie"] = (true, site => site.Users.ForEach(user => user.Cookie = null)),
            ["one web server has another secret"] = (false, site => site.Servers[2].Secret++),
        };

    private static void LoseHalf(SimulatedSite site) =>
        Array.ForEach(site.KeysOf(site.HalfOfUsers()), key => site.Storage.Entries.Remove(key));

    private static Action<SimulatedSite> OnAll(Action<WebServer> change) => site => Array.ForEach(site.Servers, change);
}
