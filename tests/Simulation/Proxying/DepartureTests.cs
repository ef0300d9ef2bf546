using Holdfast.Simulation.Tests.Proxying.World;
using Xunit;

namespace Holdfast.Simulation.Tests.Proxying;

/// <summary>Clients that close their connection in an outage of the storage, as Rails does after a second.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class DepartureTests
{
    [Theory]
    [InlineData("DEL key", "$-1")]
    [InlineData("UNLINK other key", "$-1")]
    [InlineData("ECHO first; DEL key", "$-1")]
    [InlineData("SET key late XX", "$2 in")] // the commit of a plain SET would be under way already
    [InlineData("DEL key; SET other late", "$-1")]
    [InlineData("DEL key + HSET key field late", "$2 in")] // in one pipeline, the delete only prepares the save
    [InlineData("INCR counter; DEL key", "$-1")]
    [InlineData("GET other; DEL key; GET other", "$-1")]
    [InlineData("SELECT 1; DEL key", "$2 in")]
    [InlineData("MULTI; DEL key; EXEC", "$2 in")]
    public void Only_a_logout_outlasts_its_client(string commands, string left)
    {
        foreach (var (isDirect, secondsApart) in ((bool, double)[])[(false, 0), (false, 0.3), (true, 0), (true, 0.3)])
        {
            ProxySite.Run(StorageKind.Shared, TestRun.Seed, async site =>
            {
                var proxy = await site.StartAsync();
                var page = isDirect ? site.Instances[0].Connect() : proxy.Connect();
                await page.ExpectAsync("SET key in -> +OK");
                site.Instances.ForEach(instance => instance.Storage.Cut());
                await site.PassAsync(5);
                foreach (var command in commands.Split("; "))
                {
                    await page.SendAsync(string.Concat(command.Split(" + ").Select(part => RedisSocket.Encode(part.Split(' ')))));
                    await site.PassAsync(secondsApart);
                }

                await site.PassAsync(1);
                await page.DisposeAsync();
                await site.PassAsync(30);

                site.Instances.ForEach(instance => instance.Storage.Mend());

                await site.PassAsync(10);
                await proxy.Connect().ExpectAsync($"GET key -> {left}");
            });
        }
    }

    [Theory]
    [InlineData(StorageKind.Shared, false)]
    [InlineData(StorageKind.Shared, true)]
    [InlineData(StorageKind.Cassandra, false)]
    public void More_than_a_thousand_logouts_wait_without_their_connections(StorageKind kind, bool isDirect) =>
        ProxySite.Run(kind, TestRun.Seed, async site =>
        {
            var proxy = await site.StartAsync();
            var keys = Enumerable.Range(0, 1100).Select(user => $"user{user}").ToList();
            var writer = proxy.Connect();
            await writer.ExpectAsync([.. keys.Select(key => $"SET {key} in -> +OK")]);
            site.Instances.ForEach(instance => instance.Storage.Cut());
            await site.PassAsync(5);

            // One after the other, because a wait for a permit to retry would leave the simulation's thread.
            foreach (var key in keys)
            {
                await using var page = isDirect ? site.Instances[0].Connect() : proxy.Connect();
                await page.SendAsync(RedisSocket.Encode(["DEL", key]));
                await site.PassAsync(0.1);
            }

            await site.PassAsync(30);
            Assert.Equal(1, proxy.Services.Clients);
            site.Instances.ForEach(instance => instance.Storage.Mend());

            await site.PassAsync(30);
            await writer.ExpectAsync([.. keys.Select(key => $"GET {key} -> $-1")]);
        });
}
