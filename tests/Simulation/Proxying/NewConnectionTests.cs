using Holdfast.Simulation.Tests.Proxying.World;
using Xunit;

namespace Holdfast.Simulation.Tests.Proxying;

/// <summary>Clients that connect to a proxy while no instance answers.</summary>
public sealed class NewConnectionTests
{
    private const string Push = ">1\r\n$16\r\nholdfast-waiting\r\n";

    /// <summary>The default of redis-py 8.</summary>
    private static readonly TimeSpan s_socketTimeout = TimeSpan.FromSeconds(5);

    [Theory]
    [InlineData(false, "right", "$2\r\nin\r\n")]
    [InlineData(true, "right", "$2\r\nin\r\n")]
    [InlineData(false, "wrong", "-NOAUTH")]
    public void Redis_py_8_hears_something_in_time_and_its_password_is_checked_later(
        bool freezes,
        string password,
        string reply
    ) => ProxySite.Run(StorageKind.Alone, TestRun.Seed, async site =>
        {
            var instance = site.AddInstance();
            instance.Options.Redis.Password = "right";
            var proxy = await site.StartAsync();
            await proxy.Connect().ExpectAsync("AUTH right -> +OK", "SET session in -> +OK");
            (freezes ? (Action)instance.Freeze : instance.Kill)();

            var python = proxy.Connect();
            string[] steps =
            [
                $"HELLO 3 AUTH default {password} -> %7",
                "CLIENT MAINT_NOTIFICATIONS ON moving-endpoint-type internal-ip -> -ERR unknown subcommand",
                "CLIENT SETINFO LIB-NAME redis-py -> +OK",
                "CLIENT SETINFO LIB-VER 8.1.0 -> +OK",
                "GET session -> >1",
            ];
            foreach (var step in steps)
            {
                var sent = site.Now;
                await python.ExpectAsync(step);
                Assert.InRange(site.Now - sent, TimeSpan.Zero, s_socketTimeout);
            }

            for (var second = 0; second < 60; second++)
            {
                var sent = site.Now;
                Assert.Equal(Push, await python.ReadReplyAsync());
                Assert.InRange(site.Now - sent, TimeSpan.Zero, s_socketTimeout);
            }

            (freezes ? (Action)instance.Thaw : instance.Start)();
            var heard = Push;
            while (heard == Push)
            {
                heard = await python.ReadReplyAsync();
            }

            Assert.StartsWith(reply, heard, StringComparison.Ordinal);
        });

    [Theory]
    [InlineData("CLIENT SETINFO LIB-NAME redis-py", "redis-py hung up")]
    [InlineData("AUTH hunter2", "a client hung up")]
    public void The_status_counts_a_client_that_hangs_up_in_its_handshake(string first, string cause) =>
        ProxySite.Run(StorageKind.Alone, TestRun.Seed, async site =>
        {
            var proxy = await site.StartAsync();
            site.Instances[0].Kill();
            var python = proxy.Connect();

            await python.SendAsync(RedisSocket.Encode(first.Split(' ')));
            await site.PassAsync(5);
            await python.DisposeAsync();
            await site.PassAsync(1);

            Assert.StartsWith(
                cause,
                Assert.Single(proxy.Services.Refusals.ReadSince(default)).Refusal.Cause,
                StringComparison.Ordinal
            );
        });

    [Fact]
    public void The_status_names_the_library_of_a_client_that_hangs_up() =>
        ProxySite.Run(StorageKind.Alone, TestRun.Seed, async site =>
        {
            var proxy = await site.StartAsync();
            var python = proxy.Connect();
            await python.ExpectAsync("CLIENT SETINFO LIB-NAME valkey-py -> +OK");
            site.Instances[0].Kill();

            await python.SendAsync(RedisSocket.Encode("GET", "session"));
            await site.PassAsync(5);
            await python.DisposeAsync();
            await site.PassAsync(1);

            var (_, cause, remedy) = Assert.Single(proxy.Services.Refusals.ReadSince(default)).Refusal;
            Assert.StartsWith("valkey-py hung up", cause, StringComparison.Ordinal);
            Assert.Contains("socket_timeout", remedy, StringComparison.Ordinal);
        });
}
