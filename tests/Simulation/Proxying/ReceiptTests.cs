using Holdfast.Simulation.Tests.Proxying.World;
using Xunit;

namespace Holdfast.Simulation.Tests.Proxying;

/// <summary>A command takes effect once, and gets its own reply, although its instance fails.</summary>
public sealed class ReceiptTests
{
    /// <summary>Each pipeline runs on a key <c>a</c> with the value 1. The last part checks what is stored.</summary>
    private static readonly string[] s_cases =
    [
        "INCR a -> :2 | GET a -> $1 2",
        "SET lock 1 NX -> +OK | GET lock -> $1 1",
        "GETDEL a -> $1 1 | GET a -> $-1",
        "DEL a -> :1 | GET a -> $-1",
        "GET a -> $1 1; SET a 2 -> +OK | GET a -> $1 2",
        "LPUSH a x -> -WRONGTYPE; INCR a -> :2 | GET a -> $1 2",
        "MULTI -> +OK; INCR a -> +QUEUED; EXEC -> *1 :2; INCR a -> :3 | GET a -> $1 3",
        "WATCH a -> +OK; MULTI -> +OK; INCR a -> +QUEUED; EXEC -> *1 :2 | GET a -> $1 2",
        "MULTI -> +OK; SELECT 1 -> +QUEUED; INCRBY a 7 -> +QUEUED; EXEC -> *2 +OK :7 | GET a -> $1 7",
        "MULTI -> +OK; INCR a -> +QUEUED; PUBLISH news x -> +QUEUED; EXEC -> *2 :2 :0 | GET a -> $1 2",
        "HELLO 3 -> %; SET b 1 GET -> _ | GET c -> _",
        "EVAL return(redis.call('INCR','a')) 0 -> :2; INCR a -> :3 | GET a -> $1 3",
    ];

    public static TheoryData<StorageKind, Fault, bool> Failures { get; } =
        new(
            from place in new[]
            {
                (StorageKind.Alone, Fault.Kill),
                (StorageKind.Shared, Fault.Kill),
                (StorageKind.Shared, Fault.Freeze),
                (StorageKind.Shared, Fault.LoseStorage),
                (StorageKind.Shared, Fault.LoseNetwork),
            }
            from afterCommit in new[] { false, true }
            select (place.Item1, place.Item2, afterCommit)
        );

    [Theory]
    [MemberData(nameof(Failures))]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_pipeline_gets_its_own_replies(StorageKind kind, Fault fault, bool afterCommit) =>
        ProxySite.Run(kind, TestRun.Seed, async site =>
        {
            var proxy = await site.StartAsync();
            foreach (var parts in s_cases.Select(text => text.Split(" | ")))
            {
                await using var redis = proxy.Connect();
                await redis.ExpectAsync("DEL a b lock -> :", "SET a 1 -> +OK");

                await FailDuringAsync(site, redis, fault, afterCommit, parts[0]);

                await site.UntilAllServeAsync(proxy);
                await redis.ExpectAsync(parts[1]);
            }
        });

    [Theory]
    [InlineData("GETDEL large -> -INDOUBT", "EXISTS large -> :0")]
    [InlineData("GET large -> $40000; INCR a -> :1", "GET a -> $1 1")]
    [InlineData("MULTI -> +OK; PUBLISH news x -> +QUEUED; EXEC -> -INDOUBT", "PUBLISH news y -> :0")]
    public void Only_a_message_or_the_write_with_a_large_reply_stays_in_doubt(string pipeline, string check) =>
        ProxySite.Run(StorageKind.Shared, TestRun.Seed, async site =>
        {
            var redis = (await site.StartAsync()).Connect();
            await redis.ExpectAsync($"SET large {new string('x', 40_000)} -> +OK");

            await FailDuringAsync(site, redis, Fault.Kill, afterCommit: true, pipeline);

            await redis.ExpectAsync(check);
        });

    [Fact]
    public void The_receipt_of_a_removal_uses_the_reserve_of_a_full_disk() =>
        ProxySite.Run(StorageKind.Alone, TestRun.Seed, async site =>
        {
            var redis = (await site.StartAsync()).Connect();
            await redis.ExpectAsync("RPUSH list a b c -> :3");
            site.Entries.IsFull = true;

            await FailDuringAsync(site, redis, Fault.Kill, afterCommit: true, "LPOP list -> $1 a");

            await redis.ExpectAsync("LLEN list -> :2");
        });

