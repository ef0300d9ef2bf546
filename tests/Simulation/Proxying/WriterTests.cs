using Holdfast.Admin;
using Holdfast.Simulation.Tests.Proxying.World;
using Xunit;

namespace Holdfast.Simulation.Tests.Proxying;

/// <summary>Who writes most, if the clients come through a proxy.</summary>
public sealed class WriterTests
{
    [Fact]
    public void The_instance_points_to_the_proxy_and_the_proxy_names_its_client() =>
        ProxySite.Run(StorageKind.Alone, TestRun.Seed, async site =>
        {
            var proxy = await site.StartAsync();
            var (quiet, flood) = (proxy.ConnectFrom("192.0.2.1"), proxy.ConnectFrom("192.0.2.2"));

            await quiet.PipelineAsync("SET a 1", "GET a", "EXPIRE a 100", "DEL a", "SET a", "NOSUCH a");
            await flood.PipelineAsync("MSET a 1 b 2", "MULTI", "HSET h f 1", "EXEC", "INCR n");

            var (atInstance, atProxy) = (site.Instances[0].Writers, ProxyStatus.Read(proxy.Services, [], default).Writers!);
            Assert.Equal([("proxy", 5L)], atInstance.Top.Select(row => (row.Via, row.Writes)));
            Assert.Contains(atInstance.Hints, hint => hint.Contains("holdfast status --proxy", StringComparison.Ordinal));
            Assert.Equal([("192.0.2.2", 4L), ("192.0.2.1", 1L)], atProxy.Top.Select(row => (row.Client, row.Writes)));

            await site.PassAsync(60);
            Assert.Empty(site.Instances[0].Writers.Top.Concat(proxy.Services.Writers.Read().Top));
        });
}
