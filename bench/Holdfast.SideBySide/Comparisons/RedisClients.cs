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
                versions.Add($"{name} has version {run.VersionOf(program)}.");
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

            - `GET` and `SET` come from `redis-benchmark`. The other loads come from Holdfast.Load, which checks every reply.
            - *One field* is `HSET` of a new value by one client, in a hash with names of 32 bytes and values of {FieldBytes}.
            - *One member* is `SADD` of a new member and then `SREM` of it, in a set with members of 32 bytes. Both count as one request.
            """;
}
