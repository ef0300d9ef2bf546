using System.Globalization;
using Xunit;

namespace Holdfast.Tests.Http;

/// <summary>Clients that send half a body, or do not read their answer, cannot fill the memory, and keep nobody else from being served.</summary>
public sealed class BufferBudgetTests
{
    private const int Mebibyte = 1024 * 1024;
    private const string Small = TestServer.Base + "small";
    private const string Large = TestServer.Base + "large";

    [Fact]
    public async Task Without_room_only_large_bodies_are_refused()
    {
        var options = TestServer.Options();
        options.Limits.MaxBufferedBytes = 4 * Mebibyte;
        await using var server = await TestServer.StartAsync(options);
        List<RawClient> clients = [];
        for (var i = 0; i < 8; i++)
        {
            clients.Add(await RawClient.ConnectAsync(server.Address));
            await TrySendAsync(clients[i], AllButTheLastByte(i, Mebibyte));
        }

        // Four bodies fit at most.
        await Eventually.TrueAsync(async () => await LimitHitsAsync(server) >= 4, "refused bodies");
        Assert.Equal(201, (await server.SendAsync("POST", Small, new byte[16 * 1024])).Status);
        Assert.Equal(200, (await server.SendAsync("GET", Small)).Status);

        List<RawResponse?> answers = [];
        foreach (var client in clients)
        {
            await TrySendAsync(client, [1]);
            answers.Add(await client.TryReadResponseAsync());
            await client.DisposeAsync();
        }

        // 408 is for a body that this test was too slow to complete.
        Assert.All(answers, answer => Assert.Contains(answer?.Status, new int?[] { 201, 503, 408 }));
        Assert.All(answers.Where(answer => answer?.Status == 503), answer =>
        {
            Assert.Equal("1", answer!["Retry-After"]);
            Assert.Equal("close", answer["Connection"]);
        });
        Assert.Equal(answers.Count(answer => answer?.Status == 201) + 1, server.Store.Count);
        await Eventually.TrueAsync(async () => (await server.SendAsync("POST", Large, new byte[Mebibyte])).Status == 201, "room again");
    }

    [Fact]
    public async Task Without_room_only_large_answers_are_refused()
    {
        // More than the sockets' own buffers take.
        const int ValueBytes = 12 * Mebibyte;
        var options = TestServer.Options();
        options.Limits.MaxValueBytes = ValueBytes;
        options.Limits.MaxBufferedBytes = 2 * ValueBytes;
        await using var server = await TestServer.StartAsync(options);
        Assert.Equal(201, (await server.SendAsync("POST", Large, new byte[ValueBytes])).Status);
        Assert.Equal(201, (await server.SendAsync("POST", Small, new byte[16 * 1024])).Status);
        await using var first = await RawClient.ConnectAsync(server.Address);
        await using var second = await RawClient.ConnectAsync(server.Address);
        foreach (var client in (RawClient[])[first, second])
        {
            await client.SendAsync("GET", Large);
            Assert.Equal(200, await client.ReadStatusAsync());
        }

        var refused = await server.SendAsync("GET", Large);

        Expect.Problem(refused, 503, Large);
        Assert.Equal("1", refused["Retry-After"]);
        Assert.Null(refused["Holdfast-TTL"]);
        Assert.Equal(200, (await server.SendAsync("GET", Small)).Status);
        Assert.Equal(200, (await server.SendAsync("HEAD", Large)).Status);
        Assert.Equal(1, await LimitHitsAsync(server));

        await first.DisposeAsync();
        await Eventually.TrueAsync(
            async () =>
            {
                await using var next = await RawClient.ConnectAsync(server.Address);
                await next.SendAsync("GET", Large);
                return await next.ReadStatusAsync() == 200;
            },
            "room again");
    }

    /// <summary>Without the budget, the process would hold all of the bodies.</summary>
    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Half_sent_bodies_do_not_fill_the_memory()
    {
        const int Clients = 600;
        using TemporaryFolder folder = new();
        await using var process = HoldfastProcess.Start(
            folder.Path, ["serve"], ("HOLDFAST__LISTEN_PORT", "0"), ("HOLDFAST__ADMIN__LISTEN_PORT", "0"), ("HOLDFAST__LIMITS__MAX_BUFFERED_BYTES", "32MiB"));
        var (main, _) = await process.ServingAsync();
        List<RawClient> clients = [];
        for (var i = 0; i < Clients; i++)
        {
            clients.Add(await RawClient.ConnectAsync(main));
        }

        await Task.WhenAll(clients.Select((client, i) => TrySendAsync(client, AllButTheLastByte(i, Mebibyte))));

        Assert.InRange(MostMemory(process.Id), 1, Clients * Mebibyte / 2);
        foreach (var client in clients)
        {
            await client.DisposeAsync();
        }
    }

    private static byte[] AllButTheLastByte(int number, int length) =>
    [
        .. System.Text.Encoding.ASCII.GetBytes($"POST {TestServer.Base}half{number} HTTP/1.1\r\nHost: localhost\r\nContent-Length: {length}\r\n\r\n"),
        .. new byte[length - 1],
    ];

    private static async Task TrySendAsync(RawClient client, byte[] bytes)
    {
        try
        {
            await client.SendBytesAsync(bytes);
        }
        catch (IOException)
        {
            // Refused and closed while we were still sending.
        }
    }

    private static async Task<int> LimitHitsAsync(TestServer server)
    {
        const string Name = "holdfast_limit_hits_total{limit=\"max_buffered_bytes\"} ";
        var line = (await server.AdminAsync("/metrics")).Text.Split('\n').Single(line => line.StartsWith(Name, StringComparison.Ordinal));
        return int.Parse(line[Name.Length..].Split(' ')[0], CultureInfo.InvariantCulture);
    }

    /// <summary>The most that the process ever had in memory, in bytes.</summary>
    private static long MostMemory(int process)
    {
        var line = File.ReadLines($"/proc/{process}/status").Single(line => line.StartsWith("VmHWM:", StringComparison.Ordinal));
        return long.Parse(line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[^2], CultureInfo.InvariantCulture) * 1024;
    }
}
