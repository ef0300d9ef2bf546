using System.Globalization;
using Holdfast.Engines.Embedded.Files;
using Holdfast.Engines.Embedded.Journaling;
using Holdfast.Storage.Systems;

namespace Holdfast.Engines.Embedded.Logouts;

/// <summary>How far the list of a data folder is known to be complete.</summary>
internal enum Reach
{
    Unknown,

    /// <summary>The machine has stopped without a sync of the list. The active generation of the journal has what may be missing.</summary>
    ActiveGeneration,

    /// <summary>The list has the last logout of its store.</summary>
    End,
}

/// <summary>Vouches for the list of a data folder. It is an empty file, <c>GENERATION-END-BOOT.whole</c>, so that it fits on a full disk.</summary>
/// <param name="Generation">The journal's active one. If the journal is further, a release without the list has used the store.</param>
/// <param name="End">The position up to which the list is on the disk.</param>
/// <param name="Boot">The kernel has the later records as long as this boot lasts. It is <see cref="Stopped"/> if there are none.</param>
internal readonly record struct ListMark(long Generation, long End, string Boot)
{
    public const string Stopped = "stopped";

    private const string Extension = ".whole";

    public static string ThisBoot { get; } = Platform.Current.ReadBootId() is var id && id != Guid.Empty ? $"{id:N}" : "unknown";

    /// <summary>For a store that is not open.</summary>
    public static Reach FindReach(ListFiles files)
    {
        string journal = Path.Combine(Path.GetDirectoryName(files.Folder)!, DataDirectory.JournalName);
        return FindReach(files, (Directory.Exists(journal) ? JournalSeal.Find(journal)?.Generation : null) ?? 0);
    }

    /// <param name="generation">The newest one that the journal is known to have.</param>
    public static Reach FindReach(ListFiles files, long generation) =>
        FilesIn(files.Folder).Select(Parse).ToList() is not [{ } mark]
        || mark.Generation < generation
        || files.FindEnd() < mark.End
            ? Reach.Unknown
        : mark.Boot == Stopped || (mark.Boot == ThisBoot && mark.Boot != "unknown") ? Reach.End
        : Reach.ActiveGeneration;

    public static void Remove(string folder) => Array.ForEach(FilesIn(folder), File.Delete);

    public void Write(string folder)
    {
        string path = Path.Combine(folder, string.Create(CultureInfo.InvariantCulture, $"{Generation}-{End}-{Boot}{Extension}"));
        if (FilesIn(folder) is [var earlier])
        {
            Platform.Current.Rename(earlier, path);
        }
        else
        {
            Remove(folder);
            AtomicFile.CreatePrivate(path).Dispose();
        }
    }

    private static string[] FilesIn(string folder) => Directory.GetFiles(folder, $"*{Extension}");

    private static ListMark? Parse(string file) =>
        Path.GetFileNameWithoutExtension(file).Split('-') is [var first, var second, var boot]
        && long.TryParse(first, CultureInfo.InvariantCulture, out long generation)
        && long.TryParse(second, CultureInfo.InvariantCulture, out long end)
            ? new(generation, end, boot)
            : null;
}
