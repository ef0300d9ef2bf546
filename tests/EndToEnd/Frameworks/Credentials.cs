using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Holdfast.Engines.Cassandra.Cql.Tests.Transport;

namespace Holdfast.Acceptance.Frameworks;

/// <summary>The password file of a site, and its certificate for <c>localhost</c>.</summary>
internal sealed class Credentials : IDisposable
{
    public const string FirstPassword = "first-password";

    private readonly TemporaryFolder _folder = new();
    private readonly TestPki _pki = new();

    public Credentials()
    {
        WritePasswords(FirstPassword);
        WriteCaller(FirstPassword);
        RenewCertificate();
    }

    public string Authority => _pki.AuthorityPath;

    public void WritePasswords(params string[] lines) => Replace("password", string.Join('\n', lines));

    /// <summary>Gives the ACL user <c>shop</c> these passwords, each after <c>shop-</c>.</summary>
    public void WriteCaller(params string[] passwords)
    {
        var hashes = passwords.Select(one => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"shop-{one}"))));
        Replace("access", string.Join('\n', hashes.Select(hash => $"shop password:sha256:{hash} read,write,delete *")));
    }

    /// <summary>Returns its thumbprint.</summary>
    public string RenewCertificate()
    {
        using var certificate = _pki.Server("localhost");
        using var key = certificate.GetECDsaPrivateKey()!;
        Replace("cert.pem", certificate.ExportCertificatePem());
        Replace("key.pem", key.ExportPkcs8PrivateKeyPem());
        return certificate.Thumbprint;
    }

    public (string, string)[] ForProxy(int tlsPort) =>
        [
            ("HOLDFAST__TLS__CERT", _folder.Combine("cert.pem")),
            ("HOLDFAST__TLS__KEY", _folder.Combine("key.pem")),
            ("HOLDFAST__REDIS__TLS_PORT", $"{tlsPort}"),
            ("HOLDFAST__REDIS__LISTEN_ADDRESS", "localhost"),
            ("HOLDFAST__REDIS__IDLE_TIMEOUT", "10m"),
        ];

    public (string, string)[] ForInstance(int tlsPort) =>
        [
            .. ForProxy(tlsPort),
            ("HOLDFAST__REDIS__LISTEN_PORT", "0"),
            ("HOLDFAST__HTTP__TLS_PORT", "0"),
            ("HOLDFAST__REDIS__PASSWORD_FILE", _folder.Combine("password")),
            ("HOLDFAST__ACCESS__FILE", _folder.Combine("access")),
        ];

    public void Dispose()
    {
        _folder.Dispose();
        _pki.Dispose();
    }

    private void Replace(string name, string text) =>
        File.Move(_folder.Write("next", $"{text}\n"), _folder.Combine(name), overwrite: true);
}
