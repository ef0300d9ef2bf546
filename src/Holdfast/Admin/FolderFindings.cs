namespace Holdfast.Admin;

/// <summary>Findings about the file system that has the data folder.</summary>
internal static class FolderFindings
{
    /// <param name="folder">Null for a storage without a data folder.</param>
    public static IReadOnlyList<Finding> Read(string? folder) =>
        folder is not null && ReadFileSystem(folder) is ("tmpfs" or "ramfs") and var kind
            ?
            [
                new(
                    Impact.AtRisk,
                    $"A restart of the machine or the container ends all sessions, because the data folder {folder} is in memory ({kind}). "
                        + "Put it on a disk."
                ),
            ]
            : [];

    private static string? ReadFileSystem(string folder)
    {
        try
        {
            return new DriveInfo(Path.GetFullPath(folder)).DriveFormat;
        }
        catch (Exception unknown) when (unknown is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null; // on Windows, a path can lack a drive letter
        }
    }
}
