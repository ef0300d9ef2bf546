using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Hosting.Reloading;
using Holdfast.Storage.Systems;

namespace Holdfast.Hosting;

/// <summary>The certificates for sessions: <c>tls.cert</c> with <c>tls.key</c>, and <c>tls.client_ca</c>. New connections get those that were read last.</summary>
internal sealed class ServerCertificate
{
    private readonly string _certificatePath;
    private readonly string _keyPath;
    private readonly string? _clientCaPath;
    private volatile SslServerAuthenticationOptions _options;

    /// <summary>Reads the files.</summary>
    /// <exception cref="IOException">A file cannot be used.</exception>
    public ServerCertificate(string certificatePath, string keyPath, string? clientCaPath)
    {
        (_certificatePath, _keyPath, _clientCaPath) = (certificatePath, keyPath, clientCaPath);
        _options = Read();
    }

    /// <summary>For the next connection's handshake.</summary>
    public SslServerAuthenticationOptions Options => _options;

    /// <summary>When the certificates in use expire, by setting.</summary>
    public IEnumerable<(string Setting, DateTime Expiry)> Expiries
    {
        get
        {
            var options = _options;
            yield return ("tls.cert", options.ServerCertificateContext!.TargetCertificate.NotAfter);
            if (options.CertificateChainPolicy is { } clients)
            {
                yield return ("tls.client_ca", clients.CustomTrustStore.Min(authority => authority.NotAfter));
            }
        }
    }

    /// <summary>Reads the files again. If one cannot be used, this returns the reason, and all stay as they were.</summary>
    public string? Reload(ILogger logger) => CertificateReload.Run(() => _options = Read(), logger);

    private SslServerAuthenticationOptions Read()
    {
        var setting = $"tls.cert ({_certificatePath}) and tls.key ({_keyPath})";
        try
        {
            var certificate = Platform.Current.ReadCertificate(_certificatePath, _keyPath);
            X509Certificate2Collection chain = [];
            chain.ImportFromPemFile(_certificatePath);

            // Offline: without it, a missing issuer is downloaded, and a start behind a firewall waits for the timeout.
            SslServerAuthenticationOptions options = new()
            {
                ServerCertificateContext = SslStreamCertificateContext.Create(certificate, chain, offline: true),
                EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
            };
            if (_clientCaPath is not null)
            {
                setting = $"tls.client_ca ({_clientCaPath})";
                X509Certificate2Collection authorities = [];
                authorities.ImportFromPemFile(_clientCaPath);
                if (!authorities.Any(authority => authority.Subject == authority.Issuer))
                {
                    throw new CryptographicException(authorities.Count == 0 ? "it has no certificate" : "it has no root certificate, so no client could connect");
                }

                // Clients without a certificate can connect, because health checks have none. Requests for sessions are refused later.
                options.ClientCertificateRequired = true;
                options.RemoteCertificateValidationCallback = (_, presented, _, errors) => presented is null || errors == SslPolicyErrors.None;
                options.AllowTlsResume = false; // a resumed connection has no intermediate certificates, so the check would fail
                options.CertificateChainPolicy = new()
                {
                    TrustMode = X509ChainTrustMode.CustomRootTrust,
                    RevocationMode = X509RevocationMode.NoCheck,
                    DisableCertificateDownloads = true,
                };
                options.CertificateChainPolicy.CustomTrustStore.AddRange(authorities);
            }

            return options;
        }
        catch (Exception failure) when (failure is CryptographicException or ArgumentException or IOException or UnauthorizedAccessException)
        {
            var reason = failure is ArgumentException { ParamName: "privateKey" } ? "the key belongs to another certificate" : failure.Message;
            throw new IOException($"{setting} cannot be used: {reason}", failure);
        }
    }
}
