using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Engines.Postgres;
using Holdfast.Storage;
using Xunit;
using static Holdfast.Storage.Contract.EntryCalls;

namespace Holdfast.Acceptance.Postgres;

/// <summary>The server knows only the root of the certificate with which Holdfast logs in.</summary>
public sealed class ClientCertificateTests
{
    private readonly DateTimeOffset _now = TimeProvider.System.GetUtcNow();

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Each_login_reads_the_files_and_sends_the_intermediate_certificate()
    {
        await using RealPostgres server = await RealPostgres.StartPrimaryAsync();
        using TemporaryFolder folder = ServerUser.CreateFolder();
        await File.WriteAllTextAsync(
            Path.Combine(server.Data, "pg_hba.conf"),
            "host all admin 127.0.0.1/32 trust\nhostssl all holdfast 127.0.0.1/32 cert\n",
            TestContext.Current.CancellationToken
        );
        await ReplaceCertificatesAsync(server, folder, "first");
        await using PostgresSessionStore store = await Stores.OpenAsync(
            $"{RealPostgres.UrlOf(server.Address)}?sslmode=verify-ca&sslrootcert={folder.Combine("server.crt")}"
                + $"&sslcert={folder.Combine("client.crt")}&sslkey={folder.Combine("client.key")}"
        );

        await ReplaceCertificatesAsync(server, folder, "second");

        Assert.Equal(StoreStatus.Ok, await store.Commit(Put(Key("a"), "v")));
        Assert.Equal("/CN=second intermediate", await server.AskAsync("SELECT min(issuer_dn) FROM pg_stat_ssl"));
    }

    [Fact]
    [Trait(TestRun.Trait, TestRun.Ci)]
    public async Task Without_sslmode_a_named_authority_refuses_the_certificate_of_another_host()
    {
        await using RealPostgres server = await RealPostgres.StartPrimaryAsync();
        using TemporaryFolder folder = ServerUser.CreateFolder();
        await ReplaceCertificatesAsync(server, folder, "first");

        await using HoldfastProcess holdfast = await HoldfastProcess.StartUnreadyOnPostgresAsync(
            $"{RealPostgres.UrlOf(server.Address)}?sslrootcert={folder.Combine("server.crt")}"
        );

        await Eventually.TrueAsync(() => holdfast.Output.Contains("must name the host", StringComparison.Ordinal), "the remedy");
        Assert.Equal("True", await server.AskAsync("SELECT to_regclass('holdfast_entries') IS NULL"));
    }

    private async Task ReplaceCertificatesAsync(RealPostgres server, TemporaryFolder folder, string name)
    {
        using X509Certificate2 root = Issue($"{name} root", issuer: null, isAuthority: true);
        using X509Certificate2 intermediate = Issue($"{name} intermediate", root, isAuthority: true);
        using X509Certificate2 client = Issue("holdfast", intermediate, isAuthority: false);
        using ECDsa key = client.GetECDsaPrivateKey()!;
        folder.Write("root.crt", root.ExportCertificatePem());
        folder.Write("client.crt", $"{client.ExportCertificatePem()}\n{intermediate.ExportCertificatePem()}");
        folder.Write("client.key", key.ExportPkcs8PrivateKeyPem());
        TestCertificate.Write(folder.Combine("server.crt"), folder.Combine("server.key"));
        using ForeignProgram copy = ServerUser.Start(
            folder.Path,
            "install",
            "-m",
            "600",
            "root.crt",
            "server.crt",
            "server.key",
            server.Data
        );
        Assert.Equal(0, await copy.ExitCodeAsync(CancellationToken.None));
        await server.RestartWithAsync("ssl = on", "ssl_ca_file = 'root.crt'");
    }

    private X509Certificate2 Issue(string name, X509Certificate2? issuer, bool isAuthority)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(isAuthority, false, 0, critical: true));
        if (issuer is null)
        {
            return request.CreateSelfSigned(_now.AddDays(-1), _now.AddDays(1));
        }

        using X509Certificate2 issued = request.Create(issuer, _now.AddDays(-1), _now.AddDays(1), [1]);
        return issued.CopyWithPrivateKey(key);
    }
}
