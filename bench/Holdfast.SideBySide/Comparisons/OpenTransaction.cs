using System.Globalization;
using System.Security.Cryptography;
using Holdfast.Load.Protocol;
using Holdfast.SideBySide.Contestants;
using Holdfast.SideBySide.Report;
using Holdfast.SideBySide.Restarts;

namespace Holdfast.SideBySide.Comparisons;

/// <summary>Counts the blocks that Holdfast's statements read while a transaction keeps vacuum from its tables.</summary>
internal static class OpenTransaction
{
    private const int PagesPerSecond = 20;
    private const int PagesPerSession = 10;
    private const int PagesPerHotWrite = 4;

    private const string ServerOptions =
        "-c shared_preload_libraries=pg_stat_statements -c max_prepared_transactions=1 -c fsync=off";

    private const string BlocksSql = """
        SELECT CASE
            WHEN query LIKE '%holdfast_commit(%' THEN 'commits'
            WHEN query LIKE '%holdfast_read(%' THEN 'reads'
            WHEN query LIKE '%DELETE FROM holdfast_receipts%' THEN 'sweep of receipts'
            WHEN query LIKE '%FROM holdfast_receipts%' THEN 'probe'
            WHEN query LIKE '%ORDER BY due_at_ms, key%' THEN 'search for `expired` events'
            WHEN query LIKE '%due_at_ms%' THEN 'sweep of entries'
            ELSE 'other' END,
          sum(shared_blks_hit + shared_blks_read)
        FROM pg_stat_statements GROUP BY 1
        """;

    public static async Task RunAsync(ComparisonRun run)
    {
        var (rounds, seconds) = (run.Rounds ?? 6, run.Seconds ?? 300);
        var sites = await Task.WhenAll(
            from hasHotKeys in (bool[])[false, true]
            from build in run.Builds
            select Task.Run(() => MeasureAsync(run, build, hasHotKeys, rounds, seconds))
        );

        Document document = new("Behind an open transaction", Machine.Describe(TimeProvider.System), Method(rounds, seconds));
        var ends = Enumerable.Range(1, rounds).Select(round => $"to minute {round * seconds / 60:0.#}");
        foreach (var (title, blocks) in sites)
        {
            var kinds = blocks.SelectMany(round => round.Keys).Distinct().Order(StringComparer.Ordinal);
            document.Table(
                title,
                $"blocks a second | {string.Join(" | ", ends)}",
                kinds.Select(kind =>
                    $"{kind} | {string.Join(" | ", blocks.Select(round => $"{round.GetValueOrDefault(kind):N0}"))}"
                )
            );
        }

        await run.SaveAsync("vacuum", document);
    }

    private static async Task<(string Title, List<Dictionary<string, double>> Blocks)> MeasureAsync(
        ComparisonRun run,
        Build build,
        bool hasHotKeys,
        int rounds,
        double seconds
    )
    {
        var title = $"{build.Name}: {(hasHotKeys ? "sessions, hot keys and messages" : "sessions")}";
        await using var starter = run.NewStarter($"{build.Name}-{hasHotKeys}");
        var keyFile = Path.Combine(starter.DataOf("keys"), "listing.key");
        await File.WriteAllTextAsync(keyFile, RandomNumberGenerator.GetHexString(64));
        var settings = $"listing.key_file: '{keyFile}'";
        using PostgresServer server = new(starter.DataOf("postgres"), moreOptions: ServerOptions);
        var one = await starter.HoldfastAsync(build with { Name = "one" }, Dialect.Redis, server.Url, settings);
        var other = await starter.HoldfastAsync(build with { Name = "other" }, Dialect.Redis, server.Url, settings);
        using BlockingRedis client = new((await starter.ProxyAsync(build with { Name = "proxy" }, [one, other])).Port);
        using BlockingRedis subscriber = new(other.Port);
        if (hasHotKeys)
        {
            client.Ask(["CONFIG", "SET", "notify-keyspace-events", "Ex"]);
            subscriber.Subscribe("news");
        }

        server.Ask("CREATE EXTENSION pg_stat_statements");
        server.Ask("BEGIN; SELECT txid_current(); PREPARE TRANSACTION 'open'");
        List<Dictionary<string, double>> blocks = [];
        var began = TimeProvider.System.GetTimestamp();
        for (var page = 0; blocks.Count < rounds; )
        {
            server.Ask("SELECT pg_stat_statements_reset()");
            for (; page < (blocks.Count + 1) * seconds * PagesPerSecond; page++)
            {
                var wait = TimeSpan.FromSeconds((double)page / PagesPerSecond) - TimeProvider.System.GetElapsedTime(began);
                await Task.Delay(wait > TimeSpan.Zero ? wait : TimeSpan.Zero, TimeProvider.System);
                UseSession(client, page);
                if (hasHotKeys && page % PagesPerHotWrite == 0)
                {
                    UseHotKeys(client, subscriber, page);
                }
            }

            var rows = server.Ask(BlocksSql).Split('\n').Select(row => row.Split('|'));
            blocks.Add(rows.ToDictionary(row => row[0], row => double.Parse(row[1], CultureInfo.InvariantCulture) / seconds));
            ComparisonRun.Say(
                $"{title}, after {TimeProvider.System.GetElapsedTime(began).TotalSeconds:F0} s: "
                    + string.Join(", ", blocks[^1].Select(kind => $"{kind.Key} {kind.Value:F0}"))
            );
        }

        return (title, blocks);
    }

    private static void UseSession(BlockingRedis client, int page)
    {
        var key = $"session:{page / PagesPerSession}";
        client.Ask(["SET", key, RandomNumberGenerator.GetHexString(1024), "EX", "60"]);
        client.Ask(["GET", key]);
        if ((page + 1) % (2 * PagesPerSession) == 0)
        {
            client.Ask(["DEL", key]);
        }
    }

    private static void UseHotKeys(BlockingRedis client, BlockingRedis subscriber, int page)
    {
        client.Ask(["INCR", "counter"]);
        client.Ask(["ZADD", "index", $"{page}", $"user:{page % 100}"]);
        client.Ask(["PUBLISH", "news", $"{page}"]);
        subscriber.Hear($"{page}");
    }

    private static string Method(int rounds, double seconds) =>
        $"""
            `bench/run vacuum`. Each site has a proxy, two instances and its own PostgreSQL, on which a prepared transaction stays open for
            {rounds} rounds of {seconds:0} s. A client writes and reads a session of 1 KiB {PagesPerSecond} times a second. After {PagesPerSession} writes,
            every second session is deleted, and the others expire a minute later. Any failed command ends the run.

            The sites with hot keys also send `INCR`, `ZADD` and `PUBLISH` {PagesPerSecond
                / PagesPerHotWrite} times a second, each always to the same key or
            channel. They have a subscriber, and the event `expired` is on.
            Each `INCR`, `ZADD` and `DEL` also rewrites the receipt of the proxy's link. So that row changes most often.

            The figures are shared blocks, hit or read, from `pg_stat_statements`, for both instances together.
            They are divided by the planned length of a round, so background work looks larger in a round that ran late.
            """;
}
