using System.Globalization;
using Holdfast.Load.Protocol;
using Holdfast.SideBySide.Contestants;
using Holdfast.SideBySide.Rounds;

namespace Holdfast.SideBySide.Comparisons;

/// <summary>Pages that arrive at a fixed rate, on the embedded store beside Redis: their percentiles and their processor time.</summary>
internal static class SteadyPages
{
    private const int Sessions = 500_000;
    private const int Clients = 64;

    /// <summary>Redis rewrites its log when that has doubled. At 2,000 pages a second, this time writes more than the whole store.</summary>
    private static readonly TimeSpan s_longRound = TimeSpan.FromSeconds(300);

    private static readonly TimeSpan s_idleTime = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan s_restPatience = TimeSpan.FromMinutes(1);

    public static async Task RunAsync(ComparisonRun run)
    {
        var settings = run.Settings(rounds: 3, seconds: 6);
        var sessions = new SessionSet(Sessions, run.Sessions.ValueBytes, seed: 1);
        await using var starter = run.NewStarter();
        List<Contestant> all = [];
        foreach (var build in run.Builds)
        {
            all.Add(await starter.HoldfastAsync(build, Dialect.Redis));
        }

        foreach (var (name, program) in new[] { (Starter.Redis, "redis-server"), ("Valkey", "valkey-server") })
        {
            if (run.Has(program))
            {
                all.Add(await starter.RedisAsync(name, program, rewritesLog: true));
            }
        }

        all.ForEach(contestant => Generator.Fill(contestant, sessions, batch: 64));
        all.ForEach(contestant => contestant.Rest(s_restPatience));

        // The highest rate comes first, because it warms the JIT compiler up soonest.
        List<Measured> loads =
        [
            Measure("5,000 pages a second", rate: 5_000, pagesPerConnection: 0),
            Measure("1,000 a second, each on a new connection", rate: 1_000, pagesPerConnection: 1),
            Measure("200 a second", rate: 200, pagesPerConnection: 0),
        ];

        var slowest = MeasureSlowest(all, sessions, settings);
        var idle = await MeasureIdleAsync(all);
        var document = run.Begin("Pages at a steady rate", settings, Method());
        document.Table(
            "2,000 pages a second, for five minutes",
            "server | p50 ms | p99 ms | p99.9 ms | rewrites of its log",
            slowest
        );
        document.Table("Without clients", "server | processor time, in ms a second", idle);
        document.Table(
            $"As a multiple of {Starter.Redis}",
            "load | server | p50 | p99 | processor time",
            from load in loads
            where load.Rounds.Names.Contains(Starter.Redis)
            from build in run.Builds
            select RowOf(load, build.Name)
        );
        loads.ForEach(load => document.Figures(load.Title, load.Rounds));
        await run.SaveAsync("steady", document);

        Measured Measure(string title, int rate, int pagesPerConnection) =>
            ComparisonRun.Measure(
                title,
                all,
                settings,
                UntilRest(Generator.Of(sessions, Operation.ChangePage, Clients, rate, pagesPerConnection))
            );
    }

    /// <summary>One long round, because the median of short ones would leave out the one with the rewrite.</summary>
    private static List<string> MeasureSlowest(List<Contestant> all, SessionSet sessions, RunSettings settings)
    {
        var pages = UntilRest(Generator.Of(sessions, Operation.ChangePage, Clients, rate: 2_000));
        List<string> rows = [];
        foreach (var contestant in all)
        {
            var before = CountRewrites(contestant);
            pages(contestant, settings.RoundLength, round: 0);
            var sample = pages(contestant, s_longRound, round: 1);
            var rewrites = CountRewrites(contestant) - before;
            rows.Add(
                $"{contestant.Name} | {sample.P50Ms:F2} | {sample.P99Ms:F2} | {sample.P999Ms:F1} | {rewrites?.ToString() ?? "–"}"
            );
            ComparisonRun.Say(rows[^1]);
        }

        return rows;
    }

    /// <summary>Returns null for a server that has no such log.</summary>
    private static int? CountRewrites(Contestant contestant) =>
        Tool.Exists("redis-cli")
        && Tool.Run("redis-cli", "-p", $"{contestant.Port}", "INFO", "persistence").Split("aof_rewrites:") is [_, var rest]
            ? int.Parse(rest.Split('\r', '\n')[0], CultureInfo.InvariantCulture)
            : null;

    /// <summary>All servers are idle in the same time, because none disturbs another.</summary>
    private static async Task<List<string>> MeasureIdleAsync(List<Contestant> all)
    {
        var before = all.ConvertAll(contestant => contestant.ProcessorTime);
        await Task.Delay(s_idleTime, TimeProvider.System);
        return [.. all.Zip(before, (one, began) => $"{one.Name} | {(one.ProcessorTime - began) / s_idleTime * 1000:F1}")];
    }

    /// <summary>A compaction that outlasts a turn belongs to that turn, and must not slow the next contestant.</summary>
    private static Workload UntilRest(Workload workload) =>
        (contestant, length, round) =>
        {
            var before = contestant.ProcessorTime;
            var sample = workload(contestant, length, round);
            return contestant.Rest(s_restPatience) == TimeSpan.Zero
                ? sample
                : sample with
                {
                    Processor = contestant.ProcessorTime - before,
                };
        };

    private static string RowOf(Measured load, string name)
    {
        return $"{load.Title} | {name} | {Multiple(s => s.P50Ms):F2} | {Multiple(s => s.P99Ms):F2} | {Multiple(s => s.ProcessorUs):F2}";

        double Multiple(Func<Sample, double> figure) =>
            load.Rounds.Figures(name, figure).Median / load.Rounds.Figures(Starter.Redis, figure).Median;
    }

    private static string Method() =>
        $"""
            `bench/run steady`, on the embedded store, and on Redis and Valkey with `appendfsync always` and their default rewrites of the log. A page is `GET`
            and then `SETEX` of a change to one of {Sessions:N0} sessions of 1 KiB, on one of {Clients} connections. Pages are due on schedule, whether or
            not the last one was answered, and their time counts from then. A new connection is opened after each page, for a later one.
            A turn ends when the server is at rest, so its processor time includes the compactions. The run of five minutes has one round.
            """;
}
