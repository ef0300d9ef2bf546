using System.Security.Cryptography;
using System.Text;
using Holdfast.Load.Protocol;
using Holdfast.SideBySide.Contestants;
using Holdfast.SideBySide.Restarts;
using Holdfast.SideBySide.Rounds;

namespace Holdfast.SideBySide.Comparisons;

/// <summary>Whether a command on one item costs more as its collection grows.</summary>
internal static class LargeCollections
{
    private const string Method = """
        `bench/run collections`, with one client that sends one command at a time, for a random item. Names have 36 bytes, and the
        values of the hash 16. Redis has `appendfsync always`, and PostgreSQL its default settings. `ZADD` moves a member to the end,
        as the renewal of a session does. The processor time leaves out that of PostgreSQL.
        """;

    private const int ItemsPerCommand = 4000;

    private static readonly int[] s_sizes = [1_000, 100_000, 1_000_000];

    /// <summary>Each gets the size, a random item, and a number that rises. No load changes the number of items.</summary>
    private static readonly (string Title, Func<int, int, long, string[]> Commands)[] s_loads =
    [
        ("`HSET`", (size, item, step) => [$"HSET h{size} {NameOf(item)} {step:D16}"]),
        ("`SREM`, `SADD`", (size, item, _) => [$"SREM s{size} {NameOf(item)}", $"SADD s{size} {NameOf(item)}"]),
        ("`RPUSH`, `LPOP`", (size, item, _) => [$"RPUSH l{size} {NameOf(item)}", $"LPOP l{size}"]),
        ("`LPUSH`, `RPOP`", (size, item, _) => [$"LPUSH l{size} {NameOf(item)}", $"RPOP l{size}"]),
        ("`HGET`", (size, item, _) => [$"HGET h{size} {NameOf(item)}"]),
        ("`ZRANK`", (size, item, _) => [$"ZRANK z{size} {NameOf(item)}"]),
        ("`ZRANGEBYSCORE`, 10 items", (size, item, _) => [$"ZRANGEBYSCORE z{size} {item} +inf LIMIT 0 10"]),
        ("`ZADD`", (size, item, step) => [$"ZADD z{size} {size + step} {NameOf(item)}"]),
        ("`ZCARD`", (size, _, _) => [$"ZCARD z{size}"]),
        ("`EXPIRE`", (size, _, _) => [$"EXPIRE z{size} 86400"]),
    ];

    public static async Task RunAsync(ComparisonRun run)
    {
        var settings = run.Settings(rounds: 3, seconds: 0.5);
        await using var starter = run.NewStarter();
        using PostgresServer server = new(starter.DataOf("postgres"));
        List<Contestant> all = [await starter.RedisAsync(Starter.Redis, "redis-server")];
        foreach (var (index, build) in run.Builds.Index())
        {
            server.Ask($"CREATE DATABASE postgres{index}");
            all.Add(await starter.HoldfastAsync(build, Dialect.Redis));
            all.Add(
                await starter.HoldfastAsync(
                    build with
                    {
                        Name = $"{build.Name} on PostgreSQL",
                    },
                    Dialect.Redis,
                    $"{server.Url}{index}"
                )
            );
        }

        Array.ForEach(s_sizes, size => Fill(all, size));
        server.Ask("CHECKPOINT");
        (Random random, var step) = (new(1), 0L);
        List<Measured> loads =
        [
            .. from load in s_loads
            from size in s_sizes
            select ComparisonRun.Measure($"{load.Title} among {size:N0}", all, settings, (contestant, length, _) =>
                OneClient.Run(
                    contestant,
                    length,
                    () => load.Commands(size, random.Next(size), ++step),
                    (client, command) => client.Ask(command)
                )
            ),
        ];

        var document = run.Begin("Large collections", settings, Method);
        document.Ratios(Starter.Redis, loads);
        document.Table(
            "Commands a second",
            $"load | {string.Join(" | ", all.Select(contestant => contestant.Name))}",
            loads.Select(load => $"{load.Title} | {string.Join(" | ", all.Select(contestant => RateOf(load, contestant)))}")
        );
        await run.SaveAsync("collections", document);
    }

    private static string RateOf(Measured load, Contestant contestant) =>
        $"{load.Rounds.Figures(contestant.Name, sample => sample.Rate).Median:N0}";

    private static string NameOf(int item) => $"{item:D36}";

    /// <summary>Holdfast orders names by their SHA-512. Names with the same first byte of it go together, which makes the fill quick.</summary>
    private static void Fill(List<Contestant> all, int size)
    {
        var order = Enumerable.Range(0, size).OrderBy(item => SHA512.HashData(Encoding.ASCII.GetBytes(NameOf(item)))[0]).ToList();
        foreach (var contestant in all)
        {
            ComparisonRun.Say($"filling {contestant.Name} with {size:N0} items");
            using BlockingRedis client = new(contestant.Port);
            foreach (var items in order.Select(NameOf).Index().Chunk(ItemsPerCommand))
            {
                client.Ask(["HSET", $"h{size}", .. items.SelectMany(one => new[] { one.Item, $"{0:D16}" })]);
                client.Ask(["ZADD", $"z{size}", .. items.SelectMany(one => new[] { $"{one.Index}", one.Item })]);
                client.Ask(["SADD", $"s{size}", .. items.Select(one => one.Item)]);
                client.Ask(["RPUSH", $"l{size}", .. items.Select(one => one.Item)]);
            }
        }
    }
}
