using System.Security.Cryptography;

namespace Holdfast.Setup;

/// <summary>The folder <c>secrets</c> of a set-up. A running site has them all, so none is ever replaced silently.</summary>
internal sealed class SiteSecrets(SetupFolder folder, bool isNew, DateTimeOffset now)
{
    public string Authority => Keep("authority.pem", () => SiteCertificates.CreateAuthority(now));

    /// <summary>Passwords go into YAML and SQL without escapes.</summary>
    public string PasswordOf(string name)
    {
        var password = Keep(name, () => RandomNumberGenerator.GetHexString(64, lowercase: true));
        return password.Length >= 32 && password.All(char.IsAsciiLetterOrDigit)
            ? password
            : throw new IOException($"secrets/{name} must have at least 32 letters or digits, and nothing else.");
    }

    /// <inheritdoc cref="SiteCertificates.Issue" path="/param"/>
    public string CertificateOf(string host, bool isMember)
    {
        var file = isMember ? $"secrets/machines/{host}.pem" : $"secrets/{host}.pem";
        if (folder.Read(file) is not { } pem || SiteCertificates.NeedsRenewal(pem, now))
        {
            folder.Write(file, pem = SiteCertificates.Issue(Authority, host, isMember, now));
        }

        return pem;
    }

    private string Keep(string name, Func<string> create)
    {
        var file = $"secrets/{name}";
        if (isNew && !folder.Has(file))
        {
            folder.Write(file, create());
        }

        return folder.Read(file)
            ?? throw new IOException($"{file} is missing. Restore it, or use another --folder for a new site.");
    }
}
