using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Systems;

namespace Holdfast.Cql.Transport;

/// <summary>The trusted authorities and the client's certificate, as last read. Thread-safe.</summary>
internal sealed class TlsClient
{
    private readonly CqlTlsOptions _options;
    private volatile ClientCertificates _certificates;

    /// <exception cref="CryptographicException">A file has no certificate, or the key belongs to another one.</exception>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public TlsClient(CqlTlsOptions options)
    {
        _options = options;
        _certificates = Read();
    }

    /// <inheritdoc cref="CqlCluster.ReloadCertificates"/>
    public void Reload() => _certificates = Read();

    public SslClientAuthenticationOptions For(IPEndPoint endpoint)
    {
        SslClientAuthenticationOptions tls = _certificates.OptionsFor(_options.ServerName ?? endpoint.Address.ToString());
        tls.EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13;
        tls.AllowRenegotiation = false;
        tls.CertificateRevocationCheckMode = X509RevocationMode.NoCheck;
        tls.CertificateChainPolicy?.DisableCertificateDownloads = true;
        if (!_options.CheckHostName)
        {
            tls.RemoteCertificateValidationCallback = static (_, _, _, errors) =>
                (errors & ~SslPolicyErrors.RemoteCertificateNameMismatch) == SslPolicyErrors.None;
        }

        return tls;
    }

    private ClientCertificates Read() => new(_options.CertificateAuthorityPath, _options.CertificatePath, _options.KeyPath);
}
