using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Runtime.Versioning;
using Holdfast.Tests.Configuration;
using Holdfast.Tests.Redis;
using Xunit;

namespace Holdfast.Tests.Hosting;

/// <summary>An instance on a Unix socket, and without HTTP.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class RedisSocketTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private string SocketPath => _folder.Combine("run/redis.sock");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_socket_serves_beside_the_port_in_a_folder_that_clients_may_enter()
    {
        await using var server = await EmbeddedServer.StartAsync(options =>
            (options.Redis.Socket, options.Admin.Socket) = (SocketPath, _folder.Combine("run/admin.sock"))
        );
        await using var onPort = await server.ConnectAsync();
        await using var onSocket = await RedisSocket.ConnectAsync(server.Server.RedisAddresses[1]);

        Assert.Equal("+OK\r\n", await onPort.AskAsync("SET", "a", "1"));
        Assert.Equal("$1\r\n1\r\n", await onSocket.AskAsync("GET", "a"));
        Assert.Equal(["755", "660"], [await StatAsync("%a", _folder.Combine("run")), await StatAsync("%a", SocketPath)]);
    }

    [Fact]
    public async Task Its_clients_need_the_password_and_count_in_the_limit_for_sessions()
    {
        await using var server = await EmbeddedServer.StartAsync(options =>
        {
            (options.Redis.ListenPort, options.Redis.Socket, options.Redis.Password) = (null, SocketPath, "secret");
            options.Limits.MaxConnections = 1;
        });
        await using var first = await server.ConnectAsync();
        Assert.Equal(
            ["-NOAUTH Authentication required", "+OK", "+PONG"],
            await first.PipelineAsync("PING", "AUTH secret", "PING")
        );

        await using var second = await server.ConnectAsync();

        Assert.True(await second.IsClosedAsync());
        await Eventually.TrueAsync(() => server.Log.Contains("from the Unix socket", StringComparison.Ordinal), "the refusal");
    }

    [Theory]
    [InlineData("daemon", "%G")]
    [InlineData("4711", "%g")]
    public async Task The_socket_gets_its_group(string group, string format)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root may give a file to any group");

        await using var server = await EmbeddedServer.StartAsync(options =>
            (options.Redis.Socket, options.Redis.SocketGroup) = (SocketPath, group)
        );

        Assert.Equal(group, await StatAsync(format, SocketPath));
    }

    [Theory]
    [InlineData("run/redis.sock", "no-such-group", "there is no such group")]
    [InlineData("private/redis.sock", "0", "chmod 755")]
    [InlineData("two/levels/redis.sock", null, "does not exist")]
    [InlineData("file", null, "is no socket")]
    public async Task A_socket_that_no_client_could_open_fails_the_start(string path, string? group, string cause)
    {
        Directory.CreateDirectory(
            _folder.Combine("private"),
            UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute
        );
        _folder.Write("file", "text");

        var failure = await Assert.ThrowsAsync<IOException>(() =>
            EmbeddedServer.StartAsync(options =>
                (options.Redis.Socket, options.Redis.SocketGroup) = (_folder.Combine(path), group)
            )
        );

        Assert.Contains(cause, failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Without_HTTP_its_port_is_not_taken_and_commands_still_find_the_instance()
    {
        using TcpListener other = new(IPAddress.Loopback, 0);
        other.Start();
        var (port, admin) = (((IPEndPoint)other.LocalEndpoint).Port, _folder.Combine("admin.sock"));
        await using var server = await EmbeddedServer.StartAsync(options =>
        {
            (options.Service.IsHttpEnabled, options.Service.ListenPort, options.Admin.Socket) = (false, port, admin);
            (options.Redis.ListenPort, options.Redis.Socket) = (null, SocketPath);
        });
        await using var client = await server.ConnectAsync();
        Assert.Equal("+PONG\r\n", await client.AskAsync("PING"));
        var file = _folder.Write("f.yaml", $"{{listen_port: {port}, admin.socket: {admin}}}");

        var status = await HoldfastProcess.RunAsync(_folder.Path, ["status", "--config", file]);

        Assert.True(status.ExitCode == 0, status.Error);
        Assert.Contains($"this instance  unix://{SocketPath}", status.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("http.enabled: false", "no client is served")]
    [InlineData("redis: {listen_port: 1, socket_group: web}", "given without redis.socket")]
    [InlineData("{redis.socket: /s, tls: {cert: c, key: k, client_ca: a}}", "a Unix socket has no TLS")]
    [InlineData("{redis.socket: /run/r.sock, move.from: 'unix:///run/r.sock'}", "this server's own redis.socket")]
    public void Settings_that_cannot_work_together_are_an_error(string yaml, string error) =>
        Assert.Contains(error, Assert.Single(Reading.Problems(yaml)), StringComparison.Ordinal);

    [Fact]
    public void A_socket_alone_is_enough_and_frees_the_HTTP_port_for_Redis()
    {
        Assert.Empty(Reading.Load("{http.enabled: off, redis: {socket: /s, socket_mode: 600, default_ttl: 1h}}").Warnings);
        Assert.Empty(Reading.Load("{http.enabled: off, redis.listen_port: 8080}").Warnings);
    }

    private static async Task<string> StatAsync(string format, string path) =>
        (await Process.RunAndCaptureTextAsync("stat", ["-c", format, path]).WithinLimitAsync()).StandardOutput.Trim();
}
