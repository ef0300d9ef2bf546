using Holdfast.Simulation.Tests.Proxying.World;
using Xunit;

namespace Holdfast.Simulation.Tests.Proxying;

/// <summary>valkey-go caches the reply that follows its <c>CLIENT CACHING YES</c>, even after an error to that command.</summary>
public sealed class CachingTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_reply_that_the_client_would_cache_has_the_session(bool usesProxy) =>
        ProxySite.Run(StorageKind.Alone, TestRun.Seed, async site =>
        {
            var proxy = await site.StartAsync();
            var go = usesProxy ? proxy.Connect() : site.Instances[0].Connect();
            await go.ExpectAsync("HELLO 3 -> %", "CLIENT TRACKING ON OPTIN -> +OK", "SET session kim -> +OK");

            Assert.Equal(
                ["-ERR", "+OK", "-ERR", "-ERR", "-EXECABORT", ":1"],
                await CodesAsync("CLIENT CACHING YES", "MULTI", "PTTL session", "GET session", "EXEC", "EXISTS session")
            );
            Assert.Equal(["-ERR", "-ERR", ":1"], await CodesAsync("CLIENT CACHING YES", "GET session", "EXISTS session"));

            async Task<string[]> CodesAsync(params string[] commands) =>
                [.. (await go.PipelineAsync(commands)).Select(reply => reply.Split(' ')[0])];
        });
}
