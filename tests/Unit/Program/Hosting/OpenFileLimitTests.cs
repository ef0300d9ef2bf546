using Holdfast.Hosting;
using Holdfast.Tests.Http;
using Xunit;

namespace Holdfast.Tests.Hosting;

/// <summary>Idle connections cannot use up the files that the process may open.</summary>
public sealed class OpenFileLimitTests
{
    private const int OpenFiles = 600;

    [Theory]
    [InlineData(65_536, 64_000)]
    [InlineData(4_096, 2_560)]
    [InlineData(1_024, 512)]
    [InlineData(1, 1)]
    public void Connections_leave_files_for_everything_else(int openFiles, int connections) =>
        Assert.Equal(connections, OpenFileLimit.Room(openFiles));

    [Fact]
    public async Task More_connections_than_files_hurt_nobody_else()
    {
        using TemporaryFolder folder = new();
        await using var process = HoldfastProcess.StartThrough(
            ["prlimit", $"--nofile={OpenFiles / 2}:{OpenFiles}"], folder.Path, ["serve"], ("HOLDFAST__LISTEN_PORT", "0"), ("HOLDFAST__ADMIN__LISTEN_PORT", "0"));
        var (main, _) = await process.ServingAsync();
        List<RawClient> idle = [];
        for (var i = 0; i < OpenFiles + 100; i++)
        {
            idle.Add(await RawClient.ConnectAsync(main));
        }

        // The idle clients have one address, and may have half of the connections.
        await Eventually.TrueAsync(async () => await PostAsync(main, "127.0.0.2") == 201, "a write from another address");
        foreach (var client in idle)
        {
            await client.DisposeAsync();
        }

        await Eventually.TrueAsync(async () => await PostAsync(main, "127.0.0.1") == 201, "a write by the client that had them");
        Assert.Contains("At most 300 client connections instead of 16384: this process may open 600 files", process.Output, StringComparison.Ordinal);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task The_first_requests_load_no_assembly()
    {
        using TemporaryFolder folder = new();
        await using var process = HoldfastProcess.Start(
            folder.Path, ["serve"], ("HOLDFAST__LISTEN_PORT", "0"), ("HOLDFAST__ADMIN__LISTEN_PORT", "0"));
        var (main, _) = await process.ServingAsync();
        var before = Assemblies(process.Id);

        foreach (var method in (string[])["POST", "GET", "HEAD", "DELETE", "GET"])
        {
            await SendAsync(main, method, "127.0.0.1");
        }

        Assert.NotEmpty(before);
        Assert.Equal(before, Assemblies(process.Id));
    }

    private static async Task<int?> PostAsync(Uri main, string from) => (await SendAsync(main, "POST", from))?.Status;

    private static async Task<RawResponse?> SendAsync(Uri main, string method, string from)
    {
        await using var client = await RawClient.ConnectAsync(main, System.Net.IPAddress.Parse(from));
        try
        {
            await client.SendTextAsync($"{method} {TestServer.Base}foo HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1\r\n\r\nx");
            return await client.TryReadResponseAsync(isHead: method == "HEAD");
        }
        catch (IOException)
        {
            return null; // closed while we were still sending
        }
    }

    private static SortedSet<string> Assemblies(int process) =>
    [
        .. File.ReadLines($"/proc/{process}/maps").Select(line => line[(line.LastIndexOf(' ') + 1)..])
            .Where(file => file.EndsWith(".dll", StringComparison.Ordinal)),
    ];
}
