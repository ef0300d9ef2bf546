using Holdfast.Load.Protocol;
using Holdfast.SideBySide.Contestants;
using Holdfast.SideBySide.Rounds;

namespace Holdfast.SideBySide.Comparisons;

/// <summary>Pages that arrive at a fixed rate, on the embedded store beside Redis: their percentiles and their processor time.</summary>
internal static class SteadyPages
{
    private const int Sessions = 500_000;
    private const int Clients = 64;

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

        if (run.Has("redis-server"))
        {
            all.Add(await starter.RedisAsync(Starter.Redis, "redis-server"));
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

        var document = run.Begin("Pages at a steady rate", settings, Method());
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
                UntilRest(Generator.Of(sessions, Operation.WritePage, Clients, rate, pagesPerConnection))
            );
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
            `bench/run steady`, on the embedded store, and on Redis with `appendfsync always` and without rewrites of its log. A page is `GET`
            and then `SETEX` of one of {Sessions:N0} sessions of 1 KiB, on one of {Clients} connections. Pages are due on schedule, whether or
            not the last one was answered, and their time counts from then. A new connection is opened after each page, for a later one.
            A turn ends when the server is at rest, so its processor time includes the compactions.
            """;
}
