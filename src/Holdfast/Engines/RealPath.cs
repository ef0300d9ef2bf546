namespace Holdfast.Engines;

/// <summary>Gives one name to a file or folder that links lead to.</summary>
internal static class RealPath
{
    /// <summary>The absolute path without links. The file or folder must exist.</summary>
    public static string Of(string path)
    {
        var full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        var target = new FileInfo(full).ResolveLinkTarget(returnFinalTarget: true)?.FullName ?? full;
        target = Path.TrimEndingDirectorySeparator(target);
        return Path.GetDirectoryName(target) is { } parent ? Path.Combine(Of(parent), Path.GetFileName(target)) : target;
    }
}
