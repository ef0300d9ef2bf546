namespace Holdfast.Engines.Embedded.Tests;

/// <summary>A file's or folder's rights as <c>ls</c> shows them.</summary>
internal static class Permissions
{
    public static string Of(string path)
    {
        int mode = (int)File.GetUnixFileMode(path);
        return string.Concat(Enumerable.Range(0, 9).Select(at => (mode & (0x100 >> at)) != 0 ? "rwx"[at % 3] : '-'));
    }

    public static void Set(string path, string rights) =>
        File.SetUnixFileMode(path, (UnixFileMode)rights.Aggregate(0, (mode, right) => (mode << 1) | (right == '-' ? 0 : 1)));
}
