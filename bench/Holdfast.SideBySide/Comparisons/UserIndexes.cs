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
        Passport: 1 KiB of JSON, with a shopping cart before the user's id. Each user has three.

        - The pages have 32 clients, and use 10,000 sessions. *Off* is the same program with `sessions.user_index: false`.
        - A *login* is the `SET` of a new session, from one client.
        - `SESSIONS LIST` and `SESSIONS END` come from one client, for users all over the store. Each reply must have three sessions.
        """;

    private const string Off = "off";
    private const string Small = "100,000";
    private const int EndsPerRound = 800;

    /// <summary>A prime, so that steps of this size meet each user once.</summary>
    private const long Stride = 7919;

    public static async Task RunAsync(ComparisonRun run)
    {
        var (settings, build) = (run.Settings(rounds: 21, seconds: 0.5), run.Builds[0]);
        var document = run.Begin("The index of users", settings, Method);
        document.Ratios(Off, await MeasurePagesAsync(run, settings, build));
        var commands = await MeasureCommandsAsync(run, settings, build);
        document.Ratios(Small, commands);
        commands.ForEach(load => document.Figures(load.Title, load.Rounds));
        await run.SaveAsync("users", document);
    }

    private static async Task<List<Measured>> MeasurePagesAsync(ComparisonRun run, RunSettings settings, Build build)
    {
        await using var starter = run.NewStarter();
        List<Contestant> both =
        [
            await starter.HoldfastAsync(build with { Name = "on" }, Dialect.Redis),
            await starter.HoldfastAsync(build with { Name = Off }, Dialect.Redis, moreSettings: "sessions.user_index: false"),
        ];
        var sessions = SessionSet.OfUsers(10_000);
        both.ForEach(contestant => Generator.Fill(contestant, sessions, batch: 16));
        var logins = sessions.Count;
        return
        [
            ComparisonRun.Measure("A page that only reads", both, settings, Generator.Of(sessions, Operation.GetHit)),
            ComparisonRun.Measure("A page that renews", both, settings, Generator.Of(sessions, Operation.RenewalPage)),
            ComparisonRun.Measure("A page that saves a change", both, settings, Generator.Of(sessions, Operation.ChangePage)),
            ComparisonRun.Measure("A login", both, settings, (contestant, length, _) =>
                OneClient.Run(contestant, length, () => [sessions.SaveOf(logins++)], (client, command) => client.Ask(command))
            ),
        ];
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
