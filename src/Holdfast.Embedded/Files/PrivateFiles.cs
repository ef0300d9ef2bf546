using Holdfast.Systems;

namespace Holdfast.Embedded.Files;

/// <summary>Keeps other accounts of this machine out of the files that hold sessions.</summary>
public static class PrivateFiles
{
    /// <summary>From now on, only the current user can open files that this process creates. Windows has no umask.</summary>
    public static void SetUmask() => Platform.Current.PrepareProcess();

    /// <summary>Removes the rights of other accounts from a folder and all its files and folders.</summary>
    /// <param name="folder">Symbolic links in it are not followed.</param>
    /// <returns>How many files and folders had such rights, and whether every account can still read a file in it.</returns>
    internal static (int Restricted, bool IsReadable) RestrictAll(string folder)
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
            .Prepend(folder)
            .Count(system.Restrict);
        return (restricted, system.IsAnyReadableByAll(folder, Directory.GetFiles(folder, "*", everything).Where(IsOurs)));

        static bool IsOurs(string entry) => !RedisFiles.IsOfSite(entry);
    }
}
