using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Holdfast.Access;
using Holdfast.Admin;
using Holdfast.Engines.Cassandra.Cql.Tests.Transport;
using Holdfast.Options;
using Holdfast.Proxying;
using Holdfast.Tests.Configuration;
using Holdfast.Tests.Http;
using Holdfast.Tests.Redis;
using Xunit;

namespace Holdfast.Tests.Proxying;

/// <summary>The sockets of a proxy, on both of its sides.</summary>
public sealed class ProxyServerTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly TestPki _pki = new();
    private readonly LogCapture _log = new();

    public void Dispose()
    {
        _folder.Dispose();
        _pki.Dispose();
        _log.Dispose();
    }

    [Fact]
    public async Task It_listens_on_a_Unix_socket_with_its_mode_beside_the_port()
    {
        await using var instance = await EmbeddedServer.StartAsync();
        var path = _folder.Combine("redis.sock");
        await using var proxy = await StartAsync(instance, $"redis.socket: {path}\nredis.socket_mode: '600'");

        await using var onPort = await RedisSocket.ConnectAsync(proxy.Addresses[0]);
        await using var onSocket = await RedisSocket.ConnectAsync(proxy.Addresses[1]);

        Assert.Equal("+OK\r\n", await onPort.AskAsync("SET", "a", "1"));
        Assert.Equal("$1\r\n1\r\n", await onSocket.AskAsync("GET", "a"));
        Assert.True(
            OperatingSystem.IsWindows() || File.GetUnixFileMode(path) == (UnixFileMode.UserRead | UnixFileMode.UserWrite)
        );
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Its_status_names_a_client_that_writes_with_a_script()
    {
        await using var instance = await EmbeddedServer.StartAsync();
        await using var proxy = await StartAsync(instance, "");
        await using var client = await RedisSocket.ConnectAsync(proxy.Addresses[0]);
        using HttpClient admin = new();

        await Eventually.TrueAsync(
            async () =>
            {
                await client.AskAsync("EVAL", "redis.call('incr', 'n')", "0");
                var json = await admin.GetStringAsync(new Uri(proxy.AdminAddress!, AdminApi.ProxyStatus.Path));
                return JsonSerializer.Deserialize(json, AdminJson.Default.ProxyStatus)!.Writers!.Top is [{ Client: "127.0.0.1" }];
            },
            "the writer"
        );
    }

    [Theory]
    [InlineData("FLUSHDB", false)]
    [InlineData("FLUSHALL", false)]
    [InlineData("FLUSHDB", true)]
    [InlineData("FLUSHALL", true)]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_flush_that_is_turned_off_is_refused_on_every_way(string flush, bool isProxied)
    {
        const string Password = "a password of the application";
        await using var instance = await EmbeddedServer.StartAsync(options =>
            (options.Redis.AllowsFlush, options.Redis.Password) = (false, Password)
        );
        await using var proxy = await StartAsync(instance, "");
        await using var client = await RedisSocket.ConnectAsync(isProxied ? proxy.Addresses[0] : instance.Server.RedisAddress!);
        await client.AskAsync("AUTH", Password);
        await client.AskAsync("SET", "a", "1");

        Assert.Matches("^-NOPERM .*redis.allow_flush", await client.AskAsync(flush, "ASYNC"));
        Assert.Matches("^-.*redis.allow_flush", await client.AskAsync("EVAL", $"return redis.call('{flush}')", "0"));
        await client.AskAsync("MULTI");
        await client.AskAsync(flush);
        Assert.StartsWith("-EXECABORT", await client.AskAsync("EXEC"));

        Assert.Equal(":1\r\n", await client.AskAsync("EXISTS", "a"));
        Assert.Equal(":0\r\n", await client.AskAsync("CLIENT", "KILL", "ID", "999999"));
        Assert.Matches("(?s)redis.allow_flush is false.*sessions end-all", await instance.ReadStatusAsync());
    }

    [Theory]
    [InlineData("/", "data-status=\"proxy/status\"")]
    [InlineData("/admin/history", "\"requests\"")]
    [InlineData("/admin/history/recent", "\"requests\"")]
    [InlineData("/admin/tables", "\"parts\"")]
    [InlineData("/admin/events", "redis://127.0.0.1")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task It_serves_the_status_page_but_not_to_other_sites(string path, string expected)
    {
        await using var instance = await EmbeddedServer.StartAsync();
        await using var proxy = await StartAsync(instance, "");
        using HttpClient admin = new();
        Uri address = new(proxy.AdminAddress!, path);

        Assert.Contains(expected, await admin.GetStringAsync(address, TestContext.Current.CancellationToken));
        admin.DefaultRequestHeaders.Add("Origin", "https://other.example");
        using var refused = await admin.GetAsync(address, TestContext.Current.CancellationToken);
        Assert.Equal(403, (int)refused.StatusCode);
    }

    [Fact]
    public async Task It_shows_its_certificate_to_an_instance_that_demands_one()
    {
        await using var instance = await StartSecureInstanceAsync();
        var (certificate, key) = _pki.Client("proxy");
        await using var proxy = await StartAsync(
            instance,
            $"proxy.tls: {{ca: {_pki.AuthorityPath}, cert: {certificate}, key: {key}, server_name: store.test}}"
        );

        await using var client = await RedisSocket.ConnectAsync(proxy.Addresses[0]);

        Assert.Equal(["+OK", ":2"], await client.PipelineAsync("SET a 1", "INCR a"));
    }

    [Theory]
    [InlineData("proxy.tls: {ca: CA, server_name: other.test}", "certificate")]
    [InlineData("proxy.tls: {server_name: store.test}", "certificate")]
    [InlineData("", "both or neither use TLS")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task An_instance_that_it_cannot_trust_gets_no_command_and_the_log_says_why(string settings, string reason)
    {
        await using var instance = await StartSecureInstanceAsync();
        await using var proxy = await StartAsync(
            instance,
            settings.Replace("CA", _pki.AuthorityPath, StringComparison.Ordinal),
            wait: "0s"
        );
        await Eventually.TrueAsync(() => _log.Text.Contains(reason, StringComparison.Ordinal), reason);

        await using var client = await RedisSocket.ConnectAsync(proxy.Addresses[0]);

        Assert.StartsWith("-LOADING ", await client.AskAsync("AUTH", "secret"), StringComparison.Ordinal);
        Assert.DoesNotContain("secret", _log.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_client_beyond_the_limit_of_connections_is_closed()
    {
        await using var instance = await EmbeddedServer.StartAsync();
        await using var proxy = await StartAsync(instance, "limits.max_connections: 1");
        await using var first = await RedisSocket.ConnectAsync(proxy.Addresses[0]);
        Assert.Equal("+PONG\r\n", await first.AskAsync("PING"));

        await using var second = await RedisSocket.ConnectAsync(proxy.Addresses[0]);

        Assert.True(await second.IsClosedAsync());
    }

    [Theory]
    [InlineData("*1\r\n$x\r\n")]
    [InlineData("*2\r\n$3\r\nGET\r\n:1\r\n")]
    [InlineData("GET \"open\r\n")]
    [InlineData("NOSUCH a\r\n")]
    [InlineData("\r\n*0\r\nGET\r\n")]
    [InlineData("EXEC\r\n")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Bad_input_gets_the_answer_of_an_instance(string bytes)
    {
        await using var instance = await EmbeddedServer.StartAsync();
        await using var proxy = await StartAsync(instance, "");
        await using var direct = await instance.ConnectAsync();
        await using var proxied = await RedisSocket.ConnectAsync(proxy.Addresses[0]);

        await Task.WhenAll(direct.SendAsync(bytes), proxied.SendAsync(bytes));

        Assert.Equal(await direct.ReadReplyAsync(), await proxied.ReadReplyAsync());
    }

    [Theory]
    [InlineData("store", "store:6379")]
    [InlineData("10.0.0.1:6380", "10.0.0.1:6380")]
    [InlineData("[::1]:6380", "::1:6380")]
    [InlineData("::1", "::1:6379")]
    [InlineData("6380", null)]
    [InlineData("store:0", null)]
    [InlineData("redis://store:6379", null)]
    public void An_instance_is_a_host_with_or_without_a_port(string text, string? expected) =>
        Assert.Equal(expected, ProxyOptions.Parse(text) is { } name ? $"{name.Host}:{name.Port}" : null);

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task It_closes_idle_clients_but_no_subscriber()
    {
        await using var instance = await EmbeddedServer.StartAsync();
        await using var proxy = await StartAsync(instance, "redis.idle_timeout: 1");
        await using var subscriber = await SubscribeAsync();
        await using var idle = await RedisSocket.ConnectAsync(proxy.Addresses[0]);

        Assert.True(await idle.IsClosedAsync());

        Assert.Equal("pong here", await subscriber.TellAsync("PING here"));

        async Task<RedisSocket> SubscribeAsync(int attempts = 10)
        {
            try
            {
                var client = await proxy.Addresses[0].SubscribeAsync("SUBSCRIBE news");
                await client.TellAsync("PING");
                return client;
            }
            catch (IOException) when (attempts > 1)
            {
                return await SubscribeAsync(attempts - 1); // the machine has paused before the first command
            }
        }
    }

    [Fact]
    public async Task A_new_link_logs_in_with_the_name_of_the_user()
    {
        var access = _folder.Write("access", AccessList.Format("shop", "shared"u8, "read", [], isPassword: true));
        await using var instance = await EmbeddedServer.StartAsync(options =>
            (options.AccessFile, options.Redis.Password) = (access, "shared")
        );
        await using var proxy = await StartAsync(instance, "");
        await using var client = await RedisSocket.ConnectAsync(proxy.Addresses[0]);
        Assert.Equal("+OK", await client.TellAsync("AUTH shop shared"));
        await using var admin = await instance.ConnectAsync();

        Assert.Equal(["+OK", ":1"], await admin.PipelineAsync("AUTH shared", "CLIENT KILL USER shop"));

        Assert.Equal("$-1", await client.TellAsync("GET k"));
        Assert.StartsWith("-NOPERM", await client.TellAsync("SET k v"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, "-LOADING ")]
    [InlineData("secret", "-NOAUTH ")]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Beyond_loopback_it_lends_its_certificate_to_nobody(string? password, string reply)
    {
        await using var instance = await StartSecureInstanceAsync(password);
        var (certificate, key) = _pki.Client("proxy");
        var options = Reading.Options(
            $$"""
            redis: {listen_address: 192.0.2.1, listen_port: 0, storage_wait: {{(password is null ? "0s" : "3m")}}}
            admin.listen_port: 0
            proxy.to: [store.test]
            proxy.tls: {ca: {{_pki.AuthorityPath}}, cert: {{certificate}}, key: {{key}}, server_name: store.test}
            """
        );

        // The configuration has been judged. The test itself stays on loopback.
        (options.Redis.ListenAddress, options.Proxy.To) = ("127.0.0.1", [instance.Server.RedisAddress!.Authority]);
        await using ProxyServer proxy = new(options, TimeProvider.System, _log);
        await proxy.StartAsync(CancellationToken.None);
        await Eventually.TrueAsync(
            () => password is not null || _log.Text.Contains("Set redis.password on the instance", StringComparison.Ordinal),
            "the remedy"
        );
        await using var client = await RedisSocket.ConnectAsync(proxy.Addresses[0]);

        Assert.StartsWith(reply, await client.AskAsync("SET", "a", "1"), StringComparison.Ordinal);
        if (password is not null)
        {
            Assert.Equal(["+OK", "+OK"], await client.PipelineAsync($"AUTH {password}", "SET a 1"));
        }
    }

    private Task<EmbeddedServer> StartSecureInstanceAsync(string? password = null)
    {
        using var certificate = _pki.Server("store.test");
        using var key = certificate.GetECDsaPrivateKey()!;
        var files = (
            _folder.Write("cert.pem", certificate.ExportCertificatePem()),
            _folder.Write("key.pem", key.ExportPkcs8PrivateKeyPem())
        );
        return EmbeddedServer.StartAsync(options =>
        {
            (options.Service.TlsCertificatePath, options.Service.TlsKeyPath) = files;
            options.Service.TlsClientCaPath = _pki.AuthorityPath;
            options.Redis.Password = password;
        });
    }

    private async Task<ProxyServer> StartAsync(EmbeddedServer instance, string settings, string wait = "3m")
    {
        var options = Reading.Options(
            $"proxy.to: ['{instance.Server.RedisAddress!.Authority}']\nredis.listen_port: 0\nredis.storage_wait: {wait}\nadmin.listen_port: 0\n{settings}\n"
        );
        ProxyServer proxy = new(options, TimeProvider.System, _log);
        await proxy.StartAsync(CancellationToken.None);
        return proxy;
    }
}
