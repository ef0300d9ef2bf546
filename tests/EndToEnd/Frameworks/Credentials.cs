using System.Security.Cryptography.X509Certificates;
using Holdfast.Cql.Tests.Transport;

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
        RenewCertificate();
    }

    public string Authority => _pki.AuthorityPath;

    public void WritePasswords(params string[] lines) => Replace("password", string.Join('\n', lines));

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
        ];

    public (string, string)[] ForInstance(int tlsPort) =>
        [
            .. ForProxy(tlsPort),
            ("HOLDFAST__REDIS__LISTEN_PORT", "0"),
            ("HOLDFAST__HTTP__TLS_PORT", "0"),
            ("HOLDFAST__REDIS__PASSWORD_FILE", _folder.Combine("password")),
        ];

    public void Dispose()
    {
        _folder.Dispose();
        _pki.Dispose();
    }

    private void Replace(string name, string text) =>
        File.Move(_folder.Write("next", $"{text}\n"), _folder.Combine(name), overwrite: true);
}
