using Holdfast.Load.Protocol;
using Holdfast.SideBySide.Contestants;
using Holdfast.SideBySide.Restarts;
using Holdfast.SideBySide.Rounds;

namespace Holdfast.SideBySide.Comparisons;

/// <summary>What the index of users costs a page, and whether its commands cost more as the store grows.</summary>
internal static class UserIndexes
{
    private const string Method = """
        `bench/run users`, on the embedded store, with each write on the disk before its answer. The sessions are those of Express with
        Passport: JSON, with a shopping cart before the user's id. Those of Django are pickled. Each user has three sessions.

        - The pages have 32 clients, and use 3,000 sessions. *Off* is the same program with `sessions.user_index: false`.
        - A *login* is the `SET` of a new session, from one client.
        - `SESSIONS LIST` and `SESSIONS END` come from one client, for users all over a store with sessions of 1 KiB. Each reply must have three sessions.
        """;

    private const string Off = "off";
    private const string WithHttp = "http.enabled: true";
    private const int Sessions = 3000;
    private const string Small = "100,000";
    private const int EndsPerRound = 800;

    /// <summary>A prime, so that steps of this size meet each user once.</summary>
    private const long Stride = 7919;

    public static async Task RunAsync(ComparisonRun run)
    {
        var (settings, build) = (run.Settings(rounds: 9, seconds: 0.4), run.Builds[0]);
        var document = run.Begin("The index of users", settings, Method);
        document.Ratios(
            Off,
            [.. await MeasurePagesAsync(run, settings, bytes: 200), .. await MeasurePagesAsync(run, settings, bytes: 20_000)]
        );
        var commands = await MeasureCommandsAsync(run, settings, build);
        document.Ratios(Small, commands);
        commands.ForEach(load => document.Figures(load.Title, load.Rounds));
        await run.SaveAsync("users", document);
    }

    /// <summary>Each size gets new stores, so that all have the same number of sessions.</summary>
    private static async Task<List<Measured>> MeasurePagesAsync(ComparisonRun run, RunSettings settings, int bytes)
    {
        await using var starter = run.NewStarter();
        List<Contestant> all = [];
        foreach (var build in run.Builds)
        {
            all.Add(await starter.HoldfastAsync(build, Dialect.Redis, moreSettings: WithHttp));
        }

        all.Add(
            await starter.HoldfastAsync(
                run.Builds[0] with
                {
                    Name = Off,
                },
                Dialect.Redis,
                moreSettings: $"{WithHttp}\nsessions.user_index: false"
            )
        );
        var overHttp = all.ConvertAll(contestant => contestant.OverHttp());
        var (express, django) = (SessionSet.OfUsers(Sessions, bytes), SessionSet.OfDjango(Sessions, bytes));
        all.ForEach(contestant => Generator.Fill(contestant, express, batch: 4));
        all.ForEach(contestant => Generator.Fill(contestant, django, batch: 4));
        overHttp.ForEach(contestant => Generator.Fill(contestant, express));
        var logins = Sessions;
        return
        [
            Measure("`GET`", all, Generator.Of(express, Operation.GetHit)),
            Measure("read and renew", all, Generator.Of(express, Operation.RenewalPage)),
            Measure("`GET` over HTTP", overHttp, Generator.Of(express, Operation.GetHit)),
            Measure("`POST` over HTTP", overHttp, Generator.Of(express, Operation.Post)),
            Measure("read, and save a change", all, Generator.Of(express, Operation.ChangePage)),
            Measure("the same with Django", all, Generator.Of(django, Operation.ChangePage)),
            Measure("a login", all, (contestant, length, _) =>
                OneClient.Run(contestant, length, () => [express.SaveOf(logins++)], (client, command) => client.Ask(command))
            ),
        ];

        Measured Measure(string title, List<Contestant> contestants, Workload workload) =>
            ComparisonRun.Measure($"{title}, {bytes:N0} bytes", contestants, settings, workload);
    }

    private static async Task<List<Measured>> MeasureCommandsAsync(ComparisonRun run, RunSettings settings, Build build)
    {
        await using var starter = run.NewStarter();
        Dictionary<Contestant, int> users = [];
        foreach (var size in (int[])[100_000, 1_000_000])
        {
            ComparisonRun.Say($"filling a store with {size:N0} sessions");
            var contestant = await starter.HoldfastAsync(build with { Name = $"{size:N0}" }, Dialect.Redis);
            Generator.Fill(contestant, SessionSet.OfUsers(size), batch: 15);
            users[contestant] = size / SessionSet.SessionsPerUser;
        }

        return [Measure("LIST", int.MaxValue), Measure("END", EndsPerRound)];

        Measured Measure(string subcommand, int perRound)
        {
            var steps = users.Keys.ToDictionary(contestant => contestant, _ => 0L);
            return ComparisonRun.Measure($"`SESSIONS {subcommand}`", [.. users.Keys], settings, (contestant, length, _) =>
            {
                var last = steps[contestant] + perRound;
                return OneClient.Run(contestant, length, Next, ExpectThree);

                string[] Next() =>
                    steps[contestant] == last
                        ? []
                        : [$"SESSIONS {subcommand} {SessionSet.UserId((int)(++steps[contestant] * Stride % users[contestant]))}"];
            });
        }
    }

    private static void ExpectThree(BlockingRedis client, string[] command)
    {
        if (client.Count(command) is not SessionSet.SessionsPerUser and var count)
        {
            throw new InvalidOperationException($"{string.Join(' ', command)} has found {count} sessions");
        }
    }
}
