using System.Net;
using System.Net.NetworkInformation;
using System.Net.Security;
using System.Net.Sockets;
using Holdfast.Configuration;
using Holdfast.Hosting;
using Holdfast.Tests.Configuration;
using Holdfast.Tests.Redis;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Holdfast.Tests.Hosting;

/// <summary>Several addresses, and TLS ports beside plain ones.</summary>
public sealed class ClientPortTests
{
    [Theory]
    [InlineData("localhost", "127.0.0.1 ::1")]
    [InlineData("127.0.0.1", "127.0.0.1")]
    [InlineData("'::1 127.0.0.2'", "127.0.0.2 ::1")]
    [InlineData("127.0.0.1, localhost", "127.0.0.1 ::1")]
    [InlineData("[localhost, 0.0.0.0]", "0.0.0.0 ::1")]
    [InlineData("[0.0.0.0, '[::]']", "::")]
    [InlineData("[localhost, '::*']", "127.0.0.1 ::")]
    public void Each_address_is_bound_once_and_the_shown_configuration_has_them_all(string written, string bound)
    {
        var shown = string.Join('\n', Reading.Load($"redis.listen_address: {written}").Show().Select(line => line.Setting));

        Assert.Equal(bound, string.Join(' ', ListenAddress.ResolveAll(Reading.Options(shown).Redis.ListenAddress)));
    }

    [Theory]
    [InlineData("listen_address: []", "found 0")]
    [InlineData("listen_address: ' '", "found 0")]
    [InlineData("listen_address: [localhost, '']", "expected one or more")]
    [InlineData("{listen_address: [127.0.0.2, localhost], redis.listen_port: 8080}", "a port each")]
    [InlineData("redis.tls_port: 1", "without tls.cert")]
    [InlineData("http.tls_port: 1", "without tls.cert")]
    [InlineData("redis.sentinel_tls_port: 1", "without redis.tls_port")]
    [InlineData("{tls: {cert: c, key: k}, redis: {listen_port: 1, tls_port: 1}}", "a port each")]
    [InlineData("{tls: {cert: c, key: k, client_ca: a}, redis: {listen_port: 1, tls_port: 2}}", "closed the plain port")]
    [InlineData("{tls: {cert: c, key: k, client_ca: a}, http.tls_port: 2}", "closed the plain port")]
    public void A_listener_that_cannot_work_is_an_error(string yaml, string error) =>
        Assert.Contains(error, Assert.Single(Reading.Problems(yaml)), StringComparison.Ordinal);

    [Theory]
    [InlineData("redis: {listen_port: 1, tls_port: 2}", "set http.tls_port too")]
    [InlineData("redis: {listen_port: 1, tls_port: 2}, http.tls_port: 3", "^$")]
    [InlineData("redis: {listen_address: localhost, tls_port: 2}", "^$")]
    public void An_operator_who_forgets_the_HTTP_clients_is_warned(string yaml, string warning) =>
        Assert.Matches(warning, string.Concat(Reading.Load($"{{tls: {{cert: c, key: k}}, {yaml}}}").Warnings));

    [Fact]
    public async Task All_addresses_share_one_port()
    {
        await using var server = await EmbeddedServer.StartAsync(options =>
            options.Service.ListenAddress = options.Redis.ListenAddress = "127.0.0.78,127.0.0.79"
        );

        await using var client = await RedisSocket.ConnectAsync(new($"redis://127.0.0.79:{server.Server.RedisAddress!.Port}"));
        Assert.Equal("+OK", await client.TellAsync("SET k v"));
        var answer = await Http.RawClient.SendOnceAsync(
            new($"http://127.0.0.79:{server.Server.Address.Port}"),
            "GET",
            "/sessions/v1/k"
        );
        Assert.Equal("v", answer.Text);
    }

    [Fact]
    public async Task Localhost_includes_IPv6_unless_another_program_has_that_port()
    {
        var own = NetworkInterface.GetAllNetworkInterfaces().SelectMany(network => network.GetIPProperties().UnicastAddresses);
        Assert.SkipUnless(own.Any(one => one.Address.Equals(IPAddress.IPv6Loopback)), "This machine has no ::1.");
        var (free, taken) = (Ports.Free(), Ports.Free());
        using TcpListener other = new(IPAddress.IPv6Loopback, taken);
        other.Start();

        await using var server = await EmbeddedServer.StartAsync(options =>
            (options.Redis.ListenPort, options.Service.ListenAddress, options.Service.ListenPort) = (free, "localhost", taken)
        );

        await using var client = await RedisSocket.ConnectAsync(new($"redis://[::1]:{free}"));
        Assert.Equal("+OK", await client.TellAsync("SET k v"));
        Assert.Equal("v", (await server.SendAsync("GET", "k")).Text);
        await Eventually.TrueAsync(
            () => server.Log.Contains($"Another program listens on [::1]:{taken}", StringComparison.Ordinal),
            "the warning"
        );
    }

