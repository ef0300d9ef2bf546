using System.Globalization;
using System.Net;
using Holdfast.Tests.Http;
using Xunit;

namespace Holdfast.Tests.Hosting;

/// <summary>What a client may not do: hold more connections than allowed, or hold one without saying anything.</summary>
public sealed class ConnectionLimitsTests
{
    private const string Target = TestServer.Base + "foo";

    [Fact]
    public async Task A_connection_too_many_is_closed_at_once_and_room_is_made_by_one_that_ends()
    {
        var options = TestServer.Options();
        options.Limits.MaxConnections = 3;
        await using var server = await TestServer.StartAsync(options);
        await server.SendAsync("POST", Target, [1]);
        var held = new List<RawClient>();
        for (var i = 0; i < 3; i++)
        {
            held.Add(await AnsweredAsync(server));
        }

        await using (var refused = await RawClient.ConnectAsync(server.Address))
        {
            Assert.True(await refused.IsClosedAsync());
        }

        await held[0].DisposeAsync();
        await Eventually.TrueAsync(() => IsServedAsync(server.Address), "room for a connection");
        await held[1].SendAsync("GET", Target);
        Assert.Equal(200, (await held[1].ReadResponseAsync()).Status);
        foreach (var client in held)
        {
            await client.DisposeAsync();
        }
    }

    [Fact]
    public async Task One_client_address_cannot_take_the_connections_of_others()
    {
        var options = TestServer.Options();
        options.Service.ListenAddress = ""; // IPv6 and IPv4 on one socket, where the machine has both
        options.Limits.MaxConnections = 6;
        options.Limits.MaxConnectionsPerClient = 2;
        await using var server = await TestServer.StartAsync(options);
        var address = new UriBuilder(server.Address) { Host = "127.0.0.1" }.Uri;
        await using var first = await RawClient.ConnectAsync(address);
        await using var second = await RawClient.ConnectAsync(address);
        await AnswersAsync(first);
        await AnswersAsync(second);

        await using (var third = await RawClient.ConnectAsync(address))
        {
            Assert.True(await third.IsClosedAsync());
        }

        await using var other = await RawClient.ConnectAsync(address, IPAddress.Parse("127.0.0.2"));
        await AnswersAsync(other);
        await AnswersAsync(first);

        await second.DisposeAsync();
        await Eventually.TrueAsync(() => IsServedAsync(address), "room for another connection of the client");
    }

    /// <summary>As after a restart. Linux drops connections that do not fit the queue, and a dropped one waits for a second or more.</summary>
    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_thousand_clients_connect_at_once_while_the_process_is_busy()
    {
        const int Clients = 1_000;
        Assert.SkipUnless(int.Parse(File.ReadAllText("/proc/sys/net/core/somaxconn"), CultureInfo.InvariantCulture) > Clients, "this machine allows no longer queue");
        using TemporaryFolder folder = new();
        await using var process = HoldfastProcess.Start(folder.Path, ["serve"], ("HOLDFAST__LISTEN_PORT", "0"), ("HOLDFAST__ADMIN__LISTEN_PORT", "0"));
        var (main, _) = await process.ServingAsync();
        await process.SignalAsync("STOP");

        var clients = await Task.WhenAll(Enumerable.Range(0, Clients).Select(_ => RawClient.ConnectAsync(main)));

        await process.SignalAsync("CONT");
        foreach (var client in clients)
        {
            await client.DisposeAsync();
        }
    }

    /// <summary>On real time, since Kestrel's clock is its own: some ten seconds.</summary>
    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_head_or_a_body_that_does_not_come_is_given_up_and_stores_nothing()
    {
        await using var server = await TestServer.StartAsync();
        await using var head = await RawClient.ConnectAsync(server.Address);
        await using var body = await RawClient.ConnectAsync(server.Address);
        await head.SendTextAsync($"GET {Target} HTTP/1.1\r\nHos");
        await body.SendTextAsync($"POST {Target} HTTP/1.1\r\nHost: t\r\nContent-Length: 100\r\n\r\nabc");

        // Fast at first: its average rate stays high for long.
        await using var lastByte = await RawClient.ConnectAsync(server.Address);
        await lastByte.SendTextAsync($"POST {Target} HTTP/1.1\r\nHost: t\r\nContent-Length: 500001\r\n\r\n{new string('x', 500_000)}");

        var answers = await Task.WhenAll(head.TryReadResponseAsync(), body.TryReadResponseAsync(), lastByte.TryReadResponseAsync());

        Assert.All(answers, answer => Assert.Equal(408, answer?.Status));
        Assert.True(await head.IsClosedAsync());
        Assert.True(await body.IsClosedAsync());
        Assert.Equal(0, server.Store.Count);
        Assert.Equal(404, (await server.SendAsync("GET", Target)).Status);
    }

    private static async Task AnswersAsync(RawClient client)
    {
        await client.SendAsync("GET", Target);
        Assert.Equal(404, (await client.ReadResponseAsync()).Status);
    }

    private static async Task<RawClient> AnsweredAsync(TestServer server)
    {
        var client = await RawClient.ConnectAsync(server.Address);
        await client.SendAsync("GET", Target);
        Assert.Equal(200, (await client.ReadResponseAsync()).Status);
        return client;
    }

    private static async Task<bool> IsServedAsync(Uri address)
    {
        await using var client = await RawClient.ConnectAsync(address);
        try
        {
            await client.SendAsync("GET", Target);
            return await client.TryReadResponseAsync() is not null;
        }
        catch (IOException)
        {
            return false; // closed while we were still sending
        }
    }
}
