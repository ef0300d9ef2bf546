using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Storage.Systems;

namespace Holdfast.Options;

/// <summary>The settings of <c>move.tls</c> or <c>proxy.tls</c>, with their files read. Thread-safe.</summary>
public sealed class ClientTls
{
    private readonly Func<ClientCertificates> _read;
    private readonly string _section;
    private readonly string? _fingerprint;
    private volatile ClientCertificates _certificates;

    /// <exception cref="IOException">A file cannot be used.</exception>
    public ClientTls(MoveOptions options)
        : this("move.tls", options.TlsCaPath, options.TlsCertificatePath, options.TlsKeyPath, options.TlsFingerprint) { }

    /// <param name="section">For the error.</param>
    /// <exception cref="IOException">A file cannot be used.</exception>
    public ClientTls(string section, string? caPath, string? certificatePath, string? keyPath, string? fingerprint = null)
    {
        _fingerprint = fingerprint?.Replace(":", "", StringComparison.Ordinal);
        _section = section;
        _read = () => new(caPath, certificatePath, keyPath);
        _certificates = Read();
    }

    /// <summary>Reads the files again, for new connections.</summary>
    /// <exception cref="IOException">A file cannot be used. The previous certificates stay.</exception>
    public void Reload() => _certificates = Read();

    public SslClientAuthenticationOptions OptionsFor(string host)
    {
        var tls = _certificates.OptionsFor(host);
        tls.RemoteCertificateValidationCallback = (_, certificate, _, errors) => Accepts(certificate, errors);
        return tls;
    }

    private ClientCertificates Read()
    {
        try
        {
            return _read();
        }
        catch (Exception failure)
            when (failure is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            throw new IOException($"a file of {_section} cannot be used: {failure.Message}", failure);
        }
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
