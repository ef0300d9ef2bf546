using Holdfast.Simulation.Tests.Proxying.World;
using Xunit;

namespace Holdfast.Simulation.Tests.Proxying;

/// <summary>Which instance gets a command.</summary>
public sealed class ChoiceTests
{
    [Theory]
    [InlineData(Fault.Freeze, "silent")]
    [InlineData(Fault.LoseNetwork, "silent")]
    [InlineData(Fault.LoseStorage, "no_storage")]
    public void A_read_that_hangs_for_a_quarter_of_a_second_goes_to_another_instance(Fault fault, string state) =>
        Run(async site =>
        {
            var proxy = await site.StartAsync();
            var redis = proxy.Connect();
            await redis.ExpectAsync("SET a 1 -> +OK");
            var (suffering, began) = (site.SufferAsync(site.Instances[0], fault, TimeSpan.FromSeconds(10)), site.Now);

            await redis.ExpectAsync("GET a -> $1 1");

            Assert.InRange((site.Now - began).TotalSeconds, 0.25, 0.32);
            await site.PassAsync(1);
            Assert.Equal($"{state} serving", proxy.States);
            began = site.Now;
            await proxy.Connect().ExpectAsync("GET a -> $1 1", "SET a 2 -> +OK");
            Assert.InRange((site.Now - began).TotalSeconds, 0, 0.05);
            await suffering;
            await site.UntilAllServeAsync(proxy);
            Assert.Same(site.Instances[0], await site.InstanceOfAsync(proxy.Connect()));
        });

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void An_instance_that_looks_healthy_and_fails_commands_is_ejected_for_longer_each_time_and_returns() =>
        Run(async site =>
        {
            var proxy = await site.StartAsync();
            site.Instances[0].Route.FailsClients = true;
            for (var until = site.Now + TimeSpan.FromSeconds(30); site.Now < until; await site.PassAsync(0.05))
            {
                await using var redis = proxy.Connect();
                await redis.ExpectAsync("GET a -> $-1");
            }

            Assert.Equal("ejected serving", proxy.States);
            Assert.Equal(5, proxy.Services.Pool.Ejections); // for 1, 2, 4, 8 and 16 seconds
            Assert.Equal(15, proxy.Services.Metrics.Repeats);
            site.Instances[0].Route.FailsClients = false;
            await site.UntilAllServeAsync(proxy);
        });

    [Fact]
    public void An_instance_that_has_left_the_pool_keeps_one_state_and_fails_no_command_while_the_other_pauses() =>
        Run(async site =>
        {
            var proxy = await site.StartAsync();
            site.Instances[0].Health.LeftPool = "another instance can read";
            await site.PassAsync(2);
            var pausing = site.SufferAsync(site.Instances[1], Fault.LoseStorage, TimeSpan.FromSeconds(1.5));
            await site.PassAsync(0.6);

            await proxy.Connect().ExpectAsync("GET a -> $-1");

            await pausing;
            Assert.DoesNotContain("is stopped", site.Log, StringComparison.Ordinal);
        });

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void An_instance_serves_as_soon_as_it_reaches_Cassandra_again() =>
        ProxySite.Run(StorageKind.Cassandra, TestRun.Seed, async site =>
        {
            var proxy = await site.StartAsync();
            await site.SufferAsync(site.Instances[0], Fault.LoseStorage, TimeSpan.FromSeconds(25));
            await site.UntilAllServeAsync(proxy);
            site.Instances[1].Kill();

            // Its nodes are on probation for ten seconds.
            for (var (redis, until) = (proxy.Connect(), site.Now + TimeSpan.FromSeconds(12)); site.Now < until; )
            {
                await site.PassAsync(0.1);
                var began = site.Now;
                await redis.ExpectAsync("SET a 1 -> +OK", "GET atomic -> $-1");
                Assert.InRange((site.Now - began).TotalSeconds, 0, 0.25);
            }
        });

    [Fact]
    public void An_outage_of_the_storage_ejects_nobody_and_commands_wait_for_its_end() =>
        Run(async site =>
        {
            var proxy = await site.StartAsync();
            var (reader, writer) = (proxy.Connect(), proxy.Connect());
            await writer.ExpectAsync("SET a 1 -> +OK");
            site.Instances.ForEach(instance => instance.Storage.Cut());
            var waiting = Task.WhenAll(reader.ExpectAsync("GET a -> $1 1"), writer.ExpectAsync("SET b 1 -> +OK"));

            await site.PassAsync(20);
            Assert.Equal(2, proxy.Services.WaitingClients);
            site.Instances.ForEach(instance => instance.Storage.Mend());

            await waiting;
            Assert.Equal(0, proxy.Services.Pool.Ejections);
        });

