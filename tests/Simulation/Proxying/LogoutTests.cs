using Holdfast.Simulation.Tests.Proxying.World;
using Xunit;

namespace Holdfast.Simulation.Tests.Proxying;

/// <summary>A write that has reached a proxy before a logout never undoes it, and a write after the logout is stored.</summary>
public sealed class LogoutTests
{
    private static readonly (StorageKind Kind, string Key)[] s_places =
    [
        (StorageKind.Shared, "key"),
        (StorageKind.Cassandra, "key"),
        (StorageKind.Cassandra, "atomic"),
    ];

    public static TheoryData<StorageKind, string> Places { get; } = new(s_places);

    public static TheoryData<StorageKind, string, bool> Repeats { get; } =
        new(from place in s_places from sameProxy in new[] { true, false } select (place.Kind, place.Key, sameProxy));

    public static TheoryData<StorageKind, string, Fault> Delays { get; } =
        new(
            from place in s_places
            from fault in new[] { Fault.Freeze, Fault.LoseNetwork, Fault.LoseStorage, Fault.Kill }
            select (place.Kind, place.Key, fault)
        );

    [Theory]
    [MemberData(nameof(Repeats))]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_write_that_is_repeated_after_a_freeze_does_not_undo_the_logout(StorageKind kind, string key, bool sameProxy) =>
        ProxySite.Run(kind, TestRun.Seed, async site =>
        {
            var proxy = await site.StartAsync();
            var page = proxy.Connect();
            await page.ExpectAsync($"SET {key} in -> +OK");
            var logout = (sameProxy ? proxy : await StartProxyToAsync(site, 1)).Connect();
            Assert.Equal(site.Instances, [await site.InstanceOfAsync(page), await site.InstanceOfAsync(logout)]);
            var suffering = site.SufferAsync(site.Instances[0], Fault.Freeze, TimeSpan.FromSeconds(2));
            var saving = page.ExpectAsync($"SET {key} late -> +OK");
            await site.PassAsync(0.02);

            await logout.ExpectAsync($"DEL {key} -> :1");

            Assert.False(saving.IsCompleted);
            await Task.WhenAll(saving, suffering);
            await site.PassAsync(1);
            await page.ExpectAsync($"GET {key} -> $-1", $"SET {key} new -> +OK", $"GET {key} -> $3 new");
        });

    [Theory]
    [MemberData(nameof(Delays))]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_write_that_waits_three_seconds_for_its_instance_does_not_undo_the_logout(
        StorageKind kind,
        string key,
        Fault fault
    ) => Apart(kind, async (site, proxy, logout) =>
        {
            var page = proxy.Connect();
            await page.ExpectAsync($"SET {key} in -> +OK");
            var suffering = site.SufferAsync(site.Instances[0], fault, TimeSpan.FromSeconds(3));
            var saving = page.ExpectAsync($"SET {key} late -> +OK");
            await site.PassAsync(0.05);

            await logout.ExpectAsync($"DEL {key} -> :1");

            await Task.WhenAll(saving, suffering);
            await page.ExpectAsync($"GET {key} -> $-1", $"SET {key} new -> +OK", $"GET {key} -> $3 new");
        });

    [Theory]
    [InlineData("GET other", "SET key late")]
    [InlineData("GET other", "SET key late GET")]
    [InlineData("GET other", "GETSET key late")]
    [InlineData("DEL other", "HSET key f late,EXPIRE key 600")]
    [InlineData("MULTI", "SETEX key 600 late,EXEC")]
    public void A_write_behind_a_waiting_command_does_not_undo_the_logout(string first, string writes) =>
        Apart(StorageKind.Shared, async (site, proxy, logout) =>
        {
            var page = proxy.Connect();
            var suffering = site.SufferAsync(site.Instances[0], Fault.Freeze, TimeSpan.FromSeconds(3));
            string[] commands = [first, .. writes.Split(',')];
            foreach (var command in commands)
            {
                await page.SendAsync(RedisSocket.Encode(command.Split(' ')));
                await site.PassAsync(0.3);
            }

            await logout.ExpectAsync("DEL key -> :0");

            await suffering;
            foreach (var command in commands)
            {
                // The logout has found no key, so the save cannot count as earlier.
                var isSave = command.Split(' ')[0] is "SET" or "GETSET" or "HSET" or "EXEC";
                Assert.Matches(isSave ? "^-ERR the write was held up" : "^[^-]", await page.ReadReplyAsync());
            }

            await page.ExpectAsync("EXISTS key -> :0");
        });

    [Fact]
    public void A_write_keeps_its_age_when_it_is_repeated_together_with_a_later_delete() =>
        Apart(StorageKind.Shared, async (site, proxy, logout) =>
        {
            var (page, instance) = (proxy.Connect(), site.Instances[0]);
            await page.ExpectAsync("SET key in -> +OK");
            instance.Network.Cut();
            await page.SendAsync("PING\r\n");
            await site.PassAsync(0.3);
            await page.SendAsync("SET key late\r\n");
            await site.PassAsync(0.3);
            await logout.ExpectAsync("DEL key -> :1");
            await site.PassAsync(0.3);
            await page.SendAsync("DEL other\r\n");
            await site.PassAsync(0.3);
            instance.Route.CommitDelay = TimeSpan.FromSeconds(1);
            instance.Network.Mend();
            await site.PassAsync(0.1);

            await site.SufferAsync(instance, Fault.Kill, TimeSpan.FromSeconds(1));

            Assert.Equal(
                "+PONG\r\n+OK\r\n:0\r\n",
                await page.ReadReplyAsync() + await page.ReadReplyAsync() + await page.ReadReplyAsync()
            );
            Assert.Equal(2, proxy.Services.Metrics.Repeats);
            await page.ExpectAsync("GET key -> $-1");
        });

