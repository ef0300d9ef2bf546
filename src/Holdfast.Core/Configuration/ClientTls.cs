using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Systems;

namespace Holdfast.Configuration;

/// <summary>The settings of <c>move.tls</c> or <c>proxy.tls</c>, with their files read.</summary>
internal sealed class ClientTls
{
    private readonly X509Certificate2Collection _authorities = [];
    private readonly X509Certificate2? _own;
    private readonly string? _fingerprint;

    /// <exception cref="IOException">A file cannot be used.</exception>
    public ClientTls(MoveOptions options)
        : this("move.tls", options.TlsCaPath, options.TlsCertificatePath, options.TlsKeyPath, options.TlsFingerprint) { }

    /// <param name="section">For the error.</param>
    /// <exception cref="IOException">A file cannot be used.</exception>
    public ClientTls(string section, string? caPath, string? certificatePath, string? keyPath, string? fingerprint = null)
    {
        _fingerprint = fingerprint?.Replace(":", "", StringComparison.Ordinal);
        try
        {
            if (caPath is { } authorities)
            {
                _authorities.ImportFromPemFile(authorities);
                if (_authorities.Count == 0)
                {
                    throw new CryptographicException($"{authorities} has no certificate.");
                }
            }

            if (certificatePath is { } certificate)
            {
                _own = Platform.Current.ReadCertificate(certificate, keyPath);
            }
        }
        catch (Exception failure)
            when (failure is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            throw new IOException($"a file of {section} cannot be used: {failure.Message}", failure);
        }
    }

    public SslClientAuthenticationOptions OptionsFor(string host)
    {
        SslClientAuthenticationOptions tls = new()
        {
            TargetHost = host,
            ClientCertificates = _own is null ? null : [_own],
            RemoteCertificateValidationCallback = (_, certificate, _, errors) => Accepts(certificate, errors),
        };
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

    /// <summary>A fingerprint replaces all other checks.</summary>
    /// <exception cref="AuthenticationException">The message has the fingerprint, so that the operator can compare it.</exception>
    private bool Accepts(X509Certificate? certificate, SslPolicyErrors errors)
    {
        var found = certificate?.GetCertHashString(HashAlgorithmName.SHA256) ?? "none";
        if (
            _fingerprint is null ? errors == SslPolicyErrors.None : _fingerprint.Equals(found, StringComparison.OrdinalIgnoreCase)
        )
        {
            return true;
        }

        var fault =
            _fingerprint is not null ? "is not that of move.tls.fingerprint"
            : errors == SslPolicyErrors.RemoteCertificateNameMismatch ? "names another host"
            : "has expired, or is not signed by a trusted authority";
        throw new AuthenticationException($"its certificate {fault}; its SHA-256 fingerprint is {found}");
    }
}
