using Holdfast.Load.Protocol;
using Holdfast.SideBySide.Contestants;
using Holdfast.SideBySide.Rounds;

namespace Holdfast.SideBySide.Comparisons;

/// <summary>The Redis protocol, beside Redis, Valkey and Garnet.</summary>
internal static class RedisClients
{
    private const int FieldBytes = 16;

    public static async Task RunAsync(ComparisonRun run)
    {
        var settings = run.Settings(rounds: 7, seconds: 0.5);
        await using var starter = run.NewStarter();
        List<Contestant> all = [];
        List<string> versions = [];
        foreach (var build in run.Builds)
        {
            all.Add(await starter.HoldfastAsync(build, Dialect.Redis));
        }

        foreach (var (name, program) in new[] { (Starter.Redis, "redis-server"), ("Valkey", "valkey-server") })
        {
            if (run.Has(program))
            {
                all.Add(await starter.RedisAsync(name, program));
                versions.Add($"{name} has version {Tool.Run(program, "--version").Split("v=")[1].Split(' ')[0]}.");
            }
        }

        if (run.Has("garnet-server"))
        {
            all.Add(await starter.GarnetAsync("Garnet (in memory)", "garnet-server"));
        }

        List<Measured> loads = [];
        if (run.Has(RedisBenchmark.Program))
        {
            var keys = run.Sessions.Count;
            all.ForEach(contestant => RedisBenchmark.Fill(contestant, keys));
            Measure(
                "SET in pipelines of 16, just after the start",
                new RedisBenchmark("set", keys, clients: 32, pipeline: 16).Run
            );
            Measure("GET, 32 clients", new RedisBenchmark("get", keys, clients: 32).Run);
            Measure("GET, one client", new RedisBenchmark("get", keys, clients: 1).Run);
            Measure("SET, 32 clients", new RedisBenchmark("set", keys, clients: 32).Run);
            Measure("SET in pipelines of 16", new RedisBenchmark("set", keys, clients: 32, pipeline: 16).Run);
        }

        all.ForEach(contestant => Generator.Fill(contestant, run.Sessions, batch: 16));
        Measure("GET, 32 light clients", Generator.Of(run.Sessions, Operation.GetHit));
        Measure("A page", Generator.Of(run.Sessions, Operation.Page));
        Measure("A page with a lock", Generator.Of(run.Sessions, Operation.LockedPage));

        // The hashes get their own seed, so their keys differ from the strings' keys.
        var hashes = new SessionSet(run.Sessions.Count, run.Sessions.ValueBytes, seed: 1UL << 60);
        all.ForEach(contestant => Generator.Fill(contestant, hashes, Operation.FillHashes));
        Measure("A page of Spring", Generator.Of(hashes, Operation.HashPage));
        Measure("A page of Spring, one client", Generator.Of(hashes, Operation.HashPage, clients: 1));

        foreach (var count in (int[])[100, 10_000])
        {
            var fields = new SessionSet(count, FieldBytes, seed: 1);
            all.ForEach(contestant => Generator.Fill(contestant, fields, Operation.FillFields, batch: count));
            Measure($"One field of {count:N0}", Generator.Of(fields, Operation.FieldChange, clients: 1));
        }

        var members = new SessionSet(10_000, FieldBytes, seed: 1);
        all.ForEach(contestant => Generator.Fill(contestant, members, Operation.FillMembers, batch: members.Count));
        Measure("One member of 10,000, one client", Generator.Of(members, Operation.MemberChange, clients: 1));
        Measure("One member of 10,000, 32 clients", Generator.Of(members, Operation.MemberChange));

        var document = run.Begin("Redis clients", settings, Method(run, string.Join(' ', versions)));
        document.Ratios(Starter.Redis, loads);
        loads.ForEach(load => document.Figures(load.Title, load.Rounds));
        await run.SaveAsync("redis", document);

        void Measure(string title, Workload workload) => loads.Add(ComparisonRun.Measure(title, all, settings, workload));
    }

    private static string Method(ComparisonRun run, string versions) =>
        $"""
            `bench/run redis`, with {run.Sessions.Count:N0} keys and values of 1 KiB. Holdfast has each write on the disk before
            its answer. So have Redis and Valkey (`appendfsync always`), which take no snapshots and do not rewrite their logs.
            Garnet writes nothing to the disk. {versions}

            - `GET` and `SET` come from `redis-benchmark`. The *light clients* and the other loads come from Holdfast.Load,
              which checks every reply, and still needs less processor time.
            - *A page* is `GET` and then `EXPIRE`. One page in ten sends `SET` with `EX` instead of `EXPIRE`. Holdfast keeps a
              small renewal in memory, while Redis and Valkey write each one to the disk.
            - *A page with a lock* first takes a lock with `SET … NX`, and ends with a script that deletes it, as phpredis does.
            - *A page of Spring* is `HGETALL` of four fields, `HMSET` of a changed one, and `PEXPIREAT`. A build that is no release names Spring.
            - Pages have 32 clients. Each command waits for the reply before it, and a whole page counts as one request.
            - *One field* is `HSET` of a new value by one client, in a hash with names of 32 bytes and values of {FieldBytes}.
            - *One member* is `SADD` of a new member and then `SREM` of it, in a set with members of 32 bytes. Both count as one request.
            """;
}
