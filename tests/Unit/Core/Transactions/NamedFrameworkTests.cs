using Holdfast.Tests.Redis;
using Holdfast.Tests.Watching;
using Xunit;

namespace Holdfast.Tests.Transactions;

/// <summary>The logouts of <c>sessions.frameworks</c>. Each step is a page with a connection of its own, and <c>K</c> is the session's key.</summary>
public sealed class NamedFrameworkTests
{
    private const string Id = "k3Jd8sL2mQ9xP4vB7nR1tY6wZ0cF5hGa01234567";

    [Theory]
    [InlineData("express", "sess:" + Id, 0, true)]
    [InlineData("express", "sess:" + Id, 3, true)]
    [InlineData("express", "sess:limiter", 0, false)]
    [InlineData("django", "sess:" + Id, 0, false)]
    [InlineData("express,prefix=", Id, 0, true)]
    [InlineData("express,prefix=shop:,database=3", "shop:" + Id, 3, true)]
    [InlineData("express,prefix=shop:,database=3", "shop:" + Id, 0, false)]
    [InlineData("express,prefix=shop:,database=3", "sess:" + Id, 3, false)]
    [InlineData(
        "express,database=3,django,prefix=shop",
        "shop:1:django.contrib.sessions.cacheabcdefghijklmnopqrstuvwxyz012345",
        0,
        true
    )]
    [InlineData("express", "sess:" + Id + Id + Id, 0, true)]
    [InlineData("laravel", "laravel_database_" + Id, 0, true)]
    [InlineData("django,prefix=shop:", "shop:2:django.contrib.sessions.cache0123456789abcdefghijklmnopqrstuv", 0, true)]
    [InlineData("express,prefix=shop", "shopsess:" + Id, 0, true)]
    [InlineData("laravel,prefix=shop_", "shop_laravel_cache_:" + Id, 0, true)]
    [InlineData("laravel,prefix=shop_", "blog_laravel_cache_:" + Id, 0, false)]
    [InlineData("laravel", "laravel_database_5c785c036466adea360111aa28563bfd556b5fba", 0, false)]
    [InlineData("aspnetcore", "0b9c6f1e-5a3d-1c7b-0e21-7d4f8a6b3c10", 0, false)]
    [InlineData("gorilla", "session_AAAAAAAAAAAAAAAAAAAAAAAAAA234567BBBBBBBBBBBBBBBBBBBB", 0, false)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_logout_is_final_for_exactly_the_named_sessions_whose_id_is_not_used_again(
        string named,
        string key,
        int database,
        bool isFinal
    )
    {
        await using var server = await EmbeddedServer.StartAsync(TestService.Naming(named));

        await using var slow = await server.ConnectAsync();
        await slow.AskAsync("SELECT", $"{database}");
        await slow.AskAsync("SET", key, "in");
        await slow.AskAsync("GET", key);
        await PageAsync(server, key, $"SELECT {database}; GET K; DEL K");

        await slow.AskAsync("SET", key, "late");

        Assert.Equal(isFinal ? ":0\r\n" : ":1\r\n", await slow.AskAsync("EXISTS", key));
    }

    /// <summary>The response of the slow page gives the browser the old id again, and the login form keeps its token under that id.</summary>
    [Fact]
    public async Task Laravel_saves_a_guest_under_the_old_id_but_no_slow_page_does()
    {
        const string Key = "laravel_database_" + Id;
        await using var server = await EmbeddedServer.StartAsync(TestService.Naming("laravel"));
        await using var slow = await server.ConnectAsync();
        await PageAsync(server, Key, "SETEX K 7200 user");
        await slow.AskAsync("GET", Key);
        await PageAsync(server, Key, "GET K; DEL K");

        await PageAsync(server, Key, "GET K; SETEX K 7200 token");
        await PageAsync(server, Key, "GET K; SETEX K 7200 step2");
        await slow.AskAsync("SETEX", Key, "7200", "user");

        Assert.Equal("$5\r\nstep2", await PageAsync(server, Key, "GET K"));
    }

    /// <summary>Returns the last reply.</summary>
    private static async Task<string> PageAsync(EmbeddedServer server, string key, string commands)
    {
        await using var client = await server.ConnectAsync();
        var reply = "";
        foreach (var command in commands.Split("; "))
        {
            reply = await client.AskAsync(command.Replace(" K", $" {key}", StringComparison.Ordinal).Split(' '));
        }

        return reply.TrimEnd();
    }
}
