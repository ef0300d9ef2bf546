using Holdfast.Simulation.Tests.Proxying.World;
using Xunit;

namespace Holdfast.Simulation.Tests.Proxying;

/// <summary>What becomes of a write whose answer is lost, and that has no receipt.</summary>
public sealed class RepeatTests
{
    /// <summary>An instance that answers is granted its clock. If that is far ahead, it hides later writes, as it does without a proxy.</summary>
    public static TheoryData<StorageKind, string, Fault, int> LateAttempts { get; } =
        new(
            from place in new[] { (StorageKind.Shared, "key"), (StorageKind.Cassandra, "key"), (StorageKind.Cassandra, "atomic") }
            from fault in new[] { Fault.Freeze, Fault.LoseNetwork, Fault.LoseStorage }
            from clockError in place.Item1 == StorageKind.Cassandra
                ? new[] { 0, -3600, fault == Fault.LoseStorage ? 2 : 3600 }
                : [0]
            select (place.Item1, place.Item2, fault, clockError)
        );

    [Theory]
    [MemberData(nameof(LateAttempts))]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_first_attempt_that_comes_late_does_not_undo_the_logout(
        StorageKind kind,
        string key,
        Fault fault,
        int clockError
    ) => ProxySite.Run(kind, TestRun.Seed, async site =>
        {
            var proxy = await site.StartAsync();
            var redis = proxy.Connect();
            var sick = await site.InstanceOfAsync(redis);
            var suffering = site.SufferAsync(sick, fault, TimeSpan.FromSeconds(4));
            sick.Clock.WallClockError = TimeSpan.FromSeconds(clockError);

            await redis.ExpectAsync($"SET {key} user -> +OK");
            await proxy.Connect().ExpectAsync($"GET {key} -> $4 user", $"DEL {key} -> :1");

            await suffering;
            await site.PassAsync(5);
            await redis.ExpectAsync($"GET {key} -> $-1");
            Assert.Equal(0, proxy.Services.Metrics.InDoubt);
        });

    [Theory]
    [MemberData(nameof(LateAttempts))]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_first_attempt_that_comes_late_does_not_delete_the_next_login(
        StorageKind kind,
        string key,
        Fault fault,
        int clockError
    ) => ProxySite.Run(kind, TestRun.Seed, async site =>
        {
            var proxy = await site.StartAsync();
            var redis = proxy.Connect();
            await redis.ExpectAsync($"SET {key} old -> +OK");
            var sick = await site.InstanceOfAsync(redis);
            var suffering = site.SufferAsync(sick, fault, TimeSpan.FromSeconds(4));
            sick.Clock.WallClockError = TimeSpan.FromSeconds(clockError);

            await redis.ExpectAsync($"DEL {key} -> :1");
            await proxy.Connect().ExpectAsync($"SET {key} new -> +OK");

            await suffering;
            await site.PassAsync(5);
            await redis.ExpectAsync($"GET {key} -> $3 new");
        });

    [Theory]
    [InlineData(Fault.Stop)]
    [InlineData(Fault.Kill)]
    public void The_writes_of_a_connection_keep_their_order_on_an_instance_with_a_slower_clock(Fault fault) =>
        ProxySite.Run(StorageKind.Cassandra, TestRun.Seed, async site =>
        {
            var redis = (await site.StartAsync()).Connect();
            var fast = await site.InstanceOfAsync(redis);
            fast.Clock.WallClockError = TimeSpan.FromSeconds(5);
            await site.PassAsync(1);
            await redis.ExpectAsync("SET key first -> +OK");

            await site.SufferAsync(fast, fault, TimeSpan.FromSeconds(1));

            await redis.ExpectAsync("SET key second -> +OK", "GET key -> $6 second");
        });

    [Theory]
    [InlineData("SET a 2 EX 60", "GET a -> $1 2")]
    [InlineData("SETEX a 60 2", "GET a -> $1 2")]
    [InlineData("DEL a", "GET a -> $-1")]
    [InlineData("EXPIRE a 6000", "PERSIST a -> :1")]
    [InlineData("HSET h f 2", "HGET h f -> $1 2")]
    public void The_writes_of_sessions_are_repeated_after_a_crash(string write, string check) =>
        ProxySite.Run(StorageKind.Alone, TestRun.Seed, async site =>
        {
            site.HasNoReceipts = true;
            var proxy = await site.StartAsync();
            var redis = proxy.Connect();
            await redis.ExpectAsync("SET a 1 -> +OK");

            var reply = await CrashBeforeReplyAsync(site, redis, write);

            Assert.Matches(@"^(\+OK|:[01])$", reply);
            Assert.Equal(1, proxy.Services.Metrics.Repeats);
            await redis.ExpectAsync(check);
        });

    [Theory]
    [InlineData("INCR a")]
    [InlineData("SET a 1 NX")]
    [InlineData("SET a 1 GET")]
    [InlineData("EXEC")]
    public void Any_other_write_gets_INDOUBT_and_is_applied_once(string write) =>
        ProxySite.Run(StorageKind.Alone, TestRun.Seed, async site =>
        {
            site.HasNoReceipts = true;
            var proxy = await site.StartAsync();
            var redis = proxy.Connect();
            await redis.ExpectAsync(write == "EXEC" ? ["MULTI -> +OK", "INCR a -> +QUEUED"] : ["GET a -> $-1"]);

            Assert.StartsWith("-INDOUBT ", await CrashBeforeReplyAsync(site, redis, write), StringComparison.Ordinal);

            await redis.ExpectAsync("GET a -> $1 1");
            Assert.Equal((0, 1), (proxy.Services.Metrics.Repeats, proxy.Services.Metrics.InDoubt));
            Assert.Contains($"{write.Split(' ')[0]} has got INDOUBT", site.Log, StringComparison.Ordinal);
        });

