using Holdfast.Load.Protocol;
using Holdfast.SideBySide.Contestants;
using Holdfast.SideBySide.Report;
using Holdfast.SideBySide.Rounds;

namespace Holdfast.SideBySide.Comparisons;

/// <summary>The time from the command to the first answer, with a full store after a crash.</summary>
internal static class Starts
{
    private const int PagesPerSecond = 5_000;

    private static readonly TimeSpan s_restPatience = TimeSpan.FromMinutes(1);

    public static async Task RunAsync(ComparisonRun run)
    {
        var settings = run.Settings(rounds: 5, seconds: 2);
        var sessions = new SessionSet(run.Sizes.Min(), run.Sessions.ValueBytes, seed: 1);
        var time = TimeProvider.System;
        await using var starter = run.NewStarter();
        foreach (var build in run.Builds)
        {
            var server = await starter.HoldfastAsync(build, Dialect.Redis);
            Generator.Fill(server, sessions, batch: 64);
            await CrashAsync(server, round: -1);
        }

        var seconds = run.Builds.ToDictionary(build => build, _ => new List<double>());
        for (var round = 0; round < settings.Rounds; round++)
        {
            foreach (var build in run.Builds)
            {
                var began = time.GetTimestamp();
                var server = await starter.HoldfastAsync(build, Dialect.Redis);
                seconds[build].Add(time.GetElapsedTime(began).TotalSeconds);
                await CrashAsync(server, round);
            }
        }

        Document document = new("The start", Machine.Describe(time), Method(sessions, settings));
        document.Table(
            "From the command to the first answer to a `GET`",
            "server | median, s | least–greatest",
            from build in run.Builds
            let spread = Spread.Of(seconds[build])
            select $"{build.Name} | {spread.Median:F2} | {spread.Least:F2}–{spread.Greatest:F2}"
        );
        await run.SaveAsync("start", document);

        Task CrashAsync(Contestant server, int round)
        {
            server.Rest(s_restPatience);
            Generator.Of(sessions, Operation.ChangePage, rate: PagesPerSecond)(server, settings.RoundLength, round);
            return server.KillAsync();
        }
    }

    private static string Method(SessionSet sessions, RunSettings settings) =>
        $"""
            `bench/run start`. The embedded store has {sessions.Count:N0} sessions of 1 KiB, and its files are in the page cache. The builds
            start in turn, {settings.Rounds} times each. Before each start, the server takes {PagesPerSecond:N0} writes a second for {settings.RoundLength.TotalSeconds:0.##} s,
            and gets `kill -9`. So each start replays a journal.
            """;
}
