using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Holdfast.Testing;

/// <summary>A server's certificate for one test.</summary>
internal static class TestCertificate
{
    /// <summary>The thumbprint of the certificate that a new connection gets.</summary>
    public static async Task<string> PresentedAsync(Uri address)
    {
        var presented = "";
        using TcpClient client = new();
        await client.ConnectAsync(address.Host, address.Port);
        await using SslStream stream = new(
            client.GetStream(), leaveInnerStreamOpen: false, (_, certificate, _, _) => (presented = certificate!.GetCertHashString()).Length > 0);
        await stream.AuthenticateAsClientAsync("holdfast.test");
        return presented;
    }

    /// <summary>Writes a new certificate, signed by its own key, and the key; returns its thumbprint.</summary>
    public static string Write(string certificatePath, string keyPath, string name = "holdfast.test")
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        var now = TimeProvider.System.GetUtcNow();
        using var certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        File.WriteAllText(certificatePath, certificate.ExportCertificatePem());
        File.WriteAllText(keyPath, key.ExportPkcs8PrivateKeyPem());
        return certificate.Thumbprint;
    }
}
