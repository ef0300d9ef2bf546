using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Configuration;
using Holdfast.Systems;

namespace Holdfast.Move.Old;

/// <summary>Reads the files of <c>move.tls</c>.</summary>
internal static class OldTls
{
    /// <exception cref="IOException">A file cannot be used.</exception>
    public static SslClientAuthenticationOptions Read(string host, MoveOptions options)
    {
        SslClientAuthenticationOptions tls = new() { TargetHost = host };
        try
        {
            if (options.TlsCaPath is { } authorities)
            {
                tls.CertificateChainPolicy = new()
                {
                    TrustMode = X509ChainTrustMode.CustomRootTrust,
                    RevocationMode = X509RevocationMode.NoCheck,
                };
                tls.CertificateChainPolicy.CustomTrustStore.ImportFromPemFile(authorities);
                if (tls.CertificateChainPolicy.CustomTrustStore.Count == 0)
                {
                    throw new CryptographicException($"{authorities} has no certificate.");
                }
            }

            if (options.TlsCertificatePath is { } certificate)
            {
                tls.ClientCertificates = [Platform.Current.ReadCertificate(certificate, options.TlsKeyPath)];
            }

            return tls;
        }
        catch (Exception failure)
            when (failure is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            throw new IOException($"a file of move.tls cannot be used: {failure.Message}", failure);
        }
    }
}