    [Theory]
    [InlineData(0.8, false)]
    [InlineData(30, true)]
    public void After_an_outage_waiting_writes_move_only_if_their_instance_stays_behind(double secondsApart, bool moves) =>
        Run(async site =>
        {
            var proxy = await site.StartAsync();
            var writers = Enumerable.Range(0, 20).Select(_ => proxy.Connect()).ToList();
            await Task.WhenAll(writers.Select((writer, user) => writer.ExpectAsync($"SET user{user} 1 -> +OK")));
            site.Instances.ForEach(instance => instance.Storage.Cut());
            var waiting = Task.WhenAll(writers.Select((writer, user) => writer.ExpectAsync($"SET user{user} 2 -> +OK")));
            await site.PassAsync(20);
            var (opened, mendedAt) = (proxy.Opened, site.Now);

            site.Instances[0].Storage.Mend();
            await Task.WhenAny(waiting, site.PassAsync(secondsApart));
            site.Instances[1].Storage.Mend();

            await waiting;
            Assert.InRange((site.Now - mendedAt).TotalSeconds, 0, 4);
            Assert.Equal(moves, proxy.Opened - opened >= writers.Count / 4);
        });

    [Theory]
    [InlineData(Fault.Kill)]
    [InlineData(Fault.Freeze)]
    [InlineData(Fault.LoseStorage)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void If_none_can_serve_a_command_gets_LOADING_after_its_wait_and_the_connection_stays(Fault fault) =>
        Run(async site =>
        {
            var proxy = await site.StartAsync();
            var redis = proxy.Connect();
            await redis.ExpectAsync("SET a 1 -> +OK");
            var suffering = Task.WhenAll(
                site.Instances.Select(instance => site.SufferAsync(instance, fault, TimeSpan.FromSeconds(160)))
            );
            var began = site.Now;

            await redis.ExpectAsync("GET a -> -LOADING ");

            Assert.InRange((site.Now - began).TotalSeconds, 150, 153.5);
            Assert.Equal(1, proxy.Services.Metrics.Unavailable);
            Assert.Contains("no instance could serve it", site.Log, StringComparison.Ordinal);
            await redis.ExpectAsync("GET a -> $1 1");
            await suffering;
        });

    [Fact]
    public void A_pause_of_the_proxy_counts_against_no_instance() =>
        Run(async site =>
        {
            var proxy = await site.StartAsync();
            var counting = proxy.Connect().ExpectAsync("INCR a -> :1");
            await site.PassAsync(0.002);
            proxy.Process.Freeze();
            await site.PassAsync(20);
            proxy.Process.Thaw();

            await counting;
            await site.PassAsync(1);
            Assert.Equal(("serving serving", 0), (proxy.States, proxy.Services.Pool.Ejections));
        });

    [Theory]
    [InlineData(false, "another storage")]
    [InlineData(true, "a copy of the storage")]
    [InlineData(true, "a copy of the storage", false)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void An_instance_that_does_not_share_the_storage_gets_no_command_even_as_the_last(
        bool isCopy,
        string reason,
        bool writesItsRow = true
    ) =>
        Run(async site =>
        {
            var (own, other) = (site.AddInstance(), site.AddInstance());
            own.Start();
            var proxy = site.StartProxy();
            var redis = proxy.Connect();
            await redis.ExpectAsync("SET a 1 -> +OK");
            (other.Entries, other.Peers) = (isCopy ? site.Entries.Copy() : new(site.Scheduler.Time), []);
            other.WritesItsRow = writesItsRow;
            other.Start();

            await site.UntilAsync(() => proxy.States == "serving refused");
            own.Kill();

            await redis.ExpectAsync("GET a -> -LOADING ");
            Assert.Equal(0, other.Reads);
            Assert.Contains(
                $"Error The state of the instance 10.0.0.2:6379 is refused: it has {reason}",
                site.Log,
                StringComparison.Ordinal
            );
        });

    [Theory]
    [InlineData(true, "serving refused")]
    [InlineData(false, "serving serving")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void An_instance_that_starts_while_the_other_hangs_is_checked_afterwards(bool isCopy, string states) =>
        Run(async site =>
        {
            var (own, other) = (site.AddInstance(), site.AddInstance());
            own.Start();
            var proxy = site.StartProxy();
            await proxy.Connect().ExpectAsync("SET a 1 -> +OK");
            var suffering = site.SufferAsync(own, Fault.Freeze, TimeSpan.FromSeconds(20));
            (other.Entries, other.Peers) = isCopy ? (site.Entries.Copy(), []) : (other.Entries, other.Peers);
            other.Start();
            await site.UntilAsync(() => proxy.States == "silent serving");

            await suffering;

            await site.PassAsync(3);
            Assert.Equal(isCopy, !proxy.States.EndsWith("serving", StringComparison.Ordinal));
            await site.PassAsync(60);
            Assert.Equal(states, proxy.States);
        });

    [Theory]
    [InlineData("GET a -> $1 1", 2.1)]
    [InlineData("DEL a -> :1", 2.2)]
    [InlineData("INCR a -> :2", 2.2)]
    public void A_link_that_a_firewall_has_forgotten_is_replaced(string step, double seconds) =>
        ProxySite.Run(StorageKind.Alone, TestRun.Seed, async site =>
        {
            var proxy = await site.StartAsync();
            var redis = proxy.Connect();
            await redis.ExpectAsync("SET a 1 -> +OK");
            var own = proxy.LastLink!;
            await using (var idle = proxy.Connect())
            {
                await idle.ExpectAsync("PING -> +PONG");
            }

            (own.IsForgotten, proxy.LastLink!.IsForgotten, var began) = (true, true, site.Now);

            await redis.ExpectAsync(step, "PING -> +PONG");

            Assert.InRange((site.Now - began).TotalSeconds, seconds - 0.3, seconds);
        });

    [Fact]
    public void An_instance_that_cannot_write_its_row_is_no_copy_and_serves_when_the_other_dies() =>
        Run(async site =>
        {
            var proxy = await site.StartAsync();
            await proxy.Connect().ExpectAsync("SET a 1 -> +OK");
            site.Instances[1].WritesItsRow = false;
            await site.SufferAsync(site.Instances[1], Fault.Kill, TimeSpan.FromSeconds(1));
            await site.PassAsync(30);
            Assert.Equal("serving unconfirmed", proxy.States);
            Assert.Contains("it has not written its row", site.Log, StringComparison.Ordinal);

            site.Instances[0].Kill();

            await proxy.Connect().ExpectAsync("GET a -> $1 1");
        });

    [Fact]
    public void An_instance_that_restarts_with_TLS_is_not_called_stopped() =>
        Run(async site =>
        {
            var proxy = await site.StartAsync();
            await site.SufferAsync(site.Instances[0], Fault.Stop, TimeSpan.FromSeconds(5));
            Assert.Equal("stopped serving", proxy.States);

            site.Instances[0].RejectsHandshakes = true;

            await site.PassAsync(2);
            Assert.Equal("down serving", proxy.States);
            Assert.Contains("both or neither use TLS", site.Log, StringComparison.Ordinal);
        });

    [Fact]
    public void An_instance_whose_storage_is_far_slower_stays_ejected_until_it_recovers() =>
        Run(async site =>
        {
            var proxy = await site.StartAsync();
            site.Instances[0].Storage.Delay = TimeSpan.FromMilliseconds(170);

            await site.PassAsync(3);
            for (var until = site.Now + TimeSpan.FromSeconds(10); site.Now < until; await site.PassAsync(0.05))
            {
                Assert.Equal("ejected serving", proxy.States);
            }

            site.Instances[0].Storage.Delay = TimeSpan.Zero;
            await site.UntilAllServeAsync(proxy);
        });

    [Fact]
    public void The_first_address_sets_the_storage_although_it_reads_that_later() =>
        Run(async site =>
        {
            var (first, second) = (site.AddInstance(), site.AddInstance());
            (second.Entries, second.Peers) = (new(site.Scheduler.Time), []);
            site.Instances.ForEach(instance => instance.Start());
            var proxy = site.StartProxy();

            await site.SufferAsync(first, Fault.LoseStorage, TimeSpan.FromSeconds(1));

            await site.PassAsync(1);
            Assert.Equal("serving refused", proxy.States);
        });

    [Fact]
    public void The_proxy_follows_the_addresses_of_a_name_and_keeps_them_while_that_cannot_be_resolved() =>
        Run(async site =>
        {
            var (first, second, third) = (site.AddInstance(), site.AddInstance(), site.AddInstance());
            site.Instances.ForEach(instance => instance.Start());
            site.Name = [first, second];
            var proxy = await site.UntilAllServeAsync(site.StartProxy(options => options.Proxy.To = ["store:6379"]));
            var redis = proxy.Connect();
            await redis.ExpectAsync("SET a 1 -> +OK");

            site.Name = null;
            await site.PassAsync(10);
            Assert.Equal("serving serving", proxy.States);
            Assert.Contains("Warning store cannot be resolved", site.Log, StringComparison.Ordinal);

            site.Name = [third];
            await site.PassAsync(2.1);
            await redis.ExpectAsync("GET a -> $1 1");
            Assert.Same(third, await site.InstanceOfAsync(redis));
            await site.UntilAsync(() => first.Connections + second.Connections == 0);
        });

    [Fact]
    public void Clients_are_spread_over_the_instances_and_short_ones_share_their_links() =>
        Run(async site =>
        {
            var proxy = await site.StartAsync();
            for (var page = 0; page < 50; page++)
            {
                await using var redis = proxy.Connect();
                await redis.ExpectAsync("GET a -> $-1");
            }

            Assert.InRange(site.Instances.Sum(instance => instance.Connections), 3, 4); // two are the probes
            await site.PassAsync(0.1);
            await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => proxy.Connect().ExpectAsync("GET a -> $-1")));
            Assert.Equal([5, 5], proxy.Services.Pool.Describe().Select(instance => instance.Clients));
        });

    private static void Run(Func<ProxySite, Task> test) => ProxySite.Run(StorageKind.Shared, TestRun.Seed, test);
}
