using Holdfast.Access;
using Holdfast.Simulation.Tests.Proxying.World;
using Xunit;

namespace Holdfast.Simulation.Tests.Proxying;

/// <summary>Clients of a proxy that log in with a password.</summary>
public sealed class PasswordTests
{
    [Theory]
    [InlineData("secret")]
    [InlineData(null)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_login_outlasts_a_restart_also_if_its_password_is_left_over(string? password) =>
        ProxySite.Run(StorageKind.Alone, TestRun.Seed, async site =>
        {
            site.AddInstance().Options.Redis.Password = password;
            var redis = (await site.StartAsync()).Connect();
            await redis.ExpectAsync("HELLO 3 AUTH default secret -> %", "SET a 1 -> +OK");

            await site.SufferAsync(site.Instances[0], Fault.Stop, TimeSpan.FromSeconds(1));

            await redis.ExpectAsync("GET a -> $1 1");
        });

    [Fact]
    public void A_pipeline_of_guesses_is_slow_and_neither_ejects_an_instance_nor_holds_up_the_site() =>
        ProxySite.Run(StorageKind.Shared, TestRun.Seed, async site =>
        {
            site.AddInstance().Options.Redis.Password = site.AddInstance().Options.Redis.Password = "secret";
            var proxy = await site.StartAsync();
            await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => proxy.Connect().ExpectAsync("AUTH secret -> +OK")));
            var began = site.Now;

            var guesses = proxy.Connect().PipelineAsync([.. Enumerable.Range(0, 50).Select(guess => $"AUTH guess-{guess}")]);
            await site.PassAsync(1);
            await proxy.Connect().ExpectAsync("AUTH secret -> +OK", "SET a 1 -> +OK");

            Assert.InRange((site.Now - began).TotalSeconds, 1, 1.09);
            Assert.All(await guesses, reply => Assert.StartsWith("-WRONGPASS", reply, StringComparison.Ordinal));
            Assert.InRange((site.Now - began).TotalSeconds, 5, 6);
            Assert.Equal(("serving serving", 0), (proxy.States, proxy.Services.Metrics.Repeats));
        });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_pipeline_of_guesses_does_not_hold_up_the_stop_of_an_instance(bool isThroughProxy) =>
        ProxySite.Run(StorageKind.Alone, TestRun.Seed, async site =>
        {
            var instance = site.AddInstance();
            instance.Options.Redis.Password = "secret";
            var proxy = await site.StartAsync();
            var guesser = isThroughProxy ? proxy.Connect() : instance.Connect();

            // These take ten seconds, and fit into one receive. Unread input would cause a reset, which can discard the replies.
            var guesses = Enumerable.Range(0, 100).Select(guess => RedisSocket.Encode("AUTH", $"guess-{guess}"));
            await guesser.SendAsync(string.Concat(guesses) + RedisSocket.Encode("QUIT"));
            var firstReply = guesser.ReadReplyAsync();
            await site.PassAsync(1);
            var (began, connections) = (site.Now, instance.Connections);

            await instance.StopAsync(drain: TimeSpan.Zero);

            Assert.InRange(connections, 2, int.MaxValue); // the probe of the proxy, and the guesser
            Assert.InRange(site.Now - began, TimeSpan.Zero, Guesses.LongestWait);
            Assert.StartsWith("-WRONGPASS", await firstReply, StringComparison.Ordinal);
        });

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void An_instance_without_the_password_gets_no_command_even_as_the_last(int open) =>
        ProxySite.Run(StorageKind.Shared, TestRun.Seed, async site =>
        {
            site.AddInstance();
            site.AddInstance();
            var locked = site.Instances[1 - open];
            (locked.Options.Redis.Password, locked.Network.Delay) = ("secret", TimeSpan.FromMilliseconds(20));
            site.Instances.ForEach(instance => instance.Start());
            var proxy = site.StartProxy();

            await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => proxy.Connect().ExpectAsync("GET a -> -NOAUTH")));
            await site.PassAsync(5);
            await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => proxy.Connect().ExpectAsync("GET a -> -NOAUTH")));
            locked.Kill();
            await proxy.Connect().ExpectAsync("GET a -> -LOADING");

            Assert.Equal(0, site.Instances[open].Reads);
            Assert.Contains("is refused: it serves clients without a password", site.Log, StringComparison.Ordinal);
        });

    [Fact]
    public void An_instance_that_restarts_without_its_password_is_refused_while_the_other_is_down() =>
        ProxySite.Run(StorageKind.Shared, TestRun.Seed, async site =>
        {
            site.AddInstance().Options.Redis.Password = site.AddInstance().Options.Redis.Password = "secret";
            var proxy = await site.StartAsync();
            site.Instances[0].Kill();
            site.Instances[1].Options.Redis.Password = null;

            await site.SufferAsync(site.Instances[1], Fault.Kill, TimeSpan.FromSeconds(1));

            await site.PassAsync(5);
            Assert.Equal("down refused", proxy.States);
        });

    [Theory]
    [InlineData(null, "new", 0.1)]
    [InlineData("old", "new", 0.1)]
    [InlineData("old", null, 1.5)] // commands wait while the last instance with the password restarts
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void The_password_is_added_changed_and_removed_one_instance_at_a_time(string? old, string? next, double longestWait) =>
        ProxySite.Run(StorageKind.Shared, TestRun.Seed, async site =>
        {
            site.AddInstance().Options.Redis.Password = site.AddInstance().Options.Redis.Password = old;
            var proxy = await site.StartAsync();

            for (var changing = ChangeAsync(); !changing.IsCompleted; await site.PassAsync(0.5))
            {
                var began = site.Now;
                Assert.Matches("^(.PONG|-NOAUTH)", await proxy.Connect().SayAsync("PING"));
                Assert.InRange((site.Now - began).TotalSeconds, 0, longestWait);
            }

            Assert.Equal("serving serving", proxy.States);
            await proxy.Connect().ExpectAsync($"AUTH default {next ?? old} -> +OK", "SET a 1 -> +OK");

            async Task ChangeAsync()
            {
                foreach (var instance in site.Instances)
                {
                    instance.Options.Redis.Password = next;
                    await site.SufferAsync(instance, Fault.Stop, TimeSpan.FromSeconds(1));
                    await site.PassAsync(5);
                }
            }
        });
}
