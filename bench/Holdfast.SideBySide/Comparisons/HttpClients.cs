using Holdfast.Load.Protocol;
using Holdfast.SideBySide.Contestants;
using Holdfast.SideBySide.Rounds;

namespace Holdfast.SideBySide.Comparisons;

/// <summary>HTTP, beside bare Kestrel and beside webdis with Redis.</summary>
internal static class HttpClients
{
    public static async Task RunAsync(ComparisonRun run)
    {
        var settings = run.Settings(rounds: 5, seconds: 1);
        await using var starter = run.NewStarter();
        List<Contestant> stores = [];
        foreach (var build in run.Builds)
        {
            stores.Add(await starter.HoldfastAsync(build, Dialect.Kask));
        }

        if (run.Has("webdis") && run.Has("redis-server"))
        {
            stores.Add(await starter.WebdisAsync());
        }

        List<Contestant> all = [.. stores, await starter.BareAsync(Starter.Bare), await starter.BareAsync("its twin")];
        all.ForEach(contestant => Generator.Fill(contestant, run.Sessions));
        var get = ComparisonRun.Measure("GET", all, settings, Generator.Of(run.Sessions, Operation.GetHit));
        var post = ComparisonRun.Measure("POST", stores, settings, Generator.Of(run.Sessions, Operation.Post));

        var document = run.Begin("HTTP clients", settings, Method(run));
        document.Ratios(Starter.Bare, [get]);
        document.Ratios(Starter.Webdis, [get, post]);
        document.Figures(get.Title, get.Rounds);
        document.Figures(post.Title, post.Rounds);
        await run.SaveAsync("http", document);
    }

    private static string Method(ComparisonRun run) =>
        $"""
            `bench/run http`, with {run.Sessions.Count:N0} keys, values of 1 KiB, and 32 connections that stay open.
            Holdfast.Load checks every answer. Holdfast has each write on the disk before its answer.

            - *webdis* is an HTTP server in front of Redis with `appendfsync always`. The processor time is that of both.
            - *Bare Kestrel* is the web server below Holdfast, with one handler and a dictionary. *Its twin* is the same program
              again, so the ratio of the two is the noise.
            """;
}
