using System.Globalization;
using Holdfast.Engines.Embedded.Files;

namespace Holdfast.Engines.Embedded.Journaling;

/// <summary>
/// Where the journal ended at a clean stop. A seal is an empty file with both numbers in its name. Such a file fits on a full disk and
/// cannot be torn, and every copying tool notices a new name. The end is only a lower bound, so a leftover seal hides no write.
/// </summary>
/// <remarks>
/// The file is <c>journal/GENERATION-END.seal</c>. The next start refuses a journal that ends earlier, and otherwise deletes the
/// seal. A copy can lose the last frames, and so undo logouts: frames do not change a file's size, and rsync skips a file with
/// the same size and second of change. So a clean stop also adds an empty sector to both files.
/// </remarks>
internal readonly record struct JournalSeal(long Generation, long End)
{
    private const string Extension = ".seal";

    public string FileName => string.Create(CultureInfo.InvariantCulture, $"{Generation}-{End}{Extension}");

    /// <summary>The newest seal in the folder of a journal; null if there is none.</summary>
    public static JournalSeal? Find(string folder) => FilesIn(folder).Select(Parse).MaxBy(seal => (seal?.Generation, seal?.End));

    public static void RemoveAll(string folder) => Array.ForEach(FilesIn(folder), File.Delete);

    public void Write(string folder)
    {
        AtomicFile.CreatePrivate(Path.Combine(folder, FileName)).Dispose();
        AtomicFile.SyncFolder(folder);
    }

    /// <summary>The refusal of a journal that ends before this seal.</summary>
    public StoreOpenException Refuse(string file) =>
        new(
            $"{file}: the database is damaged or incomplete and was not opened: this file lacks writes that it had at the last stop. "
                + "Nothing was dropped. If the folder is a copy, copy it again into an empty folder. Otherwise run 'holdfast repair'. "
                + $"If you delete {FileName} beside this file instead, Holdfast starts without those writes, which can undo logouts."
        );

    private static string[] FilesIn(string folder) => Directory.GetFiles(folder, $"*{Extension}");

    private static JournalSeal? Parse(string file) =>
        Path.GetFileNameWithoutExtension(file).Split('-') is [var first, var second]
        && long.TryParse(first, CultureInfo.InvariantCulture, out long generation)
        && long.TryParse(second, CultureInfo.InvariantCulture, out long end)
            ? new(generation, end)
            : null;
}
