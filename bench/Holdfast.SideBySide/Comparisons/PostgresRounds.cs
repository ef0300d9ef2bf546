using Holdfast.Load.Protocol;
using Holdfast.SideBySide.Contestants;
using Holdfast.SideBySide.Report;
using Holdfast.SideBySide.Rounds;

namespace Holdfast.SideBySide.Comparisons;

/// <summary>What the hop through Holdfast costs, beside a program that sends its statements to PostgreSQL itself.</summary>
internal static class PostgresRounds
{
    private const string Pgbench = "pgbench";

    public static async Task RunAsync(ComparisonRun run)
    {
        var (settings, keys) = (run.Settings(rounds: 5, seconds: 1), run.Sessions.Count);
        await using var starter = run.NewStarter();
        using PostgresServer server = new(starter.DataOf("postgres"));
        server.Ask("CREATE TABLE plain (id integer PRIMARY KEY, value bytea NOT NULL) WITH (fillfactor = 70)");
        server.Ask($"INSERT INTO plain SELECT id, repeat('x', 1024)::bytea FROM generate_series(1, {keys}) id");
        List<Contestant> all = [];
        foreach (var build in run.Builds)
        {
            // In one database, all builds would run the SQL functions of the newest.
            var url = server.CreateDatabase($"build{all.Count}");
            all.Add(await starter.HoldfastAsync(build, Dialect.Redis, url));
            RedisBenchmark.Fill(all[^1], keys);
            server.Ask("VACUUM ANALYZE", url);
        }

        server.Ask("VACUUM ANALYZE");
        all.Add(new Contestant(Pgbench, Dialect.Redis, server.Port, []));
        Measured[] loads =
        [
            Measure("get", "SELECT value FROM plain WHERE id = :id"),
            Measure(
                "set",
                $"INSERT INTO plain VALUES (:id, '{new string('y', 1024)}') ON CONFLICT (id) DO UPDATE SET value = excluded.value"
            ),
        ];

        var document = run.Begin("PostgreSQL", settings, Method(keys, server.Ask("SHOW server_version").Split(' ')[0]));
        document.Table(
            "Requests a second, and their share of pgbench's",
            $"load | {string.Join(" | ", all.Select(contestant => contestant.Name))}",
            loads.Select(load =>
                $"{load.Title} | {string.Join(" | ", all.Select(contestant => Cell(load.Rounds, contestant.Name)))}"
            )
        );
        await run.SaveAsync("postgres", document);

        Measured Measure(string command, string statement)
        {
            RedisBenchmark through = new(command, keys, clients: 32);
            return ComparisonRun.Measure(command.ToUpperInvariant(), all, settings, (contestant, length, round) =>
                contestant.Name == Pgbench
                    ? server.Bench($"\\set id random(1, {keys})\n{statement};\n", length)
                    : through.Run(contestant, length, round)
            );
        }
    }

    private static string Cell(PairedRounds rounds, string name) =>
        $"{rounds.Figures(name, sample => sample.Rate).Median:N0}, {Document.Share(rounds, name, Pgbench)}";

    private static string Method(int keys, string version) =>
        $"""
            `bench/run postgres`, with 32 clients, {keys:N0} keys and values of 1 KiB, on one PostgreSQL {version} with its default
            settings and no standby. Each write is on the disk before its answer. `redis-benchmark` sends `GET` and `SET` through
            Holdfast. `pgbench` sends one prepared `SELECT` or `INSERT … ON CONFLICT` for each request, to a table with an integer key.
            """;
}
