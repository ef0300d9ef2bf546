using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Engines.Embedded.Files;

namespace Holdfast.Engines.Embedded.Backup;

/// <summary>
/// The backups that a schedule has made of one store, in a folder that may hold anything else. Each has a name with its time and a hash
/// of the store's path, such as <c>2026-03-01T023000Z-1a2b3c4d</c>. The name ends in <c>.unfinished</c> while the backup is written or
/// deleted. Other names and links are never touched.
/// </summary>
/// <param name="folder">An absolute path.</param>
/// <param name="store">The path of the data folder.</param>
internal sealed class BackupSeries(string folder, string store)
{
    private const string TimeFormat = "yyyy'-'MM'-'dd'T'HHmmss'Z'";
    private const string Unfinished = ".unfinished";

    private readonly string _mark = $"-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(store)), 0, 4)}";

    /// <summary>The folder that holds the backups.</summary>
    public string Folder => folder;

    /// <summary>The folder for the copy of the store's list of logouts.</summary>
    internal string LogoutsFolder => Logouts.ListMirror.FolderIn(folder, _mark);

    /// <summary>Where the complete backup of this second is.</summary>
    public string PathOf(DateTimeOffset time) =>
        Path.Combine(folder, time.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture) + _mark);

    /// <summary>Where the backup of this second is written.</summary>
    public string UnfinishedPathOf(DateTimeOffset time) => PathOf(time) + Unfinished;

    /// <summary>The times of the backups that have all their files, at their full lengths.</summary>
    public IReadOnlyList<DateTimeOffset> FindComplete() => [.. Find(_mark).Where(time => IsComplete(PathOf(time)))];

    /// <summary>The times of the backups that a crash has interrupted.</summary>
    public IReadOnlyList<DateTimeOffset> FindUnfinished() => Find(_mark + Unfinished);

    /// <summary>Gives a written backup its final name, so that a power cut does not undo it.</summary>
    public void Finish(DateTimeOffset time)
    {
        Directory.Move(UnfinishedPathOf(time), PathOf(time));
        AtomicFile.SyncFolder(folder);
    }

    /// <summary>Deletes a complete backup.</summary>
    /// <exception cref="IOException">The backup's folder cannot be deleted, or has files that its manifest does not list.</exception>
    public void Delete(DateTimeOffset time)
    {
        string path = PathOf(time);
        if (Directory.GetFileSystemEntries(path).Length != BackupManifest.Read(path).Files.Count + 1)
        {
            throw new IOException($"{path}: holds files that are no part of the backup. Move them away, or rename the folder.");
        }

        Directory.Move(path, UnfinishedPathOf(time));
        DeleteUnfinished(time);
    }

    /// <summary>Deletes what an interrupted backup has left.</summary>
    public void DeleteUnfinished(DateTimeOffset time) => Directory.Delete(UnfinishedPathOf(time), recursive: true);

    /// <summary>When a backup became complete. Its manifest is written last.</summary>
    internal DateTimeOffset ReadEnd(DateTimeOffset time) =>
        File.GetLastWriteTimeUtc(Path.Combine(PathOf(time), BackupManifest.FileName));

    /// <summary>The newest complete backup of each series in a folder. The store may have had another path when they were made.</summary>
    internal static List<string> FindNewestOfEachStore(string folder) =>
        [
            .. (Directory.Exists(folder) ? Directory.GetDirectories(folder, "????-??-??T??????Z-????????") : [])
                .Where(IsComplete)
                .OrderDescending(StringComparer.Ordinal)
                .DistinctBy(path => path[path.LastIndexOf('-')..]),
        ];

    /// <summary>The time that the name of a backup begins with; null for any other name.</summary>
    internal static DateTimeOffset? TimeInName(string name) => ParseTime(name[..Math.Max(0, name.LastIndexOf('-'))]);

    private static DateTimeOffset? ParseTime(string text) =>
        DateTimeOffset.TryParseExact(text, TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? time
            : null;

    private List<DateTimeOffset> Find(string suffix)
    {
        List<DateTimeOffset> times = [];
        if (!Directory.Exists(folder))
        {
            return times;
        }

        foreach (DirectoryInfo found in new DirectoryInfo(folder).EnumerateDirectories())
        {
            if (found.LinkTarget is null && found.Name.EndsWith(suffix, StringComparison.Ordinal))
            {
                if (ParseTime(found.Name[..^suffix.Length]) is { } time)
                {
                    times.Add(time);
                }
            }
        }

        return times;
    }

    private static bool IsComplete(string path)
    {
        try
        {
            return BackupManifest
                .Read(path)
                .Files.All(file => new FileInfo(Path.Combine(path, file.Key)).Length == file.Value.Length);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
