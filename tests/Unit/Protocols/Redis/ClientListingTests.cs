using Holdfast.Tests.Access;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Holdfast.Tests.Redis;

/// <summary><c>CLIENT LIST</c> and <c>CLIENT KILL</c>. EndToEnd compares their errors with those of Redis.</summary>
public sealed class ClientListingTests
{
    [Fact]
    public async Task The_list_tells_what_each_connection_does_and_no_key()
    {
        FakeTimeProvider time = new();
        await using var server = await EmbeddedServer.StartAsync(time: time);
        await using var shop = await server.ConnectAsync();
        await shop.PipelineAsync("CLIENT SETNAME shop", "SELECT 2", "MULTI", "GET secret");
        await using var listener = await server.Server.RedisAddress!.SubscribeAsync("PSUBSCRIBE secret:* other:*");
        time.Advance(TimeSpan.FromSeconds(3));
        await using var admin = await server.ConnectAsync();

        var list = await admin.TellAsync("CLIENT LIST");

        Assert.Matches(
            @"^id=1 addr=127\.0\.0\.1:\d+ laddr=\S+ name=shop age=3 idle=3 flags=x db=2 sub=0 psub=0 ssub=0 multi=1 cmd=get user=default .*\n"
                + @"id=2 .* flags=P db=0 sub=0 psub=2 .* cmd=psubscribe .*\n"
                + @"id=3 .* idle=0 flags=N .* cmd=client\|list .*\n$",
            list
        );
        Assert.DoesNotContain("secret", list);
        Assert.Matches("^id=2 .*\n$", await admin.TellAsync("CLIENT LIST TYPE pubsub"));
        Assert.Matches("^id=3 .*\nid=1 .*\n$", await admin.TellAsync("CLIENT LIST ID 3 9 1"));
    }

    [Theory]
    [InlineData("ID 1", ":1")]
    [InlineData("TYPE normal", ":1")]
    [InlineData("USER default TYPE normal", ":1")]
    [InlineData("ADDR {0}", ":1")]
    [InlineData("{0}", "+OK")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_kill_closes_only_what_its_filters_name_and_drops_an_open_transaction(string filters, string reply)
    {
        await using var server = await EmbeddedServer.StartAsync();
        await using var victim = await server.ConnectAsync();
        var address = (await victim.TellAsync("CLIENT INFO")).Split(' ')[1]["addr=".Length..];
        await victim.PipelineAsync("MULTI", "SET a 1");
        await using var listener = await server.Server.RedisAddress!.SubscribeAsync("SUBSCRIBE news");
        await using var admin = await server.ConnectAsync();

        Assert.Equal(reply, await admin.TellAsync($"CLIENT KILL {filters.Replace("{0}", address, StringComparison.Ordinal)}"));

        Assert.Matches("^id=2 .*\nid=3 .*\n$", await admin.TellAsync("CLIENT LIST"));
        await Assert.ThrowsAnyAsync<IOException>(() => victim.TellAsync("EXEC"));
        Assert.Equal([":0", ":1"], await admin.PipelineAsync("EXISTS a", "PUBLISH news x"));
    }

    [Fact]
    public async Task A_kill_ends_a_subscriber_and_answers_a_client_that_kills_itself()
    {
        await using var server = await EmbeddedServer.StartAsync();
        await using var listener = await server.Server.RedisAddress!.SubscribeAsync("SUBSCRIBE news");
        await using var admin = await server.ConnectAsync();

        Assert.Equal(":2", await admin.TellAsync("CLIENT KILL SKIPME no"));

        Assert.Equal(0, await listener.HearUntilClosedAsync());
        Assert.Equal(0, await admin.HearUntilClosedAsync());
    }

    [Theory]
    [InlineData("site", "CLIENT LIST", "^-NOPERM")]
    [InlineData("site", "CLIENT INFO", "^id=2 .*user=site .*\n$")]
    [InlineData("wiki", "CLIENT LIST", "^id=2 .*user=wiki .*\n$")]
    [InlineData("wiki", "CLIENT KILL ID 1", "^-NOPERM")]
    [InlineData("watcher", "CLIENT LIST", "^id=1 .*user=site .*\nid=2 .*user=watcher .*\n$")]
    [InlineData("watcher", "CLIENT KILL ID 1", "^-NOPERM")]
    [InlineData("admin", "CLIENT KILL USER wiki", "^:0")]
    [InlineData("admin", "CLIENT KILL USER site", "^:1")]
    [InlineData("admin", "CLIENT KILL USER nobody", "^-ERR No such user 'nobody'")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_list_needs_the_right_to_list_and_a_kill_the_right_to_flush(string caller, string command, string reply)
    {
        using Callers callers = new(
            ("site", "read,write,delete", []),
            ("wiki", "read,list,flush", ["wiki:"]),
            ("watcher", "list", []),
            ("admin", "flush", [])
        );
        await using var server = await EmbeddedServer.StartAsync(options => callers.ApplyTo(options));
        await using var site = await server.ConnectAsync();
        await site.TellAsync("AUTH site-token");
        await using var client = await server.ConnectAsync();
        await client.TellAsync($"AUTH {caller}-token");

        Assert.Matches(reply, await client.TellAsync(command));
    }
}
