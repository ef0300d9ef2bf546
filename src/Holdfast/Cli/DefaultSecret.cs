using Holdfast.Configuration;

namespace Holdfast.Cli;

/// <summary>Finds <c>storage.secret_file</c> where the shipped set-ups keep it, if no setting names one.</summary>
/// <remarks>Only the embedded store has such a default. The instances on one PostgreSQL would each get another secret.</remarks>
internal static class DefaultSecret
{
    private const string Name = "storage.key";

    /// <summary>Returns the file, or null. It creates that of a container.</summary>
    public static string? Provide(HoldfastOptions options, bool isContainer, IMessages messages)
    {
        if (EngineChoice.For(options, TimeProvider.System).Capabilities.DataFolder is null)
        {
            return null;
        }

        var path = isContainer ? Path.Combine(ListingOption.ImageFolder, Name) : FindCredential();
        if (path is null || File.Exists(path))
        {
            return path;
        }

        // The folder can be read-only, as when Kubernetes mounts other secrets there. A secret in memory would be gone too soon.
        var isLasting = ListingOption.IsOnVolume(path) && new DriveInfo(ListingOption.ImageFolder).DriveFormat != "tmpfs";
        if (!isLasting || ListingOption.CreateSecret(path) is not null)
        {
            return null;
        }

        messages.Inform([$"Created the secret {path}. Keep a copy of it, apart from the backups."]);
        return path;
    }

    /// <summary>Without its file, the unit passes a line end as the credential.</summary>
    private static string? FindCredential() =>
        Environment.GetEnvironmentVariable("CREDENTIALS_DIRECTORY") is { Length: > 0 } folder
        && new FileInfo(Path.Combine(folder, Name)) is { Exists: true, Length: > 1 } file
            ? file.FullName
            : null;
}
