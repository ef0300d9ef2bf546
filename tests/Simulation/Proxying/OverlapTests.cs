using Holdfast.Simulation.Tests.Proxying.World;
using Xunit;

namespace Holdfast.Simulation.Tests.Proxying;

/// <summary>One connection carries the commands of many users to Cassandra, directly or through a proxy.</summary>
public sealed class OverlapTests
{
    private const int Users = 64;

    public static TheoryData<Fault, int> Failures { get; } =
        new(
            from fault in Enum.GetValues<Fault>()
            where TestRun.IsLong || fault == Fault.Freeze
            from seed in Enumerable.Range(TestRun.Seed, TestRun.Count(1, whenLong: 2, whenSoak: 12))
            select (fault, seed)
        );

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void On_a_slow_cluster_many_users_wait_about_as_long_as_one(bool isThroughProxy) =>
        Run(isThroughProxy, async (site, redis) =>
        {
            SlowDown(site);
            string[] pages =
            [
                "SET s# v# EX 600 -> +OK",
                "GET s# -> v#",
                "GET s0 -> v0",
                "GETEX s# EX 6000 -> v#",
                "SET s# w# -> +OK, EXPIRE s# 60 -> :1, GET s# -> w#",
                "HMSET atomic# f v# -> +OK, EXPIRE atomic# 600 -> :1",
                "HGET atomic# f -> v#",
            ];
            foreach (var page in pages)
            {
                var began = site.Now;
                await AskForAllAsync(redis, page, users: 1);
                var one = site.Now - began;
                await AskForAllAsync(redis, page);
                var all = site.Now - began - one;
                TestContext.Current.TestOutputHelper!.WriteLine($"{page}: {one} for one, {all} for all");
                Assert.True(all < 5 * one, $"{page}: {one} for one, {all} for all");
            }
        });

