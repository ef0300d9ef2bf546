using Holdfast.Acceptance.Move;
using Xunit;
using static Holdfast.Acceptance.Move.Moves;

namespace Holdfast.Acceptance.Cassandra;

/// <summary>Redis clients on a cluster in which some keys are atomic, and the others are in Kask's table.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class AtomicCommandTests(LabWithAtomicKeys lab) : IClassFixture<LabWithAtomicKeys>
{
    private const string Patterns = "a:*,*_LOCK";

    [Fact]
    public async Task Set_nx_has_one_winner_across_instances_or_is_refused()
    {
        await using var first = await lab.StartAsync(Patterns);
        await using var second = await lab.StartAsync(Patterns);

        for (var race = 0; race < 20; race++)
        {
            var (atomic, plain) = ($"SET {race}_LOCK mine NX PX 600000", $"SET plain{race} mine NX");
            Assert.Equal(
                [Null, Ok],
                (await Task.WhenAll(first.Redis!.AskAsync(atomic), second.Redis!.AskAsync(atomic))).Order(StringComparer.Ordinal)
            );
            Assert.All(await Task.WhenAll(first.Redis!.AskAsync(plain), second.Redis!.AskAsync(plain)), reply =>
                Assert.Matches("^-ERR .*SET NX.*cassandra.atomic_keys", reply)
            );
        }
    }

    [Fact]
    public async Task Only_some_commands_change_several_keys_and_they_go_key_by_key()
    {
        await using var holdfast = await lab.StartAsync(Patterns);
        var store = holdfast.Redis!;

        Assert.StartsWith(
            "-CROSSSLOT Keys in request don't hash",
            await store.AskAsync("MULTI", "SET a:1 x", "SET a:2 x", "EXEC")
        );
        Assert.StartsWith("-CROSSSLOT", await store.AskAsync("EVAL redis.call('set','a:1','x')redis.call('set','a:2','x') 0"));
        Assert.StartsWith("-CROSSSLOT", await store.AskAsync("MSETNX a:1 x a:2 x"));
        Assert.Equal(0, await store.AskNumberAsync("EXISTS a:1 a:2"));

        Assert.Equal(
            $"*3\r\n{Null}{Bulk("1")}{Bulk("2")}",
            await store.AskAsync("MSET a:1 1 p:2 2", "RENAME a:1 p:1", "RENAME p:2 a:2", "MGET a:1 p:1 a:2")
        );
        Assert.Equal(1, await store.AskNumberAsync("DEL a:1 a:2"));
        Assert.Contains("cassandra.atomic_keys", await store.AskAsync("HSET a:hash f v", "RENAME a:hash p:hash"));
        Assert.Equal(Bulk("v"), await store.AskAsync("HGET a:hash f"));
    }

    [Fact]
    public async Task Another_database_than_0_is_counted_listed_and_flushed()
    {
        const int Count = 1100; // more than a page
        await using var holdfast = await lab.StartAsync(Patterns);
        var store = holdfast.Redis!;
        await store.AskAsync(
            "SET a:kept in",
            "SELECT 8",
            "SET kept in",
            "SELECT 7",
            $"MSET {string.Join(' ', Enumerable.Range(0, Count).Select(key => $"k{key} v"))}"
        );

        Assert.Equal(Count - 1, await store.AskNumberAsync("SELECT 7", "DEL k0", "DBSIZE"));
        var names = (await store.AskAsync("SELECT 7", "KEYS *")).Split("\r\n").Where(line => line.StartsWith('k'));
        Assert.Equal(Enumerable.Range(1, Count - 1).Select(key => $"k{key}").Order(), names.Order());

        Assert.Equal(0, await store.AskNumberAsync("SELECT 7", "FLUSHDB", "DBSIZE"));
        Assert.Equal(
            (1, 1),
            (await store.AskNumberAsync("EXISTS a:kept"), await store.AskNumberAsync("SELECT 8", "EXISTS kept"))
        );
        Assert.Contains("in database 0", await store.AskAsync("FLUSHDB"));
    }

    [Fact]
    public async Task A_logout_holds_against_a_login_that_arrives_after_it()
    {
        await using var holdfast = await lab.StartAsync(Patterns);

        Assert.Equal(0, await holdfast.Redis!.AskNumberAsync("SELECT 3", "DEL out"));
        await lab.WriteLateAsync("out", database: 3);
        await lab.WriteLateAsync("in", database: 3);

        Assert.Equal($"*2\r\n{Null}{Bulk("late")}", await holdfast.Redis!.AskAsync("SELECT 3", "MGET out in"));
    }

    [Fact]
    public async Task End_all_empties_both_tables()
    {
        await using var holdfast = await lab.StartAsync(Patterns);
        await holdfast.Redis!.AskAsync("MSET a:all in p:all in", "SELECT 5", "SADD all in");

        Assert.Equal(0, (await holdfast.RunAsync("sessions", "end-all", "--yes")).ExitCode);

        Assert.Equal(
            (0, 0),
            (
                await holdfast.Redis!.AskNumberAsync("EXISTS a:all p:all"),
                await holdfast.Redis!.AskNumberAsync("SELECT 5", "EXISTS all")
            )
        );
    }
}
