using Holdfast.Simulation.Tests.Proxying.World;
using Holdfast.Tests.Access;
using Xunit;

namespace Holdfast.Simulation.Tests.Proxying;

/// <summary>What a client finds on its connection after the instance behind it has changed.</summary>
public sealed class RestorationTests : IDisposable
{
    private readonly Callers _callers = new(("web", "read,write,delete", ["web:"]), ("shop", "read,write,delete", ["shop:"]));

    public void Dispose() => _callers.Dispose();

    [Theory]
    [InlineData(Fault.Stop)]
    [InlineData(Fault.Kill)]
    public void The_login_the_protocol_the_database_and_the_name_stay(Fault fault) =>
        Run(
            async (site, proxy) =>
            {
                var redis = proxy.Connect();
                await redis.ExpectAsync(
                    "HELLO 3 AUTH web web-token SETNAME first -> %",
                    "SELECT 5 -> +OK",
                    "SET web:a 1 -> +OK",
                    "CLIENT SETNAME second -> +OK"
                );
                await redis.ExpectAsync("AUTH wrong-token -> -WRONGPASS");

                await RestartAsync(site, fault);

                await redis.ExpectAsync(
                    "GET web:a -> $1 1",
                    "GET web:b -> _",
                    "GET shop:a -> -NOPERM",
                    "CLIENT GETNAME -> $6 second"
                );
                Assert.DoesNotMatch("-token|web:a", site.Log);
            }
        );

    [Fact]
    public void A_client_gets_nothing_of_the_one_that_had_its_link_before() =>
        Run(
            async (site, proxy) =>
            {
                await using (var first = proxy.Connect())
                {
                    await first.ExpectAsync(
                        "HELLO 3 AUTH web web-token SETNAME first -> %",
                        "SELECT 5 -> +OK",
                        "SET web:a 1 -> +OK",
                        "MULTI -> +OK"
                    );
                }

                await site.PassAsync(0.1);
                var connections = site.Instances[0].Connections;

                await proxy
                    .Connect()
                    .ExpectAsync("GET web:a -> -NOAUTH", "AUTH web-token -> +OK", "GET web:a -> $-1", "CLIENT GETNAME -> $-1");
                Assert.Equal(connections, site.Instances[0].Connections);
            }
        );

    [Fact]
    public void A_client_cannot_speak_as_the_proxy() =>
        Run(
            (_, proxy) =>
                proxy
                    .Connect()
                    .ExpectAsync("PROXY PROBE -> -ERR", "PROXY WINDOW 0 0 -> -ERR", $"HELLO PROXY {new string('0', 32)} -> -ERR")
        );

    [Fact]
    public void A_client_whose_token_has_ended_is_disconnected_at_its_next_link() =>
        Run(
            async (site, proxy) =>
            {
                var redis = proxy.Connect();
                await redis.ExpectAsync("AUTH web-token -> +OK");
                _callers.Write(("shop", "read", ["shop:"]));

                await RestartAsync(site, Fault.Stop);

                await redis.ExpectAsync("GET web:a -> -NOAUTH");
                Assert.True(await redis.IsClosedAsync());
            }
        );

    [Fact]
    public void A_client_without_a_login_is_disconnected_as_at_an_instance() =>
        Run(
            async (site, proxy) =>
            {
                var (stranger, user, began) = (proxy.Connect(), proxy.Connect(), site.Now);
                await user.ExpectAsync("AUTH web-token -> +OK");

                Assert.True(await stranger.IsClosedAsync());

                Assert.InRange((site.Now - began).TotalSeconds, 10, 10.1);
                await site.PassAsync(30);
                await user.ExpectAsync("INCR web:a -> :1");
                Assert.DoesNotContain("Warning", site.Log, StringComparison.Ordinal);
            }
        );

    [Theory]
    [InlineData(Fault.Stop)]
    [InlineData(Fault.Kill)]
    public void A_transaction_that_was_being_queued_goes_on(Fault fault) =>
        Run(
            async (site, proxy) =>
            {
                var redis = proxy.Connect();
                await redis.ExpectAsync("AUTH web-token -> +OK", "MULTI -> +OK", "INCR web:a -> +QUEUED");
                await RestartAsync(site, fault);
                await redis.ExpectAsync("INCR web:a -> +QUEUED");
                await RestartAsync(site, fault);

                await redis.ExpectAsync("EXEC -> *2 :1 :2", "GET web:a -> $1 2");
            }
        );

    [Fact]
    public void After_a_lost_WATCH_the_EXEC_answers_as_after_a_conflict_and_the_next_attempt_works() =>
        Run(
            async (site, proxy) =>
            {
                var redis = proxy.Connect();
                await redis.ExpectAsync("AUTH web-token -> +OK", "WATCH web:a -> +OK");

                await RestartAsync(site, Fault.Kill);

                await redis.ExpectAsync("MULTI -> +OK", "INCR web:a -> +QUEUED", "EXEC -> *-1");
                await redis.ExpectAsync("WATCH web:a -> +OK", "MULTI -> +OK", "INCR web:a -> +QUEUED", "EXEC -> *1 :1");
            }
        );

