using Holdfast.Storage.Systems;

namespace Holdfast.Engines.Embedded.Files;

/// <summary>Keeps other accounts of this machine out of the files that hold sessions.</summary>
internal static class PrivateFiles
{
    /// <summary>Removes the rights of other accounts from a folder and all its files and folders.</summary>
    /// <param name="folder">Symbolic links in it are not followed.</param>
    /// <param name="site">These keep their rights, and so does a folder that leads to the socket for clients.</param>
    /// <returns>How many files and folders had such rights, and whether every account can still read a file in it.</returns>
    internal static (int Restricted, bool IsReadable) RestrictAll(string folder, SiteFiles site)
    {
        EnumerationOptions everything = new()
        {
            RecurseSubdirectories = true,
            IgnoreInaccessible = false,
            AttributesToSkip = FileAttributes.ReparsePoint,
        };
        Platform system = Platform.Current;
        int restricted = Directory
            .EnumerateFileSystemEntries(folder, "*", everything)
            .Where(IsOurs)
            .Concat(site.HasSocketIn(folder) ? [] : [folder])
            .Count(system.Restrict);
        return (restricted, system.IsAnyReadableByAll(folder, Directory.GetFiles(folder, "*", everything).Where(IsOurs)));

        bool IsOurs(string entry) =>
            !site.Contains(Path.Combine(folder, Path.GetRelativePath(folder, entry).Split(Path.DirectorySeparatorChar)[0]));
    }
}