    [Theory]
    [MemberData(nameof(Places))]
    public void A_login_is_stored_after_a_pause_in_which_the_clock_of_its_proxy_stood_still(StorageKind kind, string key) =>
        Apart(kind, async (site, proxy, logout) =>
        {
            var page = proxy.Connect();
            await page.ExpectAsync($"SET {key} in -> +OK");
            proxy.Process.Freeze();
            await site.PassAsync(2);
            await logout.ExpectAsync($"DEL {key} -> :1");
            var login = page.ExpectAsync($"SET {key} new -> +OK");
            await site.PassAsync(0.002);

            proxy.Process.ClockOffset -= TimeSpan.FromSeconds(2);
            proxy.Process.Thaw();

            await login;
            await logout.ExpectAsync($"GET {key} -> $3 new");
        });

    [Fact]
    public void A_write_is_stored_behind_its_own_delete_although_that_was_longer_in_transit() =>
        ProxySite.Run(StorageKind.Alone, TestRun.Seed, async site =>
        {
            var redis = (await site.StartAsync()).Connect();
            await redis.ExpectAsync("SET key in -> +OK");
            var suffering = site.SufferAsync(site.Instances[0], Fault.LoseNetwork, TimeSpan.FromMilliseconds(9));

            // The proxy waits for the reply to SCRIPT before it sends the write.
            await redis.PipelineAsync("DEL key", "SCRIPT FLUSH", "SET key new");

            await suffering;
            await redis.ExpectAsync("GET key -> $3 new");
        });

    [Fact]
    public void A_write_is_stored_behind_its_own_delete_that_has_left_only_its_tombstone() =>
        ProxySite.Run(StorageKind.Cassandra, TestRun.Seed, async site =>
        {
            var redis = (await site.StartAsync()).Connect();
            site.Instances.ForEach(instance => instance.Network.Delay = TimeSpan.FromMilliseconds(40));
            await site.PassAsync(5);
            await redis.AskAsync("SET key old"); // also opens the link
            site.Instances.ForEach(instance => instance.Route.CommitDelay = TimeSpan.FromSeconds(0.45)); // the delete misses its window

            var sending = redis.PipelineAsync("DEL key", "PING", "SET key new");
            await site.PassAsync(0.1);
            site.Instances.ForEach(instance => instance.Network.Delay = TimeSpan.Zero);
            site.Instances.ForEach(instance => instance.Route.RefusesTombstones = true); // or the repeat would replace the first one

            await sending;
            await redis.ExpectAsync("GET key -> $3 new");
        });

    [Fact]
    public void A_write_is_stored_behind_its_own_delete_that_runs_late_on_an_abandoned_link() =>
        ProxySite.Run(StorageKind.Shared, TestRun.Seed, async site =>
        {
            var redis = (await site.StartAsync()).Connect();
            var frozen = await site.InstanceOfAsync(redis);
            site.Instances.First(other => other != frozen).Route.CommitDelay = TimeSpan.FromSeconds(1); // the fence comes late
            var suffering = site.SufferAsync(frozen, Fault.Freeze, TimeSpan.FromSeconds(1));

            await redis.PipelineAsync("DEL key", "SET key new");

            await suffering;
            await redis.ExpectAsync("GET key -> $3 new");
        });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_logout_waits_neither_for_wrong_passwords_nor_for_a_client_that_does_not_read(bool guesses) =>
        ProxySite.Run(StorageKind.Alone, TestRun.Seed, async site =>
        {
            var instance = site.AddInstance();
            instance.Options.Redis.Password = "secret";
            var proxy = await site.StartAsync();
            var (owner, other) = (proxy.Connect(), proxy.Open());
            await owner.ExpectAsync("AUTH secret -> +OK", "SET key in -> +OK", $"SET large {new string('x', 100_000)} -> +OK");
            var first = guesses ? Enumerable.Repeat("AUTH wrong", 100) : ["AUTH wrong", "AUTH wrong", "AUTH secret", "GET large"];
            other.IsFull = !guesses;
            await new RedisSocket(other).SendAsync(
                string.Concat(first.Append("DEL key").Select(command => RedisSocket.Encode(command.Split(' '))))
            );
            await site.PassAsync(1);
            var began = site.Now;

            await owner.ExpectAsync("DEL key -> :");

            Assert.InRange((site.Now - began).TotalMilliseconds, 0, 20);
        });

    private static Task<SimulatedProxy> StartProxyToAsync(ProxySite site, int instance) =>
        site.UntilAllServeAsync(site.StartProxy(options => options.Proxy.To = [site.Instances[instance].Address.ToString()]));

    /// <summary>The test gets a proxy that knows only the first instance, and a client of a proxy that knows only the second.</summary>
    private static void Apart(StorageKind kind, Func<ProxySite, SimulatedProxy, RedisSocket, Task> test) =>
        ProxySite.Run(kind, TestRun.Seed, async site =>
        {
            site.AddInstance().Start();
            site.AddInstance().Start();
            await test(site, await StartProxyToAsync(site, 0), (await StartProxyToAsync(site, 1)).Connect());
        });
}