    [Fact]
    public void A_counter_that_has_got_INDOUBT_does_not_count_when_its_instance_wakes_up() =>
        ProxySite.Run(StorageKind.Shared, TestRun.Seed, async site =>
        {
            site.HasNoReceipts = true;
            var redis = (await site.StartAsync()).Connect();
            var suffering = site.SufferAsync(await site.InstanceOfAsync(redis), Fault.Freeze, TimeSpan.FromSeconds(10));

            await redis.ExpectAsync("INCR a -> -INDOUBT ", "GET a -> $-1");

            await suffering;
            await site.PassAsync(1);
            await redis.ExpectAsync("GET a -> $-1");
        });

    [Fact]
    public void A_counter_waits_for_an_instance_that_only_pauses() =>
        ProxySite.Run(StorageKind.Shared, TestRun.Seed, async site =>
        {
            site.HasNoReceipts = true;
            var redis = (await site.StartAsync()).Connect();
            var suffering = site.SufferAsync(await site.InstanceOfAsync(redis), Fault.Freeze, TimeSpan.FromSeconds(1.5));

            await redis.ExpectAsync("INCR a -> :1");
            await suffering;
        });

    [Fact]
    public void A_write_that_waits_does_not_undo_a_logout_that_has_found_no_key() =>
        ProxySite.Run(StorageKind.Shared, TestRun.Seed, async site =>
        {
            var proxy = await site.StartAsync();
            var page = proxy.Connect();
            var suffering = site.SufferAsync(await site.InstanceOfAsync(page), Fault.Freeze, TimeSpan.FromSeconds(5));
            var saving = page.ExpectAsync("SET a user -> -ERR the write was held up");
            await site.PassAsync(0.15);

            await proxy.Connect().ExpectAsync("DEL a -> :0");

            await Task.WhenAll(saving, suffering);
            await page.ExpectAsync("GET a -> $-1");
        });

    [Fact]
    public void The_write_of_a_client_that_has_given_up_is_not_sent_later() =>
        ProxySite.Run(StorageKind.Alone, TestRun.Seed, async site =>
        {
            var proxy = await site.StartAsync();
            var suffering = site.SufferAsync(site.Instances[0], Fault.Kill, TimeSpan.FromSeconds(5));
            await using (var impatient = proxy.Connect())
            {
                await impatient.SendAsync(RedisSocket.Encode("SET", "a", "1"));
                await site.PassAsync(2);
            }

            await suffering;
            await site.PassAsync(1);
            await proxy.Connect().ExpectAsync("GET a -> $-1");
        });

    [Theory]
    [InlineData(StorageKind.Shared, false)]
    [InlineData(StorageKind.Shared, true)]
    [InlineData(StorageKind.Cassandra, false)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_write_that_nobody_could_repeat_does_not_undo_the_logout(StorageKind kind, bool clientLeaves) =>
        ProxySite.Run(kind, TestRun.Seed, async site =>
        {
            var (proxy, other) = (await site.StartAsync(), await site.UntilAllServeAsync(site.StartProxy()));
            var page = proxy.Connect();
            var frozen = await site.InstanceOfAsync(page);
            var dead = site.Instances.Single(instance => instance != frozen);
            dead.Kill();
            frozen.Freeze();
            await page.SendAsync(RedisSocket.Encode("SET", "atomic", "user"));
            await site.PassAsync(clientLeaves ? 2 : 155);
            await (clientLeaves ? page.DisposeAsync() : default);
            await site.PassAsync(1);
            dead.Start();
            await other.Connect().ExpectAsync("SET atomic user -> +OK", "DEL atomic -> :1");
            await site.PassAsync(1);

            frozen.Thaw();

            await site.PassAsync(5);
            await other.Connect().ExpectAsync("GET atomic -> $-1");
        });

    [Fact]
    public void A_repeat_after_a_long_window_has_no_timestamp_in_the_future() =>
        ProxySite.Run(StorageKind.Cassandra, TestRun.Seed, async site =>
        {
            var proxy = await site.StartAsync();
            var redis = proxy.Connect();
            await redis.ExpectAsync("SET a 1 -> +OK");
            var (slow, other) = (site.Instances[0], site.Instances[1]);
            other.Kill();
            slow.Storage.Cut();
            var writing = redis.ExpectAsync("EXPIRE a 600 -> :1");
            foreach (var seconds in new[] { 0.3, 0.6, 1.1 })
            {
                // The read passes, and the write misses its window. The next window is twice as long.
                await site.PassAsync(seconds);
                slow.Storage.Mend();
                slow.Storage.Cut();
            }

            other.Start();

            await writing;
            await site.PassAsync(0.15);
            var ahead =
                proxy.Services.Pool.Choose()!.Timestamp
                - (site.Scheduler.Time.GetUtcNow() - DateTimeOffset.UnixEpoch).TotalMicroseconds;
            Assert.InRange(ahead!.Value, -10_000, 10_000);
        });

    /// <summary>The only instance commits the write, and dies before its reply leaves.</summary>
    private static async Task<string> CrashBeforeReplyAsync(ProxySite site, RedisSocket redis, string write)
    {
        var instance = site.Instances[0];
        site.Entries.AfterNextCommit = instance.Kill;
        var asking = redis.SayAsync(write);
        await site.UntilAsync(() => instance.Process.IsDead);
        instance.Start();
        return await asking;
    }
}
