using System.Security.Cryptography;
using Holdfast.Telemetry;

namespace Holdfast.Hosting.Reloading;

/// <summary>Logs the result of reading TLS files again.</summary>
internal static class CertificateReload
{
    /// <summary>Returns null, or why the previous certificates stay in use.</summary>
    public static string? Run(Action reload, ILogger logger)
    {
        try
        {
            reload();
            logger.CertificateReloaded();
            return null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or CryptographicException)
        {
            logger.CertificateNotReloaded(failure.Message);
            return failure.Message;
        }
    }
}
