using System.Security.Cryptography;

namespace Holdfast.Setup;

/// <summary>The folder <c>secrets</c> of a set-up. A running site has them all, so none is ever replaced silently.</summary>
internal sealed class SiteSecrets(SetupFolder folder, bool isNew, DateTimeOffset now)
{
    public string Authority => Keep("authority.pem", () => SiteCertificates.CreateAuthority(now));

    /// <summary>One on each line. During a change, or a move in, the operator adds those that the applications still have.</summary>
    public string PasswordsOfClients =>
        Keep("redis-password", CreatePassword) is { Length: > 0 } lines
            ? lines
            : throw new IOException("secrets/redis-password is empty.");

    /// <summary>Of the old store during a move in; null for none.</summary>
    public string? MovePassword => folder.Read("secrets/move-password") is { Length: > 0 } password ? password : null;

    /// <summary>Passwords go into YAML and SQL without escapes.</summary>
    public string PasswordOf(string name)
    {
        var password = Keep(name, CreatePassword);
        return password.Length >= 32 && password.All(char.IsAsciiLetterOrDigit)
            ? password
            : throw new IOException($"secrets/{name} must have at least 32 letters or digits, and nothing else.");
    }

    /// <inheritdoc cref="SiteCertificates.Issue" path="/param"/>
    public string CertificateOf(string name, string host, bool isMember)
    {
        var file = $"secrets/{name}.pem";
        if (folder.Read(file) is not { } pem || SiteCertificates.NeedsRenewal(pem, now))
        {
            folder.Write(file, pem = SiteCertificates.Issue(Authority, host, isMember, now));
        }

        return pem;
    }

    private static string CreatePassword() => RandomNumberGenerator.GetHexString(64, lowercase: true);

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