    [Fact]
    public void The_wildcard_of_IPv6_in_a_redis_conf_takes_no_client_of_IPv4()
    {
        Assert.SkipUnless(Socket.OSSupportsIPv6, "This machine has no IPv6.");
        RedisTranslation redis = new(new(["--bind", "::"]), isContainer: true);
        var options = ConfigurationLoader.Load("none", () => Stream.Null, new Dictionary<string, string>(), redis: redis).Options;
        var address = Assert.Single(new ClientPort("Redis", options.Redis.ListenAddress, 0, null, TimeProvider.System).Wanted);

        using var socket = ListeningSockets.Bind(address);

        var bound = (IPEndPoint)socket.LocalEndPoint!;
        Assert.Equal((IPAddress.IPv6Any, false), (bound.Address, socket.DualMode));
        Assert.True(IPv6OnlyEndPoint.Fits(socket, new IPv6OnlyEndPoint(bound.Port)));
        Assert.False(IPv6OnlyEndPoint.Fits(socket, bound));
    }

    [Theory]
    [InlineData(SocketError.AddressFamilyNotSupported)]
    [InlineData(SocketError.AddressNotAvailable)]
    public async Task Only_the_loopback_of_IPv6_may_be_missing_and_only_beside_another_address(SocketError error)
    {
        Assert.Null(await BindLastAsync("localhost"));
        await Assert.ThrowsAsync<SocketException>(() => BindLastAsync("::1"));
        await Assert.ThrowsAsync<SocketException>(() => BindLastAsync("127.0.0.1,127.0.0.2"));

        async Task<IConnectionListener?> BindLastAsync(string hosts)
        {
            ClientPort port = new("Redis", hosts, 0, null, TimeProvider.System);
            return await port.TryBindAsync(
                port.Wanted[^1],
                new FailingSockets(error),
                NullLogger.Instance,
                CancellationToken.None
            );
        }
    }

    [Fact]
    public async Task Plain_and_TLS_ports_serve_the_same_sessions_and_each_Sentinel_names_its_own_kind()
    {
        using TemporaryFolder folder = new();
        var (certificate, key, sentinel) = (folder.Combine("cert.pem"), folder.Combine("key.pem"), Ports.Free());
        var thumbprint = TestCertificate.Write(certificate, key);
        await using var server = await EmbeddedServer.StartAsync(
            options =>
            {
                (options.Service.TlsCertificatePath, options.Service.TlsKeyPath, options.Service.TlsPort) = (certificate, key, 0);
                (options.Redis.TlsPort, options.Redis.SentinelPort, options.Redis.SentinelTlsPort) = (0, 0, sentinel);
            },
            new Microsoft.Extensions.Time.Testing.FakeTimeProvider()
        );
        var addresses = server.Server.RedisAddresses;
        await using var plain = await server.ConnectAsync();
        await using var secure = await ConnectWithTlsAsync(addresses[1].Port);
        await using var https = await ConnectWithTlsAsync(server.Server.HttpAddresses.Last().Port);

        Assert.Equal("+OK", await plain.TellAsync("SET k v"));
        Assert.Equal("v", await secure.TellAsync("GET k"));
        Assert.Equal("v", (await server.SendAsync("GET", "k")).Text);
        await https.SendAsync("GET /sessions/v1/k HTTP/1.1\r\nHost: localhost\r\n\r\n");
        Assert.Equal("HTTP/1.1 200 OK", await https.HearAsync());
        Assert.Matches($@"Redis port {addresses[0].Port} .plain\W+connections\W+1", await server.ReadStatusAsync());

        const string Question = "SENTINEL get-master-addr-by-name mymaster";
        await using var plainSentinel = await RedisSocket.ConnectAsync(new($"redis://{server.Server.SentinelAddress}"));
        await using var secureSentinel = await ConnectWithTlsAsync(sentinel);
        Assert.Equal($"127.0.0.1 {addresses[0].Port}", await plainSentinel.TellAsync(Question));
        Assert.Equal($"127.0.0.1 {addresses[1].Port}", await secureSentinel.TellAsync(Question));

        async Task<RedisSocket> ConnectWithTlsAsync(int port)
        {
            Socket socket = new(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(IPAddress.Loopback, port);
            SslStream stream = new(new NetworkStream(socket, ownsSocket: true), false, (_, presented, _, _) =>
                presented!.GetCertHashString() == thumbprint
            );
            await stream.AuthenticateAsClientAsync("holdfast.test");
            return new(stream);
        }
    }

    private sealed class FailingSockets(SocketError error) : IConnectionListenerFactory
    {
        public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
            throw new SocketException((int)error);
    }
}