    [Fact]
    public void After_a_WATCH_that_has_got_an_error_the_EXEC_answers_as_after_a_conflict() =>
        Run(
            async (site, proxy) =>
            {
                var redis = proxy.Connect();
                await redis.ExpectAsync("AUTH web-token -> +OK");
                var suffering = site.SufferAsync(site.Instances[0], Fault.Kill, TimeSpan.FromSeconds(155));
                await redis.ExpectAsync("WATCH web:a -> -LOADING ");
                await suffering;

                await redis.ExpectAsync("MULTI -> +OK", "INCR web:a -> +QUEUED", "EXEC -> *-1", "GET web:a -> $-1");
            }
        );

    [Fact]
    public void A_transaction_for_which_the_proxy_has_no_room_does_not_run() =>
        ProxySite.Run(StorageKind.Alone, TestRun.Seed, async site =>
        {
            var proxy = await site.StartAsync();
            var (redis, taken) = (proxy.Connect(), 0L);
            Assert.True(proxy.Services.Limits.Buffers.TryCover(ref taken, proxy.Services.Limits.BufferedBytes.Most));
            var count = RedisSocket.Encode("INCR", "a");

            await redis.SendAsync(
                RedisSocket.Encode("MULTI") + string.Concat(Enumerable.Repeat(count, 150)) + RedisSocket.Encode("EXEC")
            );

            List<string> replies = [];
            while (replies.Count < 152)
            {
                replies.Add(await redis.ReadReplyAsync());
            }

            Assert.StartsWith("-EXECABORT", replies[^1], StringComparison.Ordinal);
            await redis.ExpectAsync("GET a -> $-1");
        });

    [Fact]
    public void A_transaction_with_a_refused_command_stays_spoiled() =>
        Run(
            async (site, proxy) =>
            {
                var redis = proxy.Connect();
                await redis.ExpectAsync(
                    "AUTH web-token -> +OK",
                    "MULTI -> +OK",
                    "INCR web:a -> +QUEUED",
                    "INCR shop:a -> -NOPERM"
                );

                await RestartAsync(site, Fault.Kill);

                await redis.ExpectAsync("EXEC -> -EXECABORT", "GET web:a -> $-1");
            }
        );

    [Theory]
    [InlineData("SELECT 99 -> -ERR", "SET web:a 1 -> -NODB")]
    [InlineData("MULTI -> +OK", "SELECT 99 -> +QUEUED", "SET web:a 1 -> +QUEUED", "EXEC -> *2 -ERR")]
    public void A_refused_SELECT_leaves_no_database_on_the_next_link(params string[] steps) =>
        Run(
            async (site, proxy) =>
            {
                var redis = proxy.Connect();
                await redis.ExpectAsync(["AUTH web-token -> +OK", .. steps]);

                await RestartAsync(site, Fault.Kill);

                await redis.ExpectAsync("SET web:a 1 -> -NODB", "SELECT 0 -> +OK", "GET web:a -> $-1");
            }
        );

    [Fact]
    public void A_SELECT_that_the_proxy_refuses_in_an_outage_leaves_no_database() =>
        Run(
            async (site, proxy) =>
            {
                var redis = proxy.Connect();
                await redis.ExpectAsync("AUTH web-token -> +OK");
                site.Instances[0].Kill();
                await redis.ExpectAsync("SELECT 1024 -> -LOADING");

                site.Instances[0].Start();

                await redis.ExpectAsync("GET web:a -> -NODB");
            }
        );

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void A_database_that_the_proxy_grants_in_an_outage_and_the_store_lacks_leaves_none(bool beginsTransaction) =>
        Run(
            async (site, proxy) =>
            {
                var redis = proxy.Connect();
                await redis.ExpectAsync("AUTH web-token -> +OK");
                site.Instances[0].Kill();
                await redis.ExpectAsync("SELECT 1 -> +OK");
                await redis.ExpectAsync(beginsTransaction ? ["MULTI -> +OK"] : []);

                site.Instances[0].Start();
                site.Instances[0].Route.Capabilities = new()
                {
                    WhyUnsupported = (key, need) =>
                        Holdfast.Engines.Cassandra.CassandraLimits.WhyUnsupported(key, need, _ => true),
                };

                await redis.ExpectAsync(beginsTransaction ? ["SET web:a 1 -> -NODB", "EXEC -> -EXECABORT"] : []);
                await redis.ExpectAsync("GET web:a -> -NODB", "SELECT 0 -> +OK", "GET web:a -> $-1");
            }
        );

    [Fact]
    public void A_SELECT_before_the_login_leaves_no_database_unless_it_names_the_current_one() =>
        Run(
            async (site, proxy) =>
            {
                await using (var first = proxy.Connect())
                {
                    await first.ExpectAsync("SELECT 1 -> -NOAUTH", "AUTH web-token -> +OK", "GET web:a -> -NODB");
                }

                await site.PassAsync(0.1); // the next client gets the same link

                await proxy.Connect().ExpectAsync("SELECT 0 -> -NOAUTH", "AUTH web-token -> +OK", "GET web:a -> $-1");
            }
        );

    private static async Task RestartAsync(ProxySite site, Fault fault) =>
        await site.SufferAsync(site.Instances[0], fault, TimeSpan.FromSeconds(1));

    private void Run(Func<ProxySite, SimulatedProxy, Task> test) => ProxySite.Run(StorageKind.Alone, TestRun.Seed, async site =>
        {
            _callers.ApplyTo(site.AddInstance().Options);
            await test(site, await site.StartAsync());
        });
}
