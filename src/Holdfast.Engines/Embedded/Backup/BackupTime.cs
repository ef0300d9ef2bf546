using System.Globalization;
using System.Text;
using Holdfast.Engines.Embedded.Files;

namespace Holdfast.Engines.Embedded.Backup;

/// <summary>
/// The file that says when a backup was made. A store notes a backup only when it is complete, which is too late for the copy. So a
/// restore puts this file into the data folder.
/// </summary>
internal static class BackupTime
{
    private const string FileName = "BACKUP-TIME";

    public static void Write(string folder, DateTimeOffset time) =>
        AtomicFile.Write(Path.Combine(folder, FileName), Encoding.UTF8.GetBytes($"{time:O}\n"));

    /// <summary>Returns null if the file is missing or damaged. Only the status needs it.</summary>
    public static DateTimeOffset? Read(string folder)
    {
        try
        {
            string text = File.ReadAllText(Path.Combine(folder, FileName)).TrimEnd();
            return DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out DateTimeOffset time) ? time : null;
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Backups of version 0.4.0 and earlier lack the file. A schedule names the time. Otherwise the manifest was written last.</summary>
    public static DateTimeOffset Of(string backup) =>
        Read(backup)
        ?? BackupSeries.TimeInName(new DirectoryInfo(backup).Name)
        ?? new DateTimeOffset(File.GetLastWriteTimeUtc(Path.Combine(backup, BackupManifest.FileName)));
}
