using System.Security.Cryptography;

namespace Holdfast.Setup;

/// <summary>The folder <c>secrets</c> of a set-up. A running site has them all, so none is ever replaced silently.</summary>
internal sealed class SiteSecrets(SetupFolder folder, bool isNew, DateTimeOffset now)
{
    public string Authority => Keep("authority.pem", () => SiteCertificates.CreateAuthority(now));

    /// <summary>Of the old store during a move in; null for none.</summary>
    public string? MovePassword => folder.Read("secrets/move-password") is { Length: > 0 } password ? password : null;

    /// <summary>Has signed the certificate of that store; null for none.</summary>
    public string? MoveAuthority => folder.Read("secrets/move-ca.pem") is { Length: > 0 } pem ? pem : null;

    /// <summary>One on each line. During a change, or a move in, the operator adds those that the applications still have.</summary>
    /// <remarks>The manual appends a line, and later keeps only the last. So this leaves the file with exactly one line break at its end.</remarks>
    public string TidyPasswordsOfClients()
    {
        var lines = Keep("redis-password", CreatePassword);
        if (lines.Length == 0)
        {
            throw new IOException(
                "secrets/redis-password is empty. An installed machine has it in /etc/holdfast/redis-password."
            );
        }

        folder.Write("secrets/redis-password", lines);
        return lines;
    }

    /// <summary>Passwords go into YAML and SQL without escapes.</summary>
    public string PasswordOf(string name)
    {
        var password = Keep(name, CreatePassword);
        return password.Length >= 32 && password.All(char.IsAsciiLetterOrDigit)
            ? password
            : throw new IOException($"secrets/{name} must have at least 32 letters or digits, and nothing else.");
    }

    /// <summary>The text of <c>storage.secret_file</c>. The folder of version 0.7 lacks it, so any run may create it.</summary>
    public string StorageSecrets()
    {
        const string File = "secrets/storage-key";
        if (!folder.Has(File))
        {
            folder.Write(File, CreatePassword());
        }

        return $"{folder.Read(File)}\n";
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
