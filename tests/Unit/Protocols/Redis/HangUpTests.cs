using Holdfast.Storage;
using Holdfast.Tests.Http;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>Clients whose own timeout ends their wait in an outage.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class HangUpTests
{
    [Theory]
    [InlineData("valkey-py(django-valkey_v0.3)", "valkey-py hung up", "socket_timeout")]
    [InlineData("my-secret", "a client hung up", "read_timeout")]
    public async Task The_status_names_the_library_and_its_option(string library, string cause, string option)
    {
        var options = RedisCommandTests.Options();
        options.Redis.StorageWait = TimeSpan.FromHours(1);
        await using var server = await TestServer.StartAsync(options);
        using HttpClient admin = new();
        server.Store.Intercept = _ => new(WriteResult.Unavailable("no quorum"));
        await using (var client = await RedisSocket.ConnectAsync(server.Server.RedisAddress!))
        {
            await client.AskAsync("CLIENT", "SETINFO", "LIB-NAME", library);
            await client.SendAsync(RedisSocket.Encode("GET", "k"));
            await UntilAsync("/metrics", "holdfast_redis_waiting_commands{} 1\n");
        }

        await UntilAsync("/admin/status", cause);

        var status = await admin.GetStringAsync(new Uri(server.AdminAddress, "/admin/status"));
        Assert.Contains(option, status, StringComparison.Ordinal);
        Assert.DoesNotContain(library, status, StringComparison.Ordinal);

        Task UntilAsync(string page, string text) =>
            Eventually.TrueAsync(
                async () =>
                    (await admin.GetStringAsync(new Uri(server.AdminAddress, page))).Contains(text, StringComparison.Ordinal),
                text
            );
    }
}