    [Theory]
    [InlineData("SET atomic-b 1 EX 60, GETEX atomic-b PX 60000, EXPIREAT atomic-b 2100000000, SADD atomic-s a", true)]
    [InlineData("DEL atomic-b, EXPIRE atomic-b 0, PEXPIREAT atomic-b 5, GETEX atomic-b EXAT 5, SET atomic-b 1 PXAT 5", false)]
    [InlineData("SET atomic-b 1 NX, SET atomic-b 1 XX, EXPIRE atomic-b 9 GT, ZADD atomic-z NX 1 a, HSETNX atomic-h a 1", false)]
    [InlineData("INCR atomic-b, HDEL atomic-h a, GETDEL atomic-b, RPUSH atomic-l a, WATCH atomic-b", false)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void Only_an_unconditional_command_lets_others_pass(string commands, bool letsPass) =>
        Run(isThroughProxy: false, async (site, redis) =>
        {
            var route = site.Instances[0].Route;
            foreach (var command in commands.Split(", "))
            {
                route.AskedKeys = [];
                route.FailingKey = "first";
                var replies = redis.PipelineAsync("SET first 1", command, "SET last 1");
                await site.PassAsync(0.2);
                Assert.Equal((command, letsPass ? 3 : 1), (command, route.AskedKeys.Count));

                route.FailingKey = command.Split(' ')[1];
                await site.PassAsync(0.2);
                Assert.Equal((command, letsPass), (command, route.AskedKeys.Contains("last")));

                route.FailingKey = null;
                Assert.DoesNotContain(await replies, reply => reply[0] == '-');
            }
        });

    [Theory]
    [InlineData("SET a 1, SET b 1")]
    [InlineData("GET a, GET b, SET a 1, SET b 1", "-ERR the write was held up")] // the read may have seen the logout
    [InlineData("GET b, MSET a 1 b 1")]
    [InlineData("GET c, GET d, DEL lock, SET a 1, SET b 1")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_logout_does_not_overtake_writes_that_wait_in_an_outage(string pipeline, string lastReply = "+OK") =>
        Run(isThroughProxy: false, async (site, redis) =>
        {
            site.Instances[0].Route.FailsClients = true;
            var replies = redis.PipelineAsync(pipeline.Split(", "));
            await site.PassAsync(1.01);

            site.Instances[0].Route.FailsClients = false;
            await Connect(site).ExpectAsync("DEL b -> :0"); // the write of b is still waiting

            Assert.DoesNotContain((await replies)[..^1], reply => reply[0] == '-');
            Assert.StartsWith(lastReply, (await replies)[^1], StringComparison.Ordinal);
            await redis.ExpectAsync("MGET a b -> *2 $1 1 $-1");
        });

    [Fact]
    public void A_key_that_is_away_fails_alone_and_delays_no_logout_of_another() =>
        Run(isThroughProxy: false, async (site, redis) =>
        {
            site.Instances[0].Route.FailingKey = "a";
            var replies = redis.PipelineAsync("SET a 1", "SET b 1");
            await site.PassAsync(1);

            await Connect(site).ExpectAsync("DEL b -> :1", "GET b -> $-1");

            Assert.False(replies.IsCompleted);
            Assert.Equal(["-LOADING storage unavailable, try again", "+OK"], await replies);
        });

    [Theory]
    [InlineData("GET b", 0)]
    [InlineData("GET b, SET c 1, GET d", 3)]
    [InlineData("GET b, SET b 1", 0)]
    [InlineData("TTL old, EXPIRE old 9", 0)]
    [InlineData("APPEND atomic 1", 0)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_proxy_learns_which_writes_have_passed_a_failed_one_and_can_repeat_them(string pipeline, int inDoubt) =>
        Run(isThroughProxy: false, async (site, link) =>
        {
            await link.ExpectAsync("SET old 1 -> +OK", $"HELLO PROXY {new string('a', 32)} -> $");
            site.Instances[0].Route.FailingKey = "a";

            // A read fails without a doubt of its own.
            var commands = pipeline.Split(", ").Prepend("GET a");
            await link.SendAsync(string.Concat(commands.Select(command => RedisSocket.Encode(command.Split(' ')))));

            Assert.StartsWith($">5\r\n+goodbye\r\n:1\r\n:{inDoubt}\r\n", await link.ReadReplyAsync(), StringComparison.Ordinal);
        });

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void Replies_that_do_not_fit_the_budget_together_are_all_served() =>
        ProxySite.Run(StorageKind.Cassandra, seed: 1, async site =>
        {
            site.AddInstance().Options.Limits.MaxBufferedBytes = 256 * 1024;
            await site.StartAsync();
            var (redis, value) = (Connect(site), new string('v', 20_000));
            await AskForAllAsync(redis, $"SET s# {value}# -> +OK", users: 20);

            // A reservation that is never released would fail a later round.
            for (var round = 0; round < 5; round++)
            {
                await AskForAllAsync(redis, $"GET s# -> {value}#", users: 20);
            }

            await AskForAllAsync(redis, $"GET s# -> {value}#, SET s# new -> +OK, GET s# -> new", users: 20);
        });

    [Theory]
    [MemberData(nameof(Failures))]
    public void The_proxy_repeats_overlapping_writes_and_none_undoes_a_later_logout(Fault fault, int seed) =>
        ProxySite.Run(StorageKind.Cassandra, seed, async site =>
        {
            var redis = (await site.StartAsync()).Connect();
            await site.PassAsync(3);
            var instance = await site.InstanceOfAsync(redis);
            var saving = AskForAllAsync(redis, "SET s# v -> +OK, EXPIRE s# 60 -> :1, HMSET atomic# f v -> +OK", users: 8);
            await site.PassAsync(site.Random.Between(TimeSpan.Zero, TimeSpan.FromMilliseconds(8)));
            var suffering = site.SufferAsync(instance, fault, TimeSpan.FromSeconds(4));

            await saving;
            await AskForAllAsync(redis, "GET s# -> v, HGET atomic# f -> v", users: 8);
            var logouts = await redis.PipelineAsync([.. Enumerable.Range(0, 8).Select(user => $"DEL s{user} atomic{user}")]);
            Assert.All(logouts, reply => Assert.Matches("^:[012]$", reply)); // a repeated DEL finds one or both keys gone
            await suffering;
            await site.PassAsync(3);

            await AskForAllAsync(redis, "EXISTS s# atomic# -> :0", users: 8);
        });

    private static void Run(bool isThroughProxy, Func<ProxySite, RedisSocket, Task> test) =>
        ProxySite.Run(StorageKind.Cassandra, seed: 1, async site =>
        {
            site.AddInstance().Options.Redis.StorageWait = TimeSpan.FromSeconds(3);
            var proxy = await site.StartAsync();
            await site.PassAsync(3);
            await test(site, isThroughProxy ? proxy.Connect() : Connect(site));
        });

    private static RedisSocket Connect(ProxySite site)
    {
        var (near, far) = SimulatedStream.Connect(site.CreateCable());
        site.Instances[0].Accept(far);
        return new(near);
    }

    private static void SlowDown(ProxySite site) =>
        SimulatedProcess.Outside(() => site.Cassandra!.Lab.Fault("slow", "all", "floor=100ms", "tail=1ms"));

    /// <summary>Sends the commands of all users in one pipeline.</summary>
    /// <param name="page">Steps of the form "command -> the end of its reply". # stands for the user's number.</param>
    private static async Task AskForAllAsync(RedisSocket redis, string page, int users = Users)
    {
        List<string[]> steps =
        [
            .. from user in Enumerable.Range(0, users)
            from step in page.Replace("#", $"{user}", StringComparison.Ordinal).Split(", ")
            select step.Split(" -> "),
        ];
        var replies = await redis.PipelineAsync(steps.ConvertAll(step => step[0]));
        Assert.All(replies, (reply, index) => Assert.EndsWith(steps[index][1], reply, StringComparison.Ordinal));
    }
}
