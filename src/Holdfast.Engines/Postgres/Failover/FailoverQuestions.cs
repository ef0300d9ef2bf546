using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;

namespace Holdfast.Engines.Postgres.Failover;

/// <summary>The questions to Patroni, etcd and the disk. They need no credentials, and throw nothing.</summary>
internal sealed class FailoverQuestions : IDisposable
{
    /// <summary>Where Debian keeps the data of PostgreSQL.</summary>
    public const string DataFolder = "/var/lib/postgresql";

    private const int MaxAnswerBytes = 4 << 20;

    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(4);

    private readonly HttpClient _client;
    private readonly string _scheme;
    private readonly int _patroniPort;
    private readonly int _etcdPort;

    /// <param name="etcdPort">0 for none.</param>
    /// <param name="authorityFile">Has signed the certificates of Patroni. Null for plain HTTP.</param>
    /// <exception cref="IOException">That file cannot be used.</exception>
    public FailoverQuestions(int patroniPort, int etcdPort, string? authorityFile)
    {
        (_patroniPort, _etcdPort, _scheme) = (patroniPort, etcdPort, authorityFile is null ? "http" : "https");
        var policy = authorityFile is null ? null : TrustOnly(authorityFile);
        _client = new(
            new SocketsHttpHandler
            {
                UseProxy = false,
                AllowAutoRedirect = false,
                ConnectTimeout = s_patience,
                SslOptions = { CertificateChainPolicy = policy },
            }
        )
        {
            Timeout = s_patience,
            MaxResponseContentBufferSize = MaxAnswerBytes,
        };
    }

    /// <summary>Returns null if this machine has no <see cref="DataFolder"/>.</summary>
    public static long? ReadFreeBytes()
    {
        try
        {
            return Directory.Exists(DataFolder) ? new DriveInfo(DataFolder).AvailableFreeSpace : null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    public Task<PatroniAnswer> AskPatroniAsync(string host, CancellationToken closing) =>
        AskAsync(
            new UriBuilder(_scheme, host, _patroniPort, "patroni"),
            text => PatroniAnswer.Parse(host, JsonElement.Parse(text)),
            problem => new(host) { Problem = problem },
            closing
        );

    /// <summary>Returns null without an answer.</summary>
    public Task<PatroniSettings?> AskSettingsAsync(string host, CancellationToken closing) =>
        AskAsync<PatroniSettings?>(
            new UriBuilder(_scheme, host, _patroniPort, "config"),
            text => PatroniSettings.Parse(JsonElement.Parse(text)),
            _ => null,
            closing
        );

    /// <summary>Returns null if no member is watched.</summary>
    public async Task<EtcdAnswer?> AskEtcdAsync(CancellationToken closing) =>
        _etcdPort == 0
            ? null
            : await AskAsync(
                new UriBuilder("http", "127.0.0.1", _etcdPort, "metrics"),
                EtcdAnswer.Parse,
                problem => new(HasQuorum: false, Peers: 0) { Problem = problem },
                closing
            );

    public void Dispose() => _client.Dispose();

    private static X509ChainPolicy TrustOnly(string authorityFile)
    {
        X509ChainPolicy policy = new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        try
        {
            policy.CustomTrustStore.ImportFromPemFile(authorityFile);
            return policy;
        }
        catch (Exception failure) when (failure is CryptographicException or UnauthorizedAccessException)
        {
            throw new IOException($"sslrootcert of postgres.url ({authorityFile}) cannot be used: {failure.Message}", failure);
        }
    }

    /// <param name="fail">Makes the result from the reason why there is no answer.</param>
    private async Task<T> AskAsync<T>(UriBuilder address, Func<string, T> read, Func<string, T> fail, CancellationToken closing)
    {
        try
        {
            return read(await _client.GetStringAsync(address.Uri, closing));
        }
        catch (OperationCanceledException)
        {
            return fail($"nothing came from port {address.Port} in {s_patience.TotalSeconds} s");
        }
        catch (HttpRequestException failure)
        {
            return fail(failure.GetBaseException().Message.TrimEnd('.'));
        }
        catch (Exception failure)
            when (failure is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            return fail($"port {address.Port} has another service");
        }
    }
}
