namespace Holdfast.Configuration;

/// <summary>
/// Files that systemd gives to a service with <c>LoadCredential=</c>. Other processes cannot rely on seeing them.
/// </summary>
internal static class SystemdCredentials
{
    /// <summary>Whether a path is a credential that this process lacks because it runs outside the unit.</summary>
    public static bool IsOutOfReach(string path, IReadOnlyDictionary<string, string> environment)
    {
        var isInsideUnit =
            environment.TryGetValue("CREDENTIALS_DIRECTORY", out var folder)
            && path.StartsWith($"{folder}/", StringComparison.Ordinal);
        return path.StartsWith("/run/credentials/", StringComparison.Ordinal) && !isInsideUnit && !File.Exists(path);
    }
}
