using Holdfast.Load.Protocol;
using Holdfast.SideBySide.Contestants;
using Holdfast.SideBySide.Rounds;

namespace Holdfast.SideBySide.Comparisons;

/// <summary>The pages of three frameworks through a proxy and two instances on PostgreSQL with a standby, beside Redis.</summary>
internal static class RecommendedSetUp
{
    private const string Table = "a plain table";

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
            var slack = build.IsOlderThanSlack ? "" : "sessions.renewal_slack: 2m\npostgres.standby_reads: true";
            Contestant[] instances =
            [
                await starter.HoldfastAsync(build with { Name = $"{build.Name} 1" }, Dialect.Redis, url, slack),
                await starter.HoldfastAsync(build with { Name = $"{build.Name} 2" }, Dialect.Redis, url, slack),
            ];
            all.Add((await starter.ProxyAsync(build, instances)).With(instances));
        }

        if (run.Has("redis-server"))
        {
            all.Add(await starter.RedisAsync(Starter.Redis, "redis-server"));
            all.AddRange(run.Has(Starter.Haproxy) ? [await starter.ReplicatedRedisAsync()] : []);
        }

        primary.Ask(
            "CREATE TABLE plain (id integer PRIMARY KEY, value bytea, expiry timestamptz); CREATE INDEX ON plain (expiry)"
        );
        primary.Ask(
            $"INSERT INTO plain SELECT id, repeat('x', 1024)::bytea, now() FROM generate_series(1, {run.Sessions.Count}) id"
        );
        Contestant table = new(Table, Dialect.Redis, primary.Port, []);
        var seed = 0UL;
        List<Measured> loads =
        [
            Measure("Express: `GET`, `EXPIRE`", Operation.RenewalPage),
            Measure("The same, one client", Operation.RenewalPage, clients: 1),
            Measure("Laravel: `GET`, `SETEX` of the same bytes", Operation.WritePage),
            Measure("Spring: `HGETALL`, `HMSET`, `PEXPIREAT`", Operation.HashPage),
        ];
        if (primary.Ask("SELECT sync_state FROM pg_stat_replication") != "sync")
        {
            throw new InvalidOperationException("The standby was not synchronous.");
        }

        var document = run.Begin("The recommended set-up", settings, Method(run, primary.Ask("SHOW server_version")));
        document.Ratios(Starter.Redis, loads);
        loads.ForEach(load => document.Figures(load.Title, load.Rounds));
        document.Paragraph(await CountCommitsAsync(all[0], primary));
        await run.SaveAsync("recommended", document);

        Measured Measure(string title, Operation page, int clients = 32)
        {
            SessionSet sessions = new(run.Sessions.Count, run.Sessions.ValueBytes, seed: ++seed << 60);
            var isHash = page == Operation.HashPage;
            foreach (var contestant in all.Concat(all))
            {
                Generator.Fill(contestant, sessions, isHash ? Operation.FillHashes : Operation.Fill, batch: isHash ? 1 : 16);
            }

            var value = page == Operation.RenewalPage ? "" : $", value = '{new string('x', 1024)}'";
            var script =
                $"\\set id random(1, {sessions.Count})\nSELECT value FROM plain WHERE id = :id ;\n"
                + $"UPDATE plain SET expiry = now() + interval '1 day'{value} WHERE id = :id;\n";
            return ComparisonRun.Measure(title, [.. all, table], settings, (contestant, length, round) =>
                contestant == table
                    ? primary.Bench(script, length, clients)
                    : Generator.Of(sessions, page, clients)(contestant, length, round)
            );
        }
    }

    /// <summary>Counts the rows that have a new transaction id after each page.</summary>
    private static async Task<string> CountCommitsAsync(Contestant holdfast, PostgresServer primary)
    {
        const int Pages = 8;
        SessionSet sessions = new(1000, 1024, seed: 15UL << 60);
        Generator.Fill(holdfast, sessions);
        var written = 0;
        for (var page = 0; page < Pages; page++)
        {
            var before = ListRows();
            await Task.Delay(TimeSpan.FromSeconds(30), TimeProvider.System);
            Generator.Fill(holdfast, sessions);
            written += ListRows().Except(before).Count();
        }

        return $"With pauses of 30 s, {sessions.Count:N0} new users each saved the same bytes {Pages} times. {holdfast.Name} wrote {written:N0} rows, "
            + $"and so saved {100 - (100.0 * written / (Pages * sessions.Count)):F0} % of the commits.";

        string[] ListRows() =>
            primary
                .Ask(
                    "SELECT key, xmin FROM holdfast_entries WHERE get_byte(key, 0) = 0",
                    $"postgres://bench@127.0.0.1:{primary.Port}/build0"
                )
                .Split('\n');
    }

    private static string Method(ComparisonRun run, string version) =>
        $"""
            `bench/run recommended`, with {run.Sessions.Count:N0} sessions of 1 KiB. Each build has a proxy, two instances, and its own database
            in PostgreSQL {version}, with default settings and a synchronous standby. Redis is one process with `appendfsync always`.

            32 clients of Holdfast.Load send the commands of a framework's page one after the other, and check every reply. A whole
            page counts as one request. Holdfast's processor time is that of the proxy and both instances, without PostgreSQL.

            Builds from 0.6.0 on have `sessions.renewal_slack: 2m` and standby reads, and one that is no release names Spring. Each load has new sessions, which were renewed
            once before it. *{Starter.ReplicatedRedis}* has a replica, stands behind haproxy, and ends each page with `WAIT 1`. *A plain table*
            is in the same PostgreSQL, has an index on the expiry, and gets a `SELECT` and an `UPDATE` from `pgbench`.
            """;
}
