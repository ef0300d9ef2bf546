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
    public void A_pipeline_of_guesses_does_not_hold_up_the_stop_of_an_instance(bool isThroughProxy) =>
        ProxySite.Run(StorageKind.Alone, TestRun.Seed, async site =>
        {
            var instance = site.AddInstance();
            instance.Options.Redis.Password = "secret";
            var proxy = await site.StartAsync();
            var guesser = isThroughProxy ? proxy.Connect() : ConnectTo(instance);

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

    private static RedisSocket ConnectTo(SimulatedInstance instance)
    {
        var (client, served) = SimulatedStream.Connect(instance.Network);
        instance.Accept(served);
        return new(client);
    }
}
