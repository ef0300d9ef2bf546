namespace Holdfast.SideBySide.Contestants;

/// <summary>Some virtual machines drop files from memory within a minute. A comparison would then measure their disk.</summary>
internal static class PageCache
{
    /// <summary>Reads each file below a folder twice, because Linux drops first what was read only once.</summary>
    public static void Load(string folder)
    {
        var files = Directory
            .GetFiles(folder, "*", SearchOption.AllDirectories)
            .Where(file => new FileInfo(file) is { Exists: true, Length: > 1 << 20 })
            .ToList();
        foreach (var file in files.Concat(files))
        {
            try
            {
                using var stream = File.OpenRead(file);
                stream.CopyTo(Stream.Null, 1 << 20);
            }
            catch (FileNotFoundException)
            {
                // A compaction has replaced it.
            }
        }
    }
}
