using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Holdfast.Setup;

/// <summary>The site's own authority, and the certificates of its machines. Each is one PEM text with its private key.</summary>
internal static class SiteCertificates
{
    private const string ServerUse = "1.3.6.1.5.5.7.3.1";
    private const string ClientUse = "1.3.6.1.5.5.7.3.2";

    public static string CreateAuthority(DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = RequestFor("Holdfast site authority", key, X509KeyUsageFlags.KeyCertSign);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority(pathLengthConstraint: 0));
        using var certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddYears(30));
        return Join(certificate, key);
    }

    /// <param name="isMember">True for a machine that may log in to etcd and Patroni.</param>
    public static string Issue(string authority, string host, bool isMember, DateTimeOffset now)
    {
        using var issuer = X509Certificate2.CreateFromPem(authority, authority);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = RequestFor(host, key, X509KeyUsageFlags.DigitalSignature);
        SubjectAlternativeNameBuilder names = new();
        names.AddDnsName(host);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(
            new X509EnhancedKeyUsageExtension(isMember ? [new(ServerUse), new(ClientUse)] : [new(ServerUse)], critical: false)
        );
        request.CertificateExtensions.Add(
            X509AuthorityKeyIdentifierExtension.CreateFromCertificate(
                issuer,
                includeKeyIdentifier: true,
                includeIssuerAndSerial: false
            )
        );
        using var certificate = request.Create(issuer, issuer.NotBefore, now.AddYears(5), RandomNumberGenerator.GetBytes(16));
        return Join(certificate, key);
    }

    public static bool NeedsRenewal(string pem, DateTimeOffset now)
    {
        using var certificate = X509Certificate2.CreateFromPem(pem);
        return certificate.NotAfter < now.AddYears(1);
    }

    public static (string Certificate, string Key) Split(string pem)
    {
        using var certificate = X509Certificate2.CreateFromPem(pem, pem);
        using var key = certificate.GetECDsaPrivateKey() ?? throw new CryptographicException("A private key is no ECDSA key.");
        return (certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
    }

    private static string Join(X509Certificate2 certificate, ECDsa key) =>
        $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}";

    private static CertificateRequest RequestFor(string name, ECDsa key, X509KeyUsageFlags usage)
    {
        CertificateRequest request = new($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509KeyUsageExtension(usage, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        return request;
    }
}
