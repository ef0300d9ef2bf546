using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Acceptance.Move;
using Holdfast.Acceptance.Postgres;
using Holdfast.Acceptance.Redis.Comparison;
using Holdfast.Engines.Cassandra.Cql.Tests.Transport;
using Xunit;

namespace Holdfast.Acceptance;

/// <summary>Each TLS client of the program sends its intermediate certificate to a server that trusts only the root, and takes renewed files.</summary>
[Trait(TestRun.Trait, TestRun.Ci)]
public sealed class ClientChainTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private string Authority => _folder.Combine("ca.pem");

    private string Certificate => _folder.Combine("client.pem");

    private string Key => _folder.Combine("client.key");

    private string ServerCertificate => _folder.Combine("server.crt");

    private string ServerKey => _folder.Combine("server.key");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_move_follows_a_new_authority_and_keeps_it_when_a_file_breaks()
    {
        Renew("first");
        var port = $"{Ports.Free()}";
        using var redis = await RealRedis.StartAsync(
            "--tls-port",
            port,
            "--tls-cert-file",
            ServerCertificate,
            "--tls-key-file",
            ServerKey,
            "--tls-ca-cert-file",
            Authority
        );
        await redis.Address.AskAsync("SET ada in", "SAVE");
        await using var holdfast = await Moves.StartEmbeddedAsync(_folder, $"rediss://127.0.0.1:{port}", SettingsOf("MOVE"));
        Assert.Equal(Moves.Bulk("in"), await holdfast.Redis!.AskAsync("GET ada"));

        Renew("second");
        await redis.RestartAsync();
        await holdfast.Redis!.UntilReplyAsync(Moves.Bulk("in"), "GET ada");

        await File.WriteAllTextAsync(Key, "broken\n");
        await Eventually.TrueAsync(
            async () => (await holdfast.RunAsync("status")).Output.Contains("move.tls is not in use", StringComparison.Ordinal),
            "the warning"
        );
        await redis.RestartAsync();
        await holdfast.Redis!.UntilReplyAsync(Moves.Bulk("in"), "GET ada");
    }

    [Theory]
    [InlineData(
        "CASSANDRA",
        "serve",
        "cassandra: {hosts: [127.0.0.1], port: PORT, keyspace: kask, table: values}\nlisten_address: 127.0.0.1\nlisten_port: 0"
    )]
    [InlineData("PROXY", "proxy", "proxy.to: ['127.0.0.1:PORT']\nredis.listen_port: 0")]
    public async Task New_connections_follow_a_new_authority(string section, string command, string settings)
    {
        Renew("first");
        using TcpListener server = new(IPAddress.Loopback, 0);
        server.Start();
        settings = settings.Replace("PORT", $"{((IPEndPoint)server.LocalEndpoint).Port}", StringComparison.Ordinal);
        var file = _folder.Write(
            "holdfast.yaml",
            $"{settings}\nadmin: {{listen_port: 0, socket: {_folder.Combine("admin.sock")}}}\n"
        );
        await using var holdfast = Testing.HoldfastProcess.Start(_folder.Path, [command, "--config", file], SettingsOf(section));
        await UntilClientAsync("CN=first");

        Renew("second");

        await UntilClientAsync("CN=second");

        Task UntilClientAsync(string name) =>
            Eventually.TrueAsync(
                async () =>
                {
                    Assert.False(holdfast.HasExited, holdfast.Error);
                    return server.Pending() && await AcceptAsync(server) == name;
                },
                name
            );
    }

    [Fact]
    public async Task PostgreSQL_gets_the_intermediate_certificate()
    {
        Renew("holdfast");
        await using var postgres = await RealPostgres.StartPrimaryAsync();
        foreach (var file in (string[])[Authority, ServerCertificate, ServerKey])
        {
            // The server writes the copy, because it must own its key.
            var copy = Path.Combine(postgres.Data, Path.GetFileName(file));
            await postgres.AskAsync(
                $"COPY (SELECT unnest(string_to_array('{await File.ReadAllTextAsync(file)}', chr(10)))) TO '{copy}'"
            );
            File.SetUnixFileMode(copy, UnixFileMode.UserRead);
        }

        await File.WriteAllTextAsync(
            Path.Combine(postgres.Data, "pg_hba.conf"),
            "host all admin 127.0.0.1/32 trust\nhostssl all holdfast 127.0.0.1/32 cert\n"
        );
        await postgres.SetAsync("ssl_ca_file", "ca.pem");
        await postgres.SetAsync("ssl", "on");

        await using var holdfast = await HoldfastProcess.StartOnPostgresAsync(
            $"postgres://holdfast@{postgres.Address}/sessions?sslmode=verify-full&sslrootcert={Authority}&sslcert={Certificate}&sslkey={Key}"
        );

        Assert.Equal(Moves.Ok, await holdfast.Redis!.AskAsync("SET ada in"));
    }

    private (string, string)[] SettingsOf(string section) =>
        [
            ($"HOLDFAST__{section}__TLS__CA", Authority),
            ($"HOLDFAST__{section}__TLS__CERT", Certificate),
            ($"HOLDFAST__{section}__TLS__KEY", Key),
        ];

    /// <summary>Replaces all files with those of a new authority.</summary>
    private void Renew(string client)
    {
        using TestPki pki = new();
        File.WriteAllLines(Authority, File.ReadAllLines(pki.AuthorityPath));
        pki.WriteClientChain(client, Certificate, Key);
        TestPki.WriteChain(ServerCertificate, ServerKey, pki.Server("127.0.0.1"));
    }

    /// <summary>Returns the name of the next client, or null unless both sides trust each other.</summary>
    private async Task<string?> AcceptAsync(TcpListener server)
    {
        using var own = X509Certificate2.CreateFromPemFile(ServerCertificate, ServerKey);
        X509ChainPolicy policy = new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        policy.CustomTrustStore.ImportFromPemFile(Authority);
        using var client = await server.AcceptTcpClientAsync();
        await using SslStream stream = new(client.GetStream());
        try
        {
            await stream.AuthenticateAsServerAsync(
                new SslServerAuthenticationOptions
                {
                    ServerCertificate = own,
                    ClientCertificateRequired = true,
                    CertificateChainPolicy = policy,
                    AllowTlsResume = false,
                }
            );
            return await stream.ReadAsync(new byte[1]) > 0 ? stream.RemoteCertificate!.Subject : null;
        }
        catch (Exception failure) when (failure is AuthenticationException or IOException)
        {
            return null;
        }
    }
}
