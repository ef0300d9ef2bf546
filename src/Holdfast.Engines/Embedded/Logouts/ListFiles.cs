using System.Globalization;
using System.Security.Cryptography;
using Holdfast.Engines.Embedded.Files;
using Holdfast.Storage.Systems;

namespace Holdfast.Engines.Embedded.Logouts;

/// <summary>One copy of a <see cref="LogoutList"/>: the files <c>ID-NUMBER.list</c> of a folder. Its methods throw <see cref="IOException"/>.</summary>
/// <remarks>
/// A <em>position</em> counts the records since the list began. Each file but the last is full, so a position says where its record is,
/// also after the oldest files are deleted.
/// </remarks>
/// <param name="Id">Random. A store keeps it through restores and repairs.</param>
internal sealed record ListFiles(string Folder, string Id)
{
    public const int RecordsPerFile = 4096;
    public const int FileBytes = RecordsPerFile * ListedLogout.Bytes;

    private const string Extension = ".list";

    public static string FolderIn(string dataFolder) => Path.Combine(dataFolder, "logouts");

    public static ListFiles New(string folder) => new(folder, RandomNumberGenerator.GetHexString(16, lowercase: true));

    /// <summary>Returns the list of a data folder, or null if it has none.</summary>
    public static ListFiles? Of(string dataFolder)
    {
        string folder = FolderIn(dataFolder);
        return Directory.Exists(folder) && Directory.GetFiles(folder, $"*-*{Extension}") is [var file, ..]
            ? new(folder, Path.GetFileName(file).Split('-')[0])
            : null;
    }

    public string PathOf(long number) =>
        Path.Combine(Folder, string.Create(CultureInfo.InvariantCulture, $"{Id}-{number}{Extension}"));

    /// <summary>The numbers of the files, in order.</summary>
    public long[] FindNumbers() =>
        [
            .. (Directory.Exists(Folder) ? Directory.GetFiles(Folder, $"{Id}-*{Extension}") : [])
                .Select(file => Path.GetFileNameWithoutExtension(file)[(Id.Length + 1)..])
                .Select(text =>
                    long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long number) ? number : -1
                )
                .Where(number => number >= 0)
                .Order(),
        ];

    /// <summary>The position behind the last record.</summary>
    public long FindEnd() =>
        FindNumbers() is [.., var last] ? (last * RecordsPerFile) + (new FileInfo(PathOf(last)).Length / ListedLogout.Bytes) : 0;

    /// <summary>Returns <see cref="ListedLogout.Lost"/> for what is damaged or missing before the end.</summary>
    public IEnumerable<ListedLogout> Read(long from)
    {
        foreach (long number in FindNumbers().Where(number => number >= from / RecordsPerFile))
        {
            long first = number * RecordsPerFile;
            if (from < first)
            {
                yield return ListedLogout.Lost;
                from = first;
            }

            if (TryRead(PathOf(number)) is not { } bytes)
            {
                yield return ListedLogout.Lost;
                continue;
            }

            for (; from < first + (bytes.Length / ListedLogout.Bytes); from++)
            {
                yield return ListedLogout.Read(bytes.AsMemory((int)(from - first) * ListedLogout.Bytes, ListedLogout.Bytes));
            }
        }
    }

    /// <summary>Adds the records that another copy lacks, and deletes the files there that are older than this copy's.</summary>
    public void CopyTo(string folder)
    {
        ListFiles copy = this with { Folder = folder };
        AtomicFile.MakePrivateFolder(folder);
        long[] numbers = FindNumbers();
        foreach (long number in numbers)
        {
            CopyRest(PathOf(number), copy.PathOf(number));
        }

        foreach (long number in copy.FindNumbers().TakeWhile(number => number < numbers.FirstOrDefault()))
        {
            File.Delete(copy.PathOf(number));
        }

        AtomicFile.SyncFolder(folder);
    }

    /// <summary>Opens a file for writing, and creates it if it is missing.</summary>
    public static FileStream OpenFile(string path) =>
        Platform.Current.OpenPrivateFile(
            path,
            new()
            {
                Mode = FileMode.OpenOrCreate,
                Access = FileAccess.ReadWrite,
                Share = FileShare.ReadWrite | FileShare.Delete,
                BufferSize = 0,
            }
        );

    /// <summary>Returns null if a failing disk cannot read the file.</summary>
    private static byte[]? TryRead(string path)
    {
        try
        {
            return File.ReadAllBytes(path);
        }
        catch (IOException)
        {
            return null;
        }
    }

    private static void CopyRest(string from, string to)
    {
        long had = File.Exists(to) ? WholeRecords(new FileInfo(to).Length) : -1;
        long length = WholeRecords(new FileInfo(from).Length);
        if (had >= length)
        {
            return;
        }

        using FileStream source = new(from, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        using FileStream target = OpenFile(to);
        source.Position = target.Position = Math.Max(0, had);
        byte[] rest = new byte[length - source.Position];
        source.ReadExactly(rest);
        target.Write(rest);
        Platform.Current.SyncFile(target);
    }

    private static long WholeRecords(long bytes) => bytes - (bytes % ListedLogout.Bytes);
}
