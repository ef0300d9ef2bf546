using Holdfast.Load.Protocol;
using Holdfast.SideBySide.Contestants;
using Holdfast.SideBySide.Rounds;

namespace Holdfast.SideBySide.Comparisons;

/// <summary>Each kind of page on one machine, as its guide installs it: with few clients and with many, on a quick and a slower disk.</summary>
internal static class FrameworkPages
{
    private static readonly (string Title, Operation Page)[] s_pages =
    [
        ("`GET`", Operation.GetHit),
        ("read and renew", Operation.RenewalPage),
        ("read, and save the same", Operation.WritePage),
        ("read, and save a change", Operation.ChangePage),
        ("with a lock", Operation.LockedPage),
        ("Spring", Operation.HashPage),
    ];

    public static async Task RunAsync(ComparisonRun run)
    {
        var settings = run.Settings(rounds: 7, seconds: 0.4);
        var quick = await MeasureAsync(run, settings, isSlow: false);
        var slow = await MeasureAsync(run, settings, isSlow: true);
        var document = run.Begin("Pages on one machine", settings, Method(run));
        document.Ratios(Starter.Redis, [.. quick, .. slow]);
        document.Rates(Starter.Redis, [.. quick, .. slow]);
        await run.SaveAsync("pages", document);
    }

    private static async Task<List<Measured>> MeasureAsync(ComparisonRun run, RunSettings settings, bool isSlow)
    {
        await using var starter = run.NewStarter();
        starter.HasSlowDisk = isSlow;
        List<Contestant> servers = [];
        List<Contestant> proxies = [];
        foreach (var build in run.Builds)
        {
            servers.Add(await starter.HoldfastAsync(build, Dialect.Redis));
            var proxy = await starter.ProxyAsync(build with { Name = $"{build.Name} with its proxy" }, [servers[^1]]);
            proxies.Add(proxy.With([servers[^1]]));
        }

        servers.AddRange(await starter.PeersAsync(run.Has));

        List<Measured> loads = [];
        foreach (var (number, (title, page)) in s_pages.Index().Skip(isSlow ? 1 : 0))
        {
            var sessions = SessionSet.OfPhp(run.Sessions.Count, run.Sessions.ValueBytes, seed: (ulong)(number + 1) << 60);
            var (fill, batch) = page == Operation.HashPage ? (Operation.FillHashes, 1) : (Operation.Fill, 16);
            servers.ForEach(server => Generator.Fill(server, sessions, fill, batch));
            loads.AddRange(
                from clients in (int[])[32, 4]
                select ComparisonRun.Measure(
                    $"{title}, {clients} clients{(isSlow ? ", slower disk" : "")}",
                    [.. proxies, .. servers],
                    settings,
                    Generator.Of(sessions, page, clients)
                )
            );
        }

        return loads;
    }

    private static string Method(ComparisonRun run) =>
        $"""
            `bench/run pages`, with {run.Sessions.Count:N0} sessions of {run.Sessions.ValueBytes:N0} bytes. Holdfast is the native program, with the embedded store and
            its default settings. Its proxy reaches the instance over loopback, as in the guide for one machine. Redis {run.VersionOf(
                "redis-server"
            )} and
            Valkey {run.VersionOf(
                "valkey-server"
            )} have `appendfsync always`, take no snapshots, and do not rewrite their logs. No server has a password.

            The clients of Holdfast.Load send the commands of a page one after the other, and check every reply. A whole page counts as one request.
            The sessions have the keys and the format of PHP, except for Spring's. On the *slower disk*, each `fsync` and `fdatasync` of each
            server takes {SlowDisk.Delay.TotalMilliseconds} ms more (`SlowDisk`).

            | page | commands | as in |
            |---|---|---|
            | `GET` | `GET` | Django |
            | read and renew | `GET`, `EXPIRE` | Express, PHP |
            | read, and save the same | `GET`, `SETEX` of the same bytes | Laravel |
            | read, and save a change | `GET`, `SETEX` with eight other bytes | Rails |
            | with a lock | `SET … NX PX 30000`, `GET`, `EXPIRE`, and a script that deletes the lock | PHP |
            | Spring | `HGETALL` of four fields, `HMSET` of a changed one, `PEXPIREAT` | Spring Session |
            """;
}
