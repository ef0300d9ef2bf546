using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Holdfast.SideBySide.Contestants;

/// <summary>The files of a certificate for 127.0.0.1, which is its own authority.</summary>
internal sealed record LoopbackCertificate(string Path, string KeyPath)
{
    /// <param name="owner">The user of the servers that read it, if this process runs as root.</param>
    public static LoopbackCertificate Create(string folder, string owner)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new("CN=127.0.0.1", key, HashAlgorithmName.SHA256);
        SubjectAlternativeNameBuilder names = new();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        var now = TimeProvider.System.GetUtcNow();
        using var certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddYears(1));

        LoopbackCertificate files = new($"{folder}/cert.pem", $"{folder}/key.pem");
        File.WriteAllText(files.Path, certificate.ExportCertificatePem());
        File.WriteAllText(files.KeyPath, key.ExportPkcs8PrivateKeyPem());
        File.SetUnixFileMode(files.KeyPath, UnixFileMode.UserRead);
        if (Environment.IsPrivilegedProcess)
        {
            Tool.Run("chown", owner, files.KeyPath);
        }

        return files;
    }
}