    [Fact]
    public void A_logout_goes_without_its_receipt_where_that_has_no_room() =>
        ProxySite.Run(StorageKind.Shared, TestRun.Seed, async site =>
        {
            var proxy = await site.StartAsync();
            await proxy.Connect().ExpectAsync("MSET a 1 b 2 -> +OK");
            (site.Entries.IsFull, site.Entries.HasReserve) = (true, false);

            await proxy.Connect().ExpectAsync("DEL a -> :1");
            await proxy.Connect().ExpectAsync("MULTI -> +OK", "DEL b -> +QUEUED", "EXEC -> *1 :1");

            await proxy.Connect().ExpectAsync("EXISTS a b -> :0", "INCR a -> -OOM");
            Assert.Equal("serving serving", proxy.States);
        });

    [Theory]
    [InlineData("SET a 3 -> +OK", 0, "3")]
    [InlineData("PING -> +PONG", 2, "1")]
    public void A_fence_that_had_no_room_is_raised_later(string next, int idleSeconds, string value) =>
        ProxySite.Run(StorageKind.Shared, TestRun.Seed, async site =>
        {
            var redis = (await site.StartAsync()).Connect();
            await redis.ExpectAsync("MSET a 1 b 2 -> +OK");
            var cutOff = await site.InstanceOfAsync(redis);
            (site.Entries.IsFull, site.Entries.HasReserve) = (true, false);
            cutOff.Storage.Cut();
            await redis.ExpectAsync("SET a late -> -INDOUBT");
            await redis.ExpectAsync("DEL b -> :1");

            site.Entries.IsFull = false;
            await redis.ExpectAsync(next);
            await site.PassAsync(idleSeconds);
            cutOff.Storage.Mend();

            await site.PassAsync(1);
            Assert.Equal($"$1\r\n{value}\r\n", await redis.AskAsync("GET", "a"));
        });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_slow_bulk_delete_moves_only_if_its_instance_fails(bool freezes) =>
        ProxySite.Run(StorageKind.Shared, TestRun.Seed, async site =>
        {
            var proxy = await site.StartAsync();
            var redis = proxy.Connect();
            await redis.ExpectAsync("SET 0 in -> +OK");
            var instance = await site.InstanceOfAsync(redis);
            instance.Route.CommitDelay = TimeSpan.FromSeconds(5);

            var deleting = redis.ExpectAsync($"DEL {string.Join(' ', Enumerable.Range(0, 2000))} -> :1");
            await site.PassAsync(1);
            await (freezes ? site.SufferAsync(instance, Fault.Freeze, TimeSpan.FromSeconds(5)) : Task.CompletedTask);
            await deleting;

            Assert.Equal(freezes ? 1 : 0, proxy.Services.Metrics.Repeats);
        });

    [Fact]
    public void Clients_that_share_commits_count_each_number_once() =>
        ProxySite.Run(StorageKind.Shared, TestRun.Seed, async site =>
        {
            var proxy = await site.StartAsync();
            List<string> replies = [];

            await Task.WhenAll(Enumerable.Range(0, 12).Select(_ => CountAsync(proxy.Connect())));

            Assert.True(site.Instances[0].Process.IsDead);
            Assert.Equal(
                Enumerable.Range(1, 120).Select(number => $":{number}").Order(StringComparer.Ordinal),
                replies.Order(StringComparer.Ordinal)
            );

            async Task CountAsync(RedisSocket redis)
            {
                for (var count = 0; count < 10; count++)
                {
                    replies.Add(await redis.SayAsync("INCR hot"));
                    site.Entries.AfterNextCommit ??= replies.Count == 40 ? site.Instances[0].Kill : null;
                }
            }
        });

    /// <summary>Sends a pipeline, and checks its replies. Returns when the fault has ended.</summary>
    private static async Task FailDuringAsync(ProxySite site, RedisSocket redis, Fault fault, bool afterCommit, string pipeline)
    {
        var instance = await site.InstanceOfAsync(redis);
        var steps = Array.ConvertAll(pipeline.Split("; "), step => step.Split(" -> "));
        var suffering = afterCommit ? null : SufferAsync();
        var users = (SimulatedProcess)SynchronizationContext.Current!;
        site.Entries.AfterNextCommit = () => users.Run(() => suffering ??= SufferAsync());

        await redis.SendAsync(string.Concat(steps.Select(step => RedisSocket.Encode(step[0].Split(' ')))));

        foreach (var step in steps)
        {
            var reply = (await redis.ReadReplyAsync()).ReplaceLineEndings(" ");
            Assert.True(reply.StartsWith(step[1], StringComparison.Ordinal), $"{step[0]} of '{pipeline}' has got {reply}");
        }

        await suffering!;

        Task SufferAsync() => site.SufferAsync(instance, fault, TimeSpan.FromSeconds(3));
    }
}
