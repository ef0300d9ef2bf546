using System.Text;
using Holdfast.Acceptance.Move;
using Holdfast.Acceptance.Proxying;
using Holdfast.Acceptance.Redis;
using Xunit;

namespace Holdfast.Acceptance.Postgres;

/// <summary>Messages and key events between the instances on one PostgreSQL.</summary>
public sealed class MessageTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Spring_hears_of_the_sessions_of_the_other_instance_and_the_database_has_no_id()
    {
        var (url, schema) = await postgres.NewSchemaAsync();
        await using var site = await MessagingSite.StartAsync(url);
        await using var web = await RedisSocket.ConnectAsync(site.One);
        await using var listener = await RedisSocket.ConnectAsync(site.Other);
        await using var other = await RedisSocket.ConnectAsync(site.Other);

        await SpringIndexedSessions.ReplayAsync(web, listener, other, key => LetExpireAsync(web, key));

        var server = await postgres.ServerAsync();
        var rows = await server.AskAsync(
            $"SELECT string_agg(encode(key || entry, 'hex'), '') FROM {schema}.holdfast_entries WHERE get_byte(key, 0) = 16"
        );
        Assert.NotEmpty(rows!);
        Assert.DoesNotContain(Convert.ToHexStringLower(Encoding.ASCII.GetBytes("spring")), rows, StringComparison.Ordinal);
        Assert.DoesNotContain("spring", site.Output + server.Log, StringComparison.Ordinal);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task Without_a_listing_key_the_error_names_the_setting()
    {
        var (url, _) = await postgres.NewSchemaAsync();
        await using var holdfast = await HoldfastProcess.StartOnPostgresAsync(url, HoldfastProcess.LongPostgresTimeout);

        foreach (var command in (string[])["SUBSCRIBE news", "PUBLISH news x", "CONFIG SET notify-keyspace-events Egx"])
        {
            Assert.Matches("^-ERR PostgreSQL serves .* only with listing.key_file", await holdfast.Redis!.AskAsync(command));
        }
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task Behind_PgBouncer_each_expired_key_has_one_event_whether_or_not_a_command_meets_it()
    {
        await using var server = await RealPostgres.StartPrimaryAsync();
        using var bouncer = await PgBouncer.StartAsync(server);
        await using var site = await MessagingSite.StartAsync(RealPostgres.UrlOf(bouncer.Address));
        await using var one = await RedisSocket.ConnectAsync(site.One);
        await using var other = await RedisSocket.ConnectAsync(site.Other);
        await using var subscriber = await site.Other.SubscribeAsync("SUBSCRIBE __keyevent@0__:expired");
        await Task.WhenAll(
            one.TellAsync("CONFIG SET notify-keyspace-events Ex"),
            other.TellAsync("CONFIG SET notify-keyspace-events Ex")
        );
        string[] keys = [.. Enumerable.Range(0, 900).Select(number => $"key{number}")];
        await one.PipelineAsync([.. keys.Select(key => $"SET {key} v PX 100")]);
        await LetExpireAsync(one, keys[^1]);

        await Task.WhenAll(
            one.PipelineAsync([.. keys[..300].Select(key => $"GET {key}")]),
            other.PipelineAsync([.. keys[..300].Select(key => $"SET {key} again")])
        );

        List<string> heard = [];
        while (heard.Count < keys.Length)
        {
            heard.Add(await subscriber.HearAsync());
        }

        Assert.Equal(keys.Select(key => $"message __keyevent@0__:expired {key}").Order(), heard.Order());
        Assert.Equal("unsubscribe __keyevent@0__:expired :0", await subscriber.TellAsync("UNSUBSCRIBE"));
        Assert.Equal(":300", await one.TellAsync("DBSIZE"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task A_failover_of_the_database_loses_and_repeats_no_message()
    {
        await using var primary = await RealPostgres.StartPrimaryAsync();
        await using var standby = await primary.AddSynchronousStandbyAsync();
        await using var site = await MessagingSite.StartAsync(RealPostgres.UrlOf(primary.Address, standby.Address));
        await using var subscriber = await site.Other.SubscribeAsync("SUBSCRIBE news");
        await using var publisher = await RedisSocket.ConnectAsync(site.One);
        var (failover, sent) = (FailOverAsync(), 0);

        for (var after = 0; after < 20; after += failover.IsCompleted ? 1 : 0)
        {
            Assert.StartsWith(":", await publisher.TellAsync($"PUBLISH news {sent++}"), StringComparison.Ordinal);
        }

        await failover;
        await subscriber.AssertHearsAsync(Enumerable.Range(0, sent).Select(number => $"message news {number}"));

        async Task FailOverAsync()
        {
            await Eventually.TrueAsync(async () => await site.One.AskNumberAsync("PUBLISH unheard x") == 0, "a start");
            primary.Kill();
            await standby.SetAsync("synchronous_standby_names", "");
            await standby.PromoteAsync();
        }
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Long)]
    public async Task Through_the_proxy_a_subscriber_keeps_its_connection_and_its_topics_when_its_instance_is_killed()
    {
        var (url, _) = await postgres.NewSchemaAsync();
        await using var site = await MessagingSite.StartAsync(url);
        await using var proxy = await ProxyProcess.StartAsync([site.One, site.Other], Waits.Longest);
        await using var subscriber = await proxy.Redis.SubscribeAsync("SUBSCRIBE news");
        await subscriber.SubscribeAsync("PSUBSCRIBE logout:*");

        for (var round = 0; round < 2; round++)
        {
            var victim = await HasSubscriberAsync(site.One) ? 0 : 1;
            var survivor = victim == 0 ? site.Other : site.One;
            await site.KillAsync(victim);

            await Eventually.TrueAsync(() => HasSubscriberAsync(survivor), "a new subscription");
            await subscriber.SubscribeAsync("SUBSCRIBE news");
            await survivor.AskAsync($"PUBLISH news {round}", $"PUBLISH logout:kim {round}");
            await subscriber.AssertHearsAsync($"message news {round}", $"pmessage logout:* logout:kim {round}");
            await site.StartAsync(victim);
            await proxy.UntilAllServeAsync();
        }

        static async Task<bool> HasSubscriberAsync(Uri instance) =>
            (await instance.AskAsync("INFO clients")).Contains("pubsub_clients:1", StringComparison.Ordinal);
    }

    /// <summary>Waits by the database's clock, with no command for the key.</summary>
    private static async Task LetExpireAsync(RedisSocket client, string key)
    {
        await client.PipelineAsync($"PEXPIRE {key} 200", "SELECT 9", "SET clock v PX 200");
        await Eventually.TrueAsync(async () => await client.TellAsync("DBSIZE") == ":0", "the expiry");
        await client.PipelineAsync("FLUSHDB", "SELECT 0");
    }
}
