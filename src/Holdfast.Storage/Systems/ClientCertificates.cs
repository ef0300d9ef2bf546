using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Holdfast.Storage.Systems;

/// <summary>The PEM files of a TLS client at one moment: the authorities that it trusts, and its own chain.</summary>
public sealed class ClientCertificates
{
    private readonly X509Certificate2Collection _authorities = [];
    private readonly SslStreamCertificateContext? _own;

    /// <exception cref="CryptographicException">A file has no certificate, or the key belongs to another one.</exception>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public ClientCertificates(string? caPath, string? certificatePath, string? keyPath)
    {
        if (caPath is not null)
        {
            _authorities.ImportFromPemFile(caPath);
            if (_authorities.Count == 0)
            {
                throw new CryptographicException($"{caPath} has no certificate.");
            }
        }

        if (certificatePath is not null)
        {
            X509Certificate2Collection chain = [];
            chain.ImportFromPemFile(certificatePath);
            _own = SslStreamCertificateContext.Create(ReadWithKey(certificatePath, keyPath), chain, offline: true);
        }
    }

    public SslClientAuthenticationOptions OptionsFor(string host)
    {
        SslClientAuthenticationOptions tls = new() { TargetHost = host, ClientCertificateContext = _own };
        if (_authorities.Count > 0)
        {
            tls.CertificateChainPolicy = new()
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
            };
            tls.CertificateChainPolicy.CustomTrustStore.AddRange(_authorities);
        }

        return tls;
    }

    private static X509Certificate2 ReadWithKey(string certificatePath, string? keyPath)
    {
        try
        {
            return Platform.Current.ReadCertificate(certificatePath, keyPath);
        }
        catch (ArgumentException failure)
        {
            throw new CryptographicException($"the key does not belong to the first certificate of {certificatePath}.", failure);
        }
    }
}
