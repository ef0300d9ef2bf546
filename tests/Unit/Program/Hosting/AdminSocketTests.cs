using System.Net;
using System.Net.Sockets;
using Holdfast.Cli;
using Holdfast.Configuration;
using Holdfast.Tests.Http;
using Xunit;

namespace Holdfast.Tests.Hosting;

public sealed class AdminSocketTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly HoldfastOptions _options = TestServer.Options();

    public AdminSocketTests() => _options.Admin.Socket = _folder.Combine("private/admin.sock");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Only_the_owner_can_open_the_socket_and_it_is_gone_after_the_server()
    {
        await using (var server = await TestServer.StartAsync(_options))
        {
            Assert.Equal("600", Convert.ToString((int)File.GetUnixFileMode(_options.Admin.Socket!), 8));
            Assert.Equal(HttpStatusCode.OK, await AskAsync());
            Assert.DoesNotContain("without an admin listener", server.Log, StringComparison.Ordinal);
        }

        Assert.False(File.Exists(_options.Admin.Socket));
    }

    [Fact]
    public async Task The_socket_of_a_dead_process_is_replaced()
    {
        _folder.Write("old", "");
        Directory.CreateDirectory(_folder.Combine("private"));
        File.Move(_folder.Combine("old"), _options.Admin.Socket!); // refuses connections, as the socket of a dead process does
        await using var server = await TestServer.StartAsync(_options);

        Assert.Equal(HttpStatusCode.OK, await AskAsync());
    }

    [Fact]
    public async Task The_socket_of_another_server_and_other_files_are_left_alone()
    {
        await using var first = await TestServer.StartAsync(_options);
        await using var second = await TestServer.StartAsync(_options);

        await second.LogLineAsync($"Serving without an admin listener ({_options.Admin.Socket} belongs to another process");
        Assert.Equal(201, (await second.SendAsync("POST", TestServer.Base + "foo", [1])).Status);
        await second.DisposeAsync();
        Assert.Equal(HttpStatusCode.OK, await AskAsync());

        _options.Admin.Socket = _folder.Write("precious.txt", "mine");
        await using var third = await TestServer.StartAsync(_options);
        Assert.Equal("mine", await File.ReadAllTextAsync(_options.Admin.Socket));
    }

    [Fact]
    public async Task A_server_that_starts_before_the_old_one_has_ended_takes_its_socket_over()
    {
        await using var old = await TestServer.StartAsync(_options);
        await using var successor = await TestServer.StartAsync(_options);

        await old.DisposeAsync();

        await Eventually.TrueAsync(() => Holdfast.Hosting.AdminSocket.Connect(_options.Admin.Socket!) == SocketError.Success, "the socket");
        Assert.Equal(HttpStatusCode.OK, await AskAsync());
    }

    [Fact]
    public async Task A_server_whose_default_admin_port_is_in_use_serves_all_the_same()
    {
        using TcpListener other = new(IPAddress.Loopback, AdminOptions.DefaultPort);
        try
        {
            other.Start();
        }
        catch (SocketException)
        {
            // Another program uses the port. That is the case under test.
        }

        _options.Admin.ListenPort = AdminOptions.DefaultPort;
        await using var server = await TestServer.StartAsync(_options);

        Assert.Null(server.Server.AdminAddress);
        await server.LogLineAsync($"Serving without an admin listener (127.0.0.1:{AdminOptions.DefaultPort}");
        Assert.Equal(201, (await server.SendAsync("POST", TestServer.Base + "foo", [1])).Status);
        Assert.Equal(HttpStatusCode.OK, await AskAsync());
    }

    private async Task<HttpStatusCode> AskAsync()
    {
        using var client = AdminClient.Connect(new AdminListener(null, _options.Admin.Socket!));
        using var answer = await client.GetAsync(new Uri("http://localhost/healthz"));
        return answer.StatusCode;
    }
}
