using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Holdfast.Configuration;
using Holdfast.Engines.Cassandra.Cql.Tests.Transport;
using Holdfast.Tests.Http;
using Holdfast.Tests.Redis;
using Xunit;

namespace Holdfast.Tests.Hosting;

/// <summary>With <c>tls.client_ca</c>, sessions need a certificate of that authority.</summary>
public sealed class ClientCertificateTests : IDisposable
{
    private const string Session = TestServer.Base + "k";
    private const string Answered = "HTTP/1.1 404 Not Found";
    private const string NotAuthorized = "HTTP/1.1 401 Unauthorized";
    private const string NoLogin = "-NOAUTH Authentication required";

    private readonly TemporaryFolder _folder = new();
    private readonly TestPki _pki = new();

    public void Dispose()
    {
        _folder.Dispose();
        _pki.Dispose();
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Sessions_need_a_valid_certificate_and_health_checks_do_not()
    {
        await using var server = await TestServer.StartAsync(Options());
        using var valid = _pki.ClientCertificate("wiki");
        using var expired = _pki.ClientCertificate("wiki", isExpired: true);
        using TestPki otherPki = new();
        using var foreign = otherPki.ClientCertificate("wiki");

        Assert.Equal(Answered, await GetAsync(server, Session, valid));
        Assert.Equal("+PONG", await PingAsync(server, valid));
        Assert.Equal(NotAuthorized, await GetAsync(server, Session, null));
        Assert.Equal(NoLogin, await PingAsync(server, null));
        Assert.Equal("HTTP/1.1 200 OK", await GetAsync(server, "/healthz", null));
        Assert.Equal("HTTP/1.1 200 OK", await GetAsync(server, "/readyz", null));
        foreach (var refused in (X509Certificate2[])[expired, foreign])
        {
            Assert.Equal("", await GetAsync(server, Session, refused));
            Assert.Equal("", await PingAsync(server, refused));
        }

        await server.LogLineAsync($"Anybody who reaches 127.0.0.1:{server.Address.Port} or 127.0.0.1:{server.Server.RedisAddress!.Port} with a certificate of tls.client_ca");
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task An_access_file_gives_rights_by_certificate_name_and_a_token_needs_a_certificate_too()
    {
        var options = Options();
        var hash = Convert.ToHexStringLower(SHA256.HashData("secret"u8));
        options.AccessFile = _folder.Write("access", $"wiki cert:wiki read k\ntoken sha256:{hash} read *\n");
        await using var server = await TestServer.StartAsync(options);
        using var listed = _pki.ClientCertificate("wiki");
        using var unlisted = _pki.ClientCertificate("other");

        Assert.Equal(Answered, await GetAsync(server, Session, listed));
        Assert.Equal("HTTP/1.1 403 Forbidden", await GetAsync(server, TestServer.Base + "other", listed));
        Assert.Equal("+PONG", await PingAsync(server, listed));
        Assert.Equal(NotAuthorized, await GetAsync(server, Session, unlisted));
        Assert.Equal(NoLogin, await PingAsync(server, unlisted));
        Assert.Equal(Answered, await GetAsync(server, Session, unlisted, "Authorization: Bearer secret\r\n"));
        Assert.Equal(NotAuthorized, await GetAsync(server, Session, null, "Authorization: Bearer secret\r\n"));
        Assert.Equal(NotAuthorized, await GetAsync(server, Session, listed, "Authorization: Bearer guess\r\n"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_new_authority_replaces_the_old_one_and_a_broken_file_does_not()
    {
        var options = Options();
        var path = options.Service.TlsClientCaPath = _folder.Write("ca.pem", File.ReadAllText(_pki.AuthorityPath));
        await using var server = await TestServer.StartAsync(options);
        using TestPki next = new();
        using var oldClient = _pki.ClientCertificate("wiki");
        using var newClient = next.ClientCertificate("wiki");
        Assert.Equal((Answered, ""), (await GetAsync(server, Session, oldClient), await GetAsync(server, Session, newClient)));

        File.Copy(next.AuthorityPath, path, overwrite: true);
        server.Server.Reload();
        Assert.Equal(("", Answered), (await GetAsync(server, Session, oldClient), await GetAsync(server, Session, newClient)));

        File.WriteAllText(path, "");
        server.Server.Reload();
        await server.LogLineAsync($"The certificates cannot be reloaded (tls.client_ca ({path}) cannot be used: it has no certificate)");
        Assert.Equal(("", Answered), (await GetAsync(server, Session, oldClient), await GetAsync(server, Session, newClient)));
    }

    [Fact]
    public async Task A_key_that_does_not_match_the_certificate_is_not_reloaded()
    {
        var options = Options();
        await using var server = await TestServer.StartAsync(options);
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256), other = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var renewed = new CertificateRequest("CN=holdfast.test", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(100));
        File.WriteAllText(options.Service.TlsCertificatePath!, renewed.ExportCertificatePem());
        File.WriteAllText(options.Service.TlsKeyPath!, other.ExportPkcs8PrivateKeyPem());

        server.Server.Reload();

        var line = await server.LogLineAsync("The certificates cannot be reloaded (tls.cert");
        Assert.Contains("the key belongs to another certificate", $"{line}", StringComparison.Ordinal);
        Assert.Equal("HTTP/1.1 200 OK", await GetAsync(server, "/healthz", null));
    }

    [Fact]
    public async Task An_authority_without_its_root_certificate_is_refused()
    {
        var options = Options();
        var (client, intermediate) = _pki.ClientOfIntermediate("wiki");
        using (client)
        using (intermediate)
        {
            options.Service.TlsClientCaPath = _folder.Write("ca.pem", intermediate.ExportCertificatePem());
        }

        var refused = await Assert.ThrowsAsync<IOException>(() => TestServer.StartAsync(options));

        Assert.Contains("it has no root certificate", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task A_client_with_an_intermediate_certificate_can_connect_again()
    {
        await using var server = await TestServer.StartAsync(Options());
        var (client, intermediate) = _pki.ClientOfIntermediate("wiki");
        using (client)
        using (intermediate)
        {
            var context = SslStreamCertificateContext.Create(client, [intermediate], offline: true);
            for (var connection = 0; connection < 3; connection++)
            {
                Assert.Equal(Answered, await AskAsync(server.Address, $"GET {Session} HTTP/1.1\r\nHost: test\r\n\r\n", context));
            }
        }
    }

    [Fact]
    public async Task Metrics_have_the_expiry_of_each_certificate()
    {
        var options = Options();
        await using var server = await TestServer.StartAsync(options);

        var metrics = (await server.AdminAsync("/metrics")).Text;

        foreach (var (setting, path) in ((string, string)[])[("tls.cert", options.Service.TlsCertificatePath!), ("tls.client_ca", _pki.AuthorityPath)])
        {
            using var certificate = X509CertificateLoader.LoadCertificateFromFile(path);
            var expiry = new DateTimeOffset(certificate.NotAfter).ToUnixTimeSeconds();
            Assert.Contains($"holdfast_certificate_expiry_timestamp_seconds{{setting=\"{setting}\"}} {expiry}", metrics, StringComparison.Ordinal);
        }
    }

    private static Task<string> GetAsync(TestServer server, string path, X509Certificate2? certificate, string headers = "") =>
        AskAsync(server.Address, $"GET {path} HTTP/1.1\r\nHost: test\r\n{headers}\r\n", ContextOf(certificate));

    private static Task<string> PingAsync(TestServer server, X509Certificate2? certificate) =>
        AskAsync(server.Server.RedisAddress!, RedisSocket.Encode("PING"), ContextOf(certificate));

    private static SslStreamCertificateContext? ContextOf(X509Certificate2? certificate) =>
        certificate is null ? null : SslStreamCertificateContext.Create(certificate, null, offline: true);

    /// <summary>Returns the first line of the answer; empty if the server closed the connection.</summary>
    private static async Task<string> AskAsync(Uri address, string request, SslStreamCertificateContext? certificate)
    {
        using TcpClient client = new();
        await client.ConnectAsync(address.Host, address.Port);
        await using SslStream stream = new(client.GetStream(), leaveInnerStreamOpen: false, (_, shown, _, _) => shown is not null);
        try
        {
            await stream.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
            {
                TargetHost = "holdfast.test",
                ClientCertificateContext = certificate,
            });
            await stream.WriteAsync(Encoding.ASCII.GetBytes(request));
            using StreamReader reader = new(stream);
            return await reader.ReadLineAsync().WithinLimitAsync() ?? "";
        }
        catch (Exception refused) when (refused is IOException or AuthenticationException)
        {
            return "";
        }
    }

    private HoldfastOptions Options()
    {
        var options = RedisCommandTests.Options();
        var service = options.Service;
        (service.TlsCertificatePath, service.TlsKeyPath, service.TlsClientCaPath) = (_folder.Combine("cert.pem"), _folder.Combine("key.pem"), _pki.AuthorityPath);
        TestCertificate.Write(service.TlsCertificatePath, service.TlsKeyPath);
        return options;
    }
}
