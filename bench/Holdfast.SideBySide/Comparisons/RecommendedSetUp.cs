using Holdfast.Load.Protocol;
using Holdfast.SideBySide.Contestants;
using Holdfast.SideBySide.Rounds;

namespace Holdfast.SideBySide.Comparisons;

/// <summary>The pages of three frameworks through a proxy and two instances on PostgreSQL with a standby, beside Redis.</summary>
internal static class RecommendedSetUp
{
    public static async Task RunAsync(ComparisonRun run)
    {
        var settings = run.Settings(rounds: 3, seconds: 2);
        await using var folders = run.NewStarter("postgres");
        using PostgresServer primary = new(folders.DataOf("primary"));
        using PostgresServer standby = new(folders.DataOf("standby"), primary);
        await using var starter = run.NewStarter();
        List<Contestant> all = [];
        foreach (var (number, build) in run.Builds.Index())
        {
            primary.Ask($"CREATE DATABASE build{number}");
            var url = $"postgres://bench@127.0.0.1:{primary.Port},127.0.0.1:{standby.Port}/build{number}";
            Contestant[] instances =
            [
                await starter.HoldfastAsync(build with { Name = $"{build.Name} 1" }, Dialect.Redis, url),
                await starter.HoldfastAsync(build with { Name = $"{build.Name} 2" }, Dialect.Redis, url),
            ];
            all.Add((await starter.ProxyAsync(build, instances)).With(instances));
        }

        if (run.Has("redis-server"))
        {
            all.Add(await starter.RedisAsync(Starter.Redis, "redis-server"));
        }

        var hashes = new SessionSet(run.Sessions.Count, run.Sessions.ValueBytes, seed: 1UL << 60);
        all.ForEach(contestant => Generator.Fill(contestant, run.Sessions, batch: 16));
        all.ForEach(contestant => Generator.Fill(contestant, hashes, Operation.FillHashes));
        List<Measured> loads =
        [
            Measure("Express: `GET`, `EXPIRE`", run.Sessions, Operation.RenewalPage),
            Measure("Laravel: `GET`, `SETEX`", run.Sessions, Operation.WritePage),
            Measure("Spring: `HGETALL`, `HMSET`, `PEXPIREAT`", hashes, Operation.HashPage),
        ];
        if (primary.Ask("SELECT sync_state FROM pg_stat_replication") != "sync")
        {
            throw new InvalidOperationException("The standby was not synchronous.");
        }

        var document = run.Begin("The recommended set-up", settings, Method(run, primary.Ask("SHOW server_version")));
        document.Ratios(Starter.Redis, loads);
        loads.ForEach(load => document.Figures(load.Title, load.Rounds));
        await run.SaveAsync("recommended", document);

        Measured Measure(string title, SessionSet sessions, Operation page) =>
            ComparisonRun.Measure(title, all, settings, Generator.Of(sessions, page));
    }

    private static string Method(ComparisonRun run, string version) =>
        $"""
            `bench/run recommended`, with {run.Sessions.Count:N0} sessions of 1 KiB. Each build has a proxy, two instances, and its own database
            in PostgreSQL {version}, with default settings and a synchronous standby. Redis is one process with `appendfsync always`.

            32 clients of Holdfast.Load send the commands of a framework's page one after the other, and check every reply. A whole
            page counts as one request. Holdfast's processor time is that of the proxy and both instances, without PostgreSQL.
            """;
}
