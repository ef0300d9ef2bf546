using Holdfast.Simulation.Tests.Proxying.World;
using Holdfast.Tests.Access;
using Xunit;

namespace Holdfast.Simulation.Tests.Proxying;

/// <summary>What a subscriber finds on its connection after the instance behind it has changed.</summary>
public sealed class SubscriberTests : IDisposable
{
    private readonly Callers _callers = new(("web", "read,write,delete", []));

    public void Dispose() => _callers.Dispose();

    [Theory]
    [InlineData(Fault.Stop, "2")]
    [InlineData(Fault.Kill, "2")]
    [InlineData(Fault.Kill, "3")]
    [InlineData(Fault.Freeze, "3")]
    public void Its_topics_stay(Fault fault, string protocol) =>
        Run(
            async (site, proxy) =>
            {
                var subscriber = await LogInAsync(proxy);
                await subscriber.SayAsync($"HELLO {protocol}");
                await subscriber.SubscribeAsync("SUBSCRIBE news gone");
                await subscriber.SubscribeAsync("PSUBSCRIBE logout:*");
                await subscriber.SayAsync("UNSUBSCRIBE gone");

                await site.SufferAsync(site.Instances[0], fault, TimeSpan.FromSeconds(3));
                await site.UntilAllServeAsync(proxy);
                await site.PassAsync(1);

                await (await LogInAsync(proxy)).ExpectAsync(
                    "PUBLISH gone 0 -> :0",
                    "PUBLISH news 1 -> :1",
                    "PUBLISH logout:kim 2 -> :1"
                );
                var (three, four) = protocol == "3" ? (">3 ", ">4 ") : ("", "");
                await subscriber.AssertHearsAsync($"{three}message news 1", $"{four}pmessage logout:* logout:kim 2");
                Assert.Equal($"{three}unsubscribe news :1", await subscriber.TellAsync("UNSUBSCRIBE"));
            }
        );

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void It_gets_no_waiting_push_before_or_after_its_confirmation() =>
        Run(
            async (site, proxy) =>
            {
                var (reader, early, late) = (await GreetAsync(), await GreetAsync(), await GreetAsync());
                await early.SubscribeAsync("SUBSCRIBE news");

                site.Instances[0].Kill();
                await reader.SendAsync("GET a\r\n");
                await late.SendAsync("SUBSCRIBE news\r\n");
                await site.PassAsync(3);
                site.Instances[0].Start();

                await reader.AssertHearsAsync(">1 holdfast-waiting");
                await late.AssertHearsAsync(">3 subscribe news :1");
                await early.ExpectAsync("PING -> +PONG");

                async Task<RedisSocket> GreetAsync()
                {
                    var python = await LogInAsync(proxy);
                    await python.ExpectAsync(
                        "HELLO 3 -> %",
                        "CLIENT SETINFO LIB-NAME redis-py -> +OK",
                        "CLIENT SETINFO LIB-VER 8.0.0 -> +OK"
                    );
                    return python;
                }
            }
        );

    [Fact]
    public void It_is_disconnected_when_no_instance_returns_in_time() =>
        Run(
            async (site, proxy) =>
            {
                var subscriber = await (await LogInAsync(proxy)).SubscribeAsync("SUBSCRIBE news");

                site.Instances[0].Kill();

                Assert.Equal(0, await subscriber.HearUntilClosedAsync());
                Assert.InRange(site.Now, TimeSpan.FromSeconds(150), TimeSpan.FromSeconds(180));
            }
        );

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void It_is_disconnected_when_its_instance_has_dropped_its_messages() =>
        Run(
            async (_, proxy) =>
            {
                var subscriber = await (await LogInAsync(proxy)).SubscribeAsync("SUBSCRIBE news");
                await subscriber.SubscribeAsync(
                    $"PSUBSCRIBE {string.Join(' ', Enumerable.Range(1, 60).Select(stars => new string('*', stars)))}"
                );

                // It is queued once for each pattern, which exceeds the half of the budget that messages may take.
                await (await LogInAsync(proxy)).ExpectAsync($"PUBLISH news {new string('x', 10_000)} -> :61");

                Assert.Equal(0, await subscriber.HearUntilClosedAsync());
            }
        );

    [Fact]
    public void The_next_client_gets_none_of_its_messages() =>
        Run(
            async (site, proxy) =>
            {
                await (await (await LogInAsync(proxy)).SubscribeAsync("SUBSCRIBE news")).DisposeAsync();
                await site.PassAsync(0.1);

                await (await LogInAsync(proxy)).ExpectAsync("PUBLISH news 1 -> :0", "GET a -> $-1");
            }
        );

    private static async Task<RedisSocket> LogInAsync(SimulatedProxy proxy)
    {
        var redis = proxy.Connect();
        await redis.ExpectAsync("AUTH web-token -> +OK");
        return redis;
    }

    private void Run(Func<ProxySite, SimulatedProxy, Task> test) => ProxySite.Run(StorageKind.Alone, TestRun.Seed, async site =>
        {
            _callers.ApplyTo(site.AddInstance().Options).Limits.MaxBufferedBytes = 1024 * 1024;
            await test(site, await site.StartAsync());
        });
}
