using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Acceptance.Redis.Comparison;
using Xunit;
using static Holdfast.Acceptance.Move.Moves;

namespace Holdfast.Acceptance.Move;

/// <summary>Old stores as hosts and providers set them up.</summary>
[Trait(TestRun.Trait, TestRun.Long)]
public sealed class SourceTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task It_moves_from_a_Unix_socket()
    {
        var socket = _folder.Combine("redis.sock");
        Assert.Contains("may open its socket", (await CheckAsync($"unix://{socket}", ("HOLDFAST__MOVE__TIMEOUT", "2s"))).Output);
        using var redis = await RealRedis.StartAsync("--unixsocket", socket);
        await redis.Address.AskAsync("SET alice in");
        await using var holdfast = await StartEmbeddedAsync(_folder, $"unix://{socket}");

        Assert.Contains("done, with 1 keys", await holdfast.FinishAsync());
    }

    [Fact]
    public async Task A_self_signed_certificate_is_accepted_by_its_fingerprint_alone()
    {
        var (certificate, key, port) = (_folder.Combine("redis.crt"), _folder.Combine("redis.key"), Ports.Free());
        TestCertificate.Write(certificate, key);
        using var redis = await RealRedis.StartAsync(
            "--tls-port",
            $"{port}",
            "--tls-cert-file",
            certificate,
            "--tls-key-file",
            key,
            "--tls-auth-clients",
            "no"
        );
        using var parsed = X509CertificateLoader.LoadCertificateFromFile(certificate);
        var (url, fingerprint) = ($"rediss://127.0.0.1:{port}", parsed.GetCertHash(HashAlgorithmName.SHA256));

        Assert.Contains($"fingerprint is {Convert.ToHexString(fingerprint)}", (await CheckAsync(url)).Output);
        Assert.Contains(
            "is not that of move.tls.fingerprint",
            (await CheckAsync(url, ("HOLDFAST__MOVE__TLS__FINGERPRINT", new string('0', 64)))).Output
        );
        Assert.Equal(
            0,
            (
                await CheckAsync(url, ("HOLDFAST__MOVE__TLS__FINGERPRINT", BitConverter.ToString(fingerprint).Replace('-', ':')))
            ).ExitCode
        );
    }

    [Fact]
    public async Task A_rotated_password_file_is_read_at_the_next_connection()
    {
        using var redis = await RealRedis.StartAsync();
        await redis.Address.AskAsync("SET alice in", "ACL SETUSER mover on >first ~* +@all");
        var file = _folder.Write("password", "first\n");
        await using var holdfast = await StartEmbeddedAsync(
            _folder,
            $"redis://mover:@{redis.Address.Authority}",
            ("HOLDFAST__MOVE__PASSWORD_FILE", file)
        );

        _folder.Write("password", "second\n");
        await redis.Address.AskAsync("ACL SETUSER mover resetpass >second", "CLIENT KILL USER mover");
        await redis.UntilAsync("user=mover", "CLIENT", "LIST");

        Assert.Equal(Bulk("in"), await holdfast.Redis!.AskAsync("GET alice"));
    }

    [Fact]
    public async Task One_change_of_a_hash_leaves_the_TTLs_of_other_fields_and_their_loss_is_announced()
    {
        using var redis = await RealRedis.StartNewerAsync();
        await redis.Address.AskAsync(
            "HSET h token t count 1 name old plain p",
            "HEXPIREAT h 9000000000 FIELDS 3 token count name"
        );
        var (exitCode, report) = await CheckAsync($"redis://{redis.Address.Authority}");
        Assert.Equal(1, exitCode);
        Assert.Contains("1 key of database 0: fields of the hash have TTLs", report);
        await using var holdfast = await StartEmbeddedAsync(_folder, redis.Address);

        await holdfast.Redis!.AskAsync("HSET h name new", "HINCRBY h count 1", "HDEL h plain");

        Assert.Equal(
            "*4\r\n:9000000000\r\n:9000000000\r\n:-1\r\n:-2\r\n",
            await redis.Address.AskAsync("HEXPIRETIME h FIELDS 4 token count name plain")
        );
        Assert.Contains("warning: Fields of some hashes have TTLs", await holdfast.FinishAsync());
    }
}
