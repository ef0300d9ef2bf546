using Holdfast.Simulation.Tests.Proxying.World;
using Xunit;

namespace Holdfast.Simulation.Tests.Proxying;

/// <summary>Each new link costs a TLS handshake, just when the instances have no time to spare.</summary>
public sealed class LinkReuseTests
{
    [Fact]
    public void A_link_that_comes_too_late_for_its_client_serves_the_next_one() =>
        ProxySite.Run(StorageKind.Shared, TestRun.Seed, async site =>
        {
            var proxy = await site.StartAsync();
            var instance = proxy.Services.Pool.Choose()!;
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => instance.Links.TakeAsync(new(canceled: true)));
            await site.PassAsync(1);
            var opened = proxy.Opened;

            await proxy.Connect().ExpectAsync("SET a 1 -> +OK");

            Assert.Equal(opened, proxy.Opened);
        });

    [Fact]
    public void The_fences_of_clients_that_left_in_an_outage_share_links_and_leave_no_login_there() =>
        ProxySite.Run(StorageKind.Alone, TestRun.Seed, async site =>
        {
            var instance = site.AddInstance();
            instance.Options.Redis.Password = "secret";
            var proxy = await site.StartAsync();
            var clients = Enumerable.Range(0, 100).Select(_ => proxy.Open()).ToList();
            await Task.WhenAll(clients.Select(client => new RedisSocket(client).ExpectAsync("AUTH secret -> +OK")));
            instance.Storage.Cut();
            await Task.WhenAll(clients.Select(client => client.WriteAsync("SET a 1\r\n"u8.ToArray()).AsTask()));
            await site.PassAsync(1);
            clients.ForEach(client => client.Dispose());
            await site.PassAsync(1);
            var opened = proxy.Opened;

            instance.Storage.Mend();
            await site.PassAsync(5);

            Assert.InRange(proxy.Opened - opened, 16, 32);
            await proxy.Connect().ExpectAsync("GET a -> -NOAUTH");
        });

    [Fact]
    public void A_probe_without_a_login_never_takes_its_timeout_for_a_stop() =>
        ProxySite.Run(StorageKind.Alone, TestRun.Seed, async site =>
        {
            site.AddInstance().Options.Redis.Password = "secret";
            await site.StartAsync();

            await site.PassAsync(60);

            Assert.DoesNotContain("stopped", site.Log, StringComparison.Ordinal);
        });

    [Fact]
    public void Clients_that_come_back_find_open_links_and_the_spare_ones_are_bounded() =>
        ProxySite.Run(StorageKind.Alone, TestRun.Seed, async site =>
        {
            var proxy = await site.StartAsync();
            var opened = proxy.Opened;
            for (var client = 0; client < 100; client++)
            {
                proxy.Services.Pool.Choose()!.Links.ExpectClient();
            }

            await site.PassAsync(5);
            Assert.Equal(32, proxy.Opened - opened);

            await Task.WhenAll(Enumerable.Range(0, 32).Select(_ => proxy.Connect().ExpectAsync("SET a 1 -> +OK")));
            Assert.Equal(32, proxy.Opened - opened);
        });
}
