using Xunit;

namespace Holdfast.Tests.Http;

/// <summary>A web page in a browser on the same machine cannot use the store.</summary>
public sealed class CrossSiteGuardTests
{
    private const string Target = TestServer.Base + "foo";

    [Theory]
    [InlineData("GET", Target)]
    [InlineData("POST", Target)]
    [InlineData("DELETE", Target)]
    [InlineData("GET", "/metrics")]
    public async Task A_request_with_an_Origin_is_answered_403_and_changes_nothing(string method, string target)
    {
        await using var server = await TestServer.StartAsync();
        await server.SendAsync("POST", Target, "mine"u8.ToArray());

        foreach (var origin in (string[])["http://example.org", "null", ""])
        {
            Expect.Problem(
                await server.SendAsync(method, target, method == "POST" ? "theirs"u8.ToArray() : null, $"Origin: {origin}"), 403, target);
        }

        Assert.Equal("mine", (await server.SendAsync("GET", Target)).Text);
    }

    [Theory]
    [InlineData("localhost", 404)]
    [InlineData("LOCALHOST:8080", 404)]
    [InlineData("127.0.0.1:8080", 404)]
    [InlineData("127.9.9.9", 404)]
    [InlineData("[::1]:8080", 404)]
    [InlineData("host.docker.internal:8080", 404)]
    [InlineData("Host.Containers.Internal", 404)]
    [InlineData("host.docker.internal.example.org", 403)]
    [InlineData("other.docker.internal", 403)]
    [InlineData("example.org", 403)]
    [InlineData("localhost.example.org", 403)]
    [InlineData("127.0.0.1.example.org", 403)]
    [InlineData("192.0.2.1", 403)]
    [InlineData("", 403)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Where_only_loopback_is_served_another_Host_is_answered_403(string host, int status)
    {
        var options = TestServer.Options();
        options.Service.OnlyLoopbackHosts = true;
        await using var server = await TestServer.StartAsync(options);

        Expect.Problem(await SendAsync(server.Address, host), status, Target);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Only_without_a_configuration_file_and_on_loopback_the_Host_must_name_loopback()
    {
        using TemporaryFolder folder = new();
        folder.Write("any.yaml", "base_uri: /sessions/v1/\nlisten_port: 0\nstorage: {engine: embedded}\n");
        (string Name, string Value)[] ports = [("HOLDFAST__LISTEN_PORT", "0"), ("HOLDFAST__ADMIN__LISTEN_PORT", "0")];
        foreach (var (arguments, address, status) in ((string[], string, int)[])
            [(["serve"], "127.0.0.1", 403), (["serve"], "0.0.0.0", 404), (["serve", "--config", "any.yaml"], "127.0.0.1", 404)])
        {
            await using var process = HoldfastProcess.Start(folder.Path, arguments, [.. ports, ("HOLDFAST__LISTEN_ADDRESS", address)]);
            var (main, _) = await process.ServingAsync();

            Expect.Problem(await SendAsync(new UriBuilder(main) { Host = "127.0.0.1" }.Uri, "example.org"), status, Target);
        }
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task With_a_configuration_file_a_browser_needs_a_local_Host_and_other_clients_do_not()
    {
        const string Browser = "User-Agent: Mozilla/5.0 (X11; Linux x86_64)\r\nAccept-Language: en-US,en;q=0.9\r\n";
        using TemporaryFolder folder = new();
        folder.Write("any.yaml", "listen_address: 127.0.0.1\nlisten_port: 0\nadmin.listen_port: 0\n");
        await using var process = HoldfastProcess.Start(folder.Path, ["serve", "--config", "any.yaml"]);
        var (main, _) = await process.ServingAsync();

        foreach (var (host, headers, status) in ((string, string, int)[])
        [
            ("example.org", Browser, 403),
            ("example.org", Browser + "Sec-Fetch-Mode: cors\r\nSec-Fetch-Site: same-origin\r\n", 403),
            ("example.org", "User-Agent: node\r\nAccept-Language: *\r\nPriority: u=4\r\n", 403), // a page that imitates Node
            ("example.org", "User-Agent: Mozilla/5.0\r\nAccept-Language: *\r\n", 403),
            ("example.org", "User-Agent: node\r\nAccept-Language:\r\n", 403),
            ("localhost:8080", Browser, 404),
            ("sessions.svc", "User-Agent: node\r\nAccept-Language: *\r\nSec-Fetch-Mode: cors\r\n", 404), // Node 20
            ("sessions.svc", "User-Agent: node\r\nAccept-Language: *\r\n", 404), // Node 26
            ("sessions.svc", "User-Agent: wikimedia/multi-http-client v1.1\r\nX-Forwarded-Proto: https\r\n", 404),
        ])
        {
            Expect.Problem(await SendAsync(main, host, headers), status, Target);
        }
    }

    private static async Task<RawResponse> SendAsync(Uri address, string host, string headers = "")
    {
        await using var client = await RawClient.ConnectAsync(address);
        await client.SendTextAsync($"GET {Target} HTTP/1.1\r\nHost: {host}\r\n{headers}\r\n");
        return await client.ReadResponseAsync();
    }
}
