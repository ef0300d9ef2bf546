using System.Net;
using Holdfast.Acceptance.Cluster;
using Holdfast.Acceptance.Postgres;
using Xunit;

namespace Holdfast.Acceptance.Logout;

/// <summary>A logout holds across instances and through a crash, on each engine.</summary>
public sealed class LogoutOnEnginesTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    private const string Ok = "+OK\r\n";
    private const string Null = "$-1\r\n";
    private const string OfRedis = "sess:4nhq0li165ve593kl0f2k3dkh9";

    private static readonly (string, string)[] s_settings = FinalLogout.For("sess:");

    [Fact]
    public async Task On_the_embedded_store_a_logout_holds_through_a_kill()
    {
        using TemporaryFolder folder = new();
        await using HoldfastProcess first = await HoldfastProcess.StartAsync(folder.Path, environment: s_settings);
        await LogOutAndKillAsync(first);

        await using HoldfastProcess second = await HoldfastProcess.StartAsync(folder.Path, environment: s_settings);
        await AssertLoggedOutAsync(second);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task On_PostgreSQL_a_logout_holds_for_another_instance_and_through_a_kill()
    {
        string url = (await postgres.NewSchemaAsync()).Url;
        await using HoldfastProcess first = await HoldfastProcess.StartOnPostgresAsync(url, s_settings);
        await using HoldfastProcess second = await HoldfastProcess.StartOnPostgresAsync(url, s_settings);

        await AssertRacesAreWonAsync(first, second);
        await LogOutAndKillAsync(first);

        await using RedisSocket client = await RedisSocket.ConnectAsync(second.Redis!);
        Assert.Equal(":0\r\n", await client.AskAsync("DBSIZE"));
        await AssertLoggedOutAsync(second);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task On_Cassandra_a_logout_holds_for_another_instance_and_through_a_kill()
    {
        await using ClusterOnSockets cluster = await ClusterOnSockets.StartAsync(16);
        await using HoldfastProcess first = await HoldfastProcess.StartOnClusterAsync(cluster, protection: true, s_settings);
        await using HoldfastProcess second = await HoldfastProcess.StartOnClusterAsync(cluster, protection: true, s_settings);

        await AssertRacesAreWonAsync(first, second);
        await LogOutAndKillAsync(first);

        await AssertLoggedOutAsync(second);
    }

    /// <summary>Whichever of the two comes first, the session must be gone when both are answered.</summary>
    private static async Task AssertRacesAreWonAsync(HoldfastProcess first, HoldfastProcess second)
    {
        await using RedisSocket leaver = await RedisSocket.ConnectAsync(first.Redis!);
        await using RedisSocket writer = await RedisSocket.ConnectAsync(second.Redis!);
        for (int round = 0; round < 20; round++)
        {
            string key = $"sess:race{round}";
            Assert.Equal(Ok, await writer.AskAsync("SET", key, "in"));

            string[] replies = await Task.WhenAll(leaver.AskAsync("DEL", key), writer.AskAsync("SET", key, "late"));

            Assert.Equal([":1\r\n", Ok], replies);
            Assert.Equal(Null, await writer.AskAsync("GET", key));
        }
    }

    private static async Task LogOutAndKillAsync(HoldfastProcess store)
    {
        using HttpClient http = new();
        await using RedisSocket client = await RedisSocket.ConnectAsync(store.Redis!);
        foreach (string key in (string[])["sess:http", OfRedis, "limiter"])
        {
            Assert.Equal(Ok, await client.AskAsync("SET", key, "in"));
        }

        Assert.Equal(HttpStatusCode.NoContent, (await http.DeleteAsync(new Uri($"{store.Sessions}sess:http"))).StatusCode);
        Assert.Equal(":2\r\n", await client.AskAsync("DEL", OfRedis, "limiter"));
        store.Signal(HoldfastProcess.SigKill);
        await store.WaitForExitAsync();
    }

    private static async Task AssertLoggedOutAsync(HoldfastProcess store)
    {
        using HttpClient http = new();
        await using RedisSocket client = await RedisSocket.ConnectAsync(store.Redis!);
        int before = await FinalLogout.CountDroppedAsync(store);
        foreach (string key in (string[])["sess:http", OfRedis])
        {
            using StringContent value = new("late");
            Assert.Equal(HttpStatusCode.Created, (await http.PostAsync(new Uri($"{store.Sessions}{key}"), value)).StatusCode);
            Assert.Equal(Ok, await client.AskAsync("SET", key, "late"));
            Assert.Equal(Null, await client.AskAsync("GET", key));
        }

        Assert.Equal(Ok, await client.AskAsync("SET", "limiter", "1"));
        Assert.Equal("$1\r\n1\r\n", await client.AskAsync("GET", "limiter"));
        Assert.Equal(Ok, await client.AskAsync("SET", OfRedis, "a", "NX"));
        Assert.Equal(Ok, await client.AskAsync("SET", OfRedis, "b"));
        Assert.Equal("$1\r\nb\r\n", await client.AskAsync("GET", OfRedis));
        await Eventually.TrueAsync(async () => await FinalLogout.CountDroppedAsync(store) == before + 4, "four dropped writes");
    }
}
