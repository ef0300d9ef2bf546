using System.Text;
using Holdfast.Simulation.Tests.Proxying.World;
using Xunit;

namespace Holdfast.Simulation.Tests.Proxying;

/// <summary>Without any setting, a slow page undoes no logout, whichever instances serve the two.</summary>
public sealed class SlowPageTests
{
    private const string Key = "shop:k3Jd8sL2mQ9xP4vB7nR1tY6wZ0cF5hGa";
    private const string OfPhp = "user|i:17;";
    private const string OfExpress = """{"cookie":{"originalMaxAge":null}}""";

    public static TheoryData<StorageKind, Fault> Faults { get; } =
        new(
            from kind in new[] { StorageKind.Shared, StorageKind.Cassandra }
            from fault in new[] { Fault.Stop, Fault.Kill, Fault.Freeze, Fault.LoseNetwork }
            select (kind, fault)
        );

    [Theory]
    [MemberData(nameof(Faults))]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void What_a_page_of_PHP_has_read_survives_the_change_of_its_instance(StorageKind kind, Fault fault) =>
        ProxySite.Run(kind, TestRun.Seed, async site =>
        {
            var proxy = await site.StartAsync();
            var (slow, logout, login) = (proxy.Connect(), proxy.Connect(), proxy.Connect());
            await slow.ExpectAsync($"SET {Key} {OfPhp} -> +OK", $"GET {Key} -> $10");
            await login.ExpectAsync($"GET {Key} -> $10");
            await logout.ExpectAsync($"EXISTS {Key} -> :1", $"GET {Key} -> $10");
            var first = await site.InstanceOfAsync(slow);
            var suffering = site.SufferAsync(first, fault, TimeSpan.FromSeconds(30));
            await site.PassAsync(5);

            await logout.ExpectAsync($"DEL {Key} -> :1");
            await slow.ExpectAsync($"SET {Key} {OfPhp} -> +OK");

            Assert.NotSame(first, await site.InstanceOfAsync(slow));
            await login.ExpectAsync($"GET {Key} -> $-1");
            await suffering;
            await site.PassAsync(10);
            await login.ExpectAsync($"SET {Key} user|i:18; -> +OK");
            await slow.ExpectAsync($"SET {Key} {OfPhp} -> +OK");
            await logout.ExpectAsync($"GET {Key} -> $10 user|i:18;");
        });

    [Fact]
    public void What_one_client_has_read_does_not_stop_the_next_client_of_its_link() =>
        ProxySite.Run(StorageKind.Shared, TestRun.Seed, async site =>
        {
            site.AddInstance().Start();
            var proxy = await site.UntilAllServeAsync(site.StartProxy());
            var (earlier, logout) = (proxy.Connect(), proxy.Connect());
            await earlier.ExpectAsync($"SET {Key} {OfPhp} -> +OK", $"GET {Key} -> $10");
            await logout.ExpectAsync($"DEL {Key} -> :1");
            await earlier.DisposeAsync();
            await site.PassAsync(0.1);
            var links = site.Instances[0].Connections;

            await proxy.Connect().ExpectAsync($"SET {Key} {OfPhp} -> +OK", $"EXISTS {Key} -> :1");

            Assert.Equal(links, site.Instances[0].Connections);
        });

    [Fact]
    public void On_Cassandra_even_a_quick_page_of_PHP_undoes_no_logout() =>
        ProxySite.Run(StorageKind.Cassandra, TestRun.Seed, async site =>
        {
            var proxy = await site.StartAsync();
            var (page, logout, login) = (proxy.Connect(), proxy.Connect(), proxy.Connect());
            await page.ExpectAsync($"SET {Key} {OfPhp} -> +OK", $"GET {Key} -> $10");
            await site.PassAsync(0.1);
            await logout.ExpectAsync($"DEL {Key} -> :1");
            await site.PassAsync(0.1);

            await page.ExpectAsync($"SET {Key} {OfPhp} -> +OK");

            await login.ExpectAsync($"GET {Key} -> $-1", $"SET {Key} user|i:18; -> +OK", $"GET {Key} -> $10 user|i:18;");
        });

    [Fact]
    public void On_Cassandra_a_page_of_Gitea_undoes_no_logout() =>
        ProxySite.Run(StorageKind.Cassandra, TestRun.Seed, async site =>
        {
            const string Id = "4955256f3babd9d4";
            const string OfGitea =
                "DX8EAQL/gAABEAEQAABi/4AAAwZzdHJpbmcMBQADdWlkBWludDY0BAIAAgZzdHJpbmcMBwAFdW5hbWUGc3RyaW5nDAUAA2FkYQZzdHJpbmcMFgAUdXNl"
                + "ckhhc1R3b0ZhY3RvckF1dGgEYm9vbAICAAA=";
            var session = Encoding.Latin1.GetString(Convert.FromBase64String(OfGitea));
            var redis = (await site.StartAsync()).Connect();
            await redis.AskAsync("SET", Id, session);
            await redis.ExpectAsync($"EXISTS {Id} -> :1", $"DEL {Id} -> :1");
            await site.PassAsync(5);

            await redis.AskAsync("SET", Id, session);

            await redis.ExpectAsync($"EXISTS {Id} -> :0");
        });

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public void On_Cassandra_a_later_timestamp_stops_a_page_of_70_seconds() =>
        ProxySite.Run(StorageKind.Cassandra, TestRun.Seed, async site =>
        {
            var proxy = await site.StartAsync();
            var (slow, logout) = (proxy.Connect(), proxy.Connect());
            await slow.ExpectAsync($"SET {Key} {OfExpress} -> +OK");
            await logout.ExpectAsync($"DEL {Key} -> :1");
            await site.PassAsync(70);

            await slow.ExpectAsync($"SET {Key} {OfExpress} -> +OK", $"GET {Key} -> $-1");
            await slow.ExpectAsync($"SET {Key}x {OfExpress} -> +OK", $"EXISTS {Key}x -> :1");
        });
}
