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
        var settings = run.Settings(rounds: 5, seconds: 0.7);
        var (quick, commits, version) = await MeasureAsync(run, settings, isSlow: false);
        var (slow, _, _) = await MeasureAsync(run, settings, isSlow: true);
        var document = run.Begin("The recommended set-up", settings, Method(run, version));
        document.Ratios(Starter.Redis, [.. quick, .. slow]);
        document.Rates(Starter.Redis, [.. quick, .. slow]);
        document.Paragraph(commits!);
        await run.SaveAsync("recommended", document);
    }

    private static async Task<(List<Measured> Loads, string? Commits, string Version)> MeasureAsync(
        ComparisonRun run,
        RunSettings settings,
        bool isSlow
    )
    {
        await using var folders = run.NewStarter("postgres");
        var tls = LoopbackCertificate.Create(folders.DataOf("tls"), owner: "postgres");
        var ssl = $"-c ssl=on -c ssl_cert_file={tls.Path} -c ssl_key_file={tls.KeyPath}";
        using var primary = SlowDisk.StartIf(isSlow, () => new PostgresServer(folders.DataOf("primary"), moreOptions: ssl));
        using var standby = SlowDisk.StartIf(isSlow, () => new PostgresServer(folders.DataOf("standby"), primary, ssl));
        await using var starter = run.NewStarter();
        starter.HasSlowDisk = isSlow;
        List<Contestant> all = [];
        foreach (var build in run.Builds)
        {
            all.Add(await StartAsync(build with { Name = $"{build.Name} with slack" }, "sessions.renewal_slack: 2m"));
            all.Add(await StartAsync(build, moreSettings: ""));
        }

        all.AddRange(await starter.PeersAsync(run.Has));
        all.AddRange(run.Has("redis-server") && run.Has(Starter.Haproxy) ? [await starter.ReplicatedRedisAsync()] : []);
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
            .. Measure("read and renew", Operation.RenewalPage),
            .. Measure("read, and save a change", Operation.ChangePage),
            .. Measure("Spring", Operation.HashPage),
        ];

        return primary.Ask("SELECT sync_state FROM pg_stat_replication") == "sync"
            ? (loads, isSlow ? null : await CountCommitsAsync(all[0], primary), primary.Ask("SHOW server_version"))
            : throw new InvalidOperationException("The standby was not synchronous.");

        async Task<Contestant> StartAsync(Build build, string moreSettings)
        {
            primary.Ask($"CREATE DATABASE build{all.Count}");
            var url =
                $"postgres://bench@127.0.0.1:{primary.Port},127.0.0.1:{standby.Port}/build{all.Count}?sslmode=verify-full&sslrootcert={tls.Path}";
            var own = $"postgres.standby_reads: true\ntls: {{cert: '{tls.Path}', key: '{tls.KeyPath}'}}\n{moreSettings}";
            Contestant[] instances =
            [
                await starter.HoldfastAsync(build with { Name = $"{build.Name} 1" }, Dialect.Redis, url, own, hasTls: true),
                await starter.HoldfastAsync(build with { Name = $"{build.Name} 2" }, Dialect.Redis, url, own, hasTls: true),
            ];
            return (await starter.ProxyAsync(build, instances, $"proxy.tls.ca: '{tls.Path}'")).With(instances);
        }

        List<Measured> Measure(string title, Operation page)
        {
            var sessions = SessionSet.OfPhp(run.Sessions.Count, run.Sessions.ValueBytes, seed: ++seed << 60);
            var isHash = page == Operation.HashPage;
            foreach (var contestant in all.Concat(all))
            {
                Generator.Fill(contestant, sessions, isHash ? Operation.FillHashes : Operation.Fill, batch: isHash ? 1 : 16);
            }

            var value = page == Operation.RenewalPage ? "" : $", value = '{new string('x', 1024)}'";
            var script =
                $"\\set id random(1, {sessions.Count})\nSELECT value FROM plain WHERE id = :id ;\n"
                + $"UPDATE plain SET expiry = now() + interval '1 day'{value} WHERE id = :id;\n";
            return
            [
                .. from clients in (int[])[32, 4]
                select ComparisonRun.Measure(
                    $"{title}, {clients} clients{(isSlow ? ", slower disk" : "")}",
                    [.. all, table],
                    settings,
                    (contestant, length, round) =>
                        contestant == table
                            ? primary.Bench(script, length, clients)
                            : Generator.Of(sessions, page, clients)(contestant, length, round)
                ),
            ];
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
            `bench/run recommended`, with {run.Sessions.Count:N0} sessions of {run.Sessions.ValueBytes:N0} bytes. Holdfast has a proxy and two instances, with standby
            reads, and with TLS to the instances and to PostgreSQL {version}, as on the three machines. PostgreSQL has its default settings, and only the one
            synchronous standby for which a commit waits. Holdfast's processor time is that of the proxy and both instances, without PostgreSQL.
            *With slack*, the instances also have `sessions.renewal_slack: 2m`.

            The pages, the slower disk, Redis and Valkey are those of [Pages on one machine](pages.md). Each load has new sessions, which were renewed once
            before it. *{Starter.ReplicatedRedis}* has a replica, stands behind haproxy, and ends each page with `WAIT 1`. *A plain table* is in the same PostgreSQL,
            has an index on the expiry, and gets a `SELECT` and an `UPDATE` from `pgbench`.
            """;
}
