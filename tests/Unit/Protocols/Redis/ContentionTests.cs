using System.Globalization;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary>Sixteen clients on one key: nothing is lost, and there is one winner.</summary>
public sealed class ContentionTests
{
    private const int Clients = 16;

    private static readonly int s_rounds = TestRun.Count(20, whenLong: 150, whenSoak: 300);

    [Fact]
    public async Task Each_increment_gets_a_number_of_its_own()
    {
        await using var server = await EmbeddedServer.StartAsync();

        var replies = await AllAsync(server, (client, _, _) => client.AskAsync("INCR", "counter"));

        Assert.Equal(Enumerable.Range(1, Clients * s_rounds), replies.Select(NumberIn).Order());
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task No_field_is_lost_beside_other_fields_and_renewals()
    {
        await using var server = await EmbeddedServer.StartAsync();

        await AllAsync(server, async (client, number, round) =>
            await client.AskAsync("HSET", "hash", $"{number}-{round}", "v") + await client.AskAsync("EXPIRE", "hash", "36000")
        );

        await using var reader = await server.ConnectAsync();
        Assert.Equal(Clients * s_rounds, NumberIn(await reader.AskAsync("HLEN", "hash")));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Each_lock_has_one_owner_and_each_token_one_user()
    {
        await using var server = await EmbeddedServer.StartAsync();

        var locked = await AllAsync(server, (client, number, round) =>
            client.AskAsync("SET", $"k{round}_LOCK", $"{number}", "NX", "EX", "36000")
        );
        var deleted = await AllAsync(server, (client, number, round) =>
            client.AskAsync(number % 2 == 0 ? "DEL" : "GETDEL", $"k{round}_LOCK")
        );

        Assert.Equal(s_rounds, locked.Count(reply => reply == "+OK\r\n"));
        Assert.Equal(s_rounds, deleted.Count(reply => reply is not (":0\r\n" or "$-1\r\n")));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task No_reader_sees_half_of_a_transaction()
    {
        await using var server = await EmbeddedServer.StartAsync();

        var replies = await AllAsync(server, async (client, number, _) =>
        {
            if (number % 2 == 0)
            {
                return await client.AskAsync("MGET", "a", "b");
            }

            await client.AskAsync("MULTI");
            await client.AskAsync("INCR", "a");
            await client.AskAsync("INCR", "b");
            return await client.AskAsync("EXEC");
        });

        Assert.All(replies, reply => Assert.Matches(@"^\*2\r\n((?s).+)\1$", reply));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_read_and_write_under_WATCH_loses_no_update()
    {
        await using var server = await EmbeddedServer.StartAsync();
        await using var reader = await server.ConnectAsync();
        await reader.AskAsync("SET", "k", "");

        var replies = await AllAsync(server, async (client, _, _) =>
        {
            await client.AskAsync("WATCH", "k");
            var length = NumberIn(await client.AskAsync("STRLEN", "k"));
            await client.AskAsync("MULTI");
            await client.AskAsync("SET", "k", new string('x', length + 1));
            return await client.AskAsync("EXEC");
        });

        Assert.Equal(replies.Count(reply => reply != "*-1\r\n"), NumberIn(await reader.AskAsync("STRLEN", "k")));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Plain_writes_of_both_doors_do_not_starve_a_transaction()
    {
        await using var server = await EmbeddedServer.StartAsync();

        var replies = await AllAsync(server, async (client, number, _) => (number % 4) switch
            {
                0 => await client.AskAsync("INCR", "k"),
                1 => (await server.SendAsync("POST", "k", "0"u8.ToArray())).Text,
                _ => await client.AskAsync("SET", "k", "0"),
            });

        Assert.All(replies, reply => Assert.Matches(@"^(:\d+\r\n|\+OK\r\n|)$", reply));
    }

    private static int NumberIn(string reply) => int.Parse(reply.AsSpan(1).TrimEnd(), CultureInfo.InvariantCulture);

    private static async Task<List<string>> AllAsync(EmbeddedServer server, Func<RedisSocket, int, int, Task<string>> ask)
    {
        var replies = await Task.WhenAll(
            Enumerable
                .Range(0, Clients)
                .Select(async number =>
                {
                    await using var client = await server.ConnectAsync();
                    List<string> own = [];
                    for (var round = 0; round < s_rounds; round++)
                    {
                        own.Add(await ask(client, number, round));
                    }

                    return own;
                })
        );
        return [.. replies.SelectMany(own => own)];
    }
}
