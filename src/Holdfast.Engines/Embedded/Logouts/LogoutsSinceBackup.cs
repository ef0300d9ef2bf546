using System.Globalization;
using Holdfast.Engines.Embedded.Files;

namespace Holdfast.Engines.Embedded.Logouts;

/// <summary>What the remaining copies of a store's <see cref="LogoutList"/> say about the time since one of its backups.</summary>
/// <param name="Longest">The copy that reaches furthest; null if none was found.</param>
/// <param name="Logouts">The records of all copies, so that one makes up for the damage of another.</param>
/// <param name="Doubt">Why logouts may be missing; null if none is.</param>
internal sealed record LogoutsSinceBackup(ListFiles? Longest, List<ListedLogout> Logouts, string? Doubt)
{
    /// <summary>Looks in the folders beside the new data folder, beside the backup, and in the named places. Changes no file.</summary>
    /// <param name="oldData">The store's earlier data folder, if the operator has named it.</param>
    /// <param name="backups"><c>backup.path</c>.</param>
    /// <exception cref="IOException">A list cannot be read.</exception>
    public static LogoutsSinceBackup Find(string backup, string target, string? oldData, string? backups)
    {
        if (ListPosition.Read(backup) is not { } start)
        {
            // The list began with the upgrade, so all of it is later than the backup. Only the operator knows whose list it is.
            ListFiles? later = oldData is null ? null : ListFiles.Of(oldData);
            return new(
                later,
                Distinct(later?.Read(from: 0) ?? []),
                "the backup is from Holdfast 0.7 or earlier, which kept no list of logouts"
            );
        }

        string?[] folders =
        [
            oldData is null ? null : ListFiles.FolderIn(oldData),
            .. Neighbours(target).Select(ListFiles.FolderIn),
            .. ListMirror.FindAll(Path.GetDirectoryName(Path.TrimEndingDirectorySeparator(backup)) ?? backup),
            .. backups is null ? [] : ListMirror.FindAll(backups),
        ];
        List<ListFiles> copies =
        [
            .. from folder in folders.OfType<string>().Select(Path.GetFullPath).Distinct()
            let copy = new ListFiles(folder, start.ListId)
            where IsReadable(copy)
            orderby copy.FindEnd() descending, ReachesEnd(copy) descending
            select copy,
        ];
        if (copies is not [var longest, ..])
        {
            return new(null, [], $"no list of the later logouts was found{(oldData is null ? "" : $", also not in {oldData}")}");
        }

        List<List<ListedLogout>> records = copies.ConvertAll(copy => copy.Read(start.Position).ToList());
        return new(longest, Distinct(records.SelectMany(list => list)), FindDoubt(longest, start.Position, records[0]));
    }

    private static List<ListedLogout> Distinct(IEnumerable<ListedLogout> records) =>
        [
            .. records
                .Where(logout => logout.Kind is ListedKind.Delete or ListedKind.Flush)
                .DistinctBy(logout => (logout.Kind, Convert.ToHexString(logout.Key.Span))),
        ];

    private static string? FindDoubt(ListFiles list, long from, List<ListedLogout> records)
    {
        if (list.FindEnd() < from)
        {
            return $"the list of logouts in {list.Folder} is older than the backup";
        }

        if (records.Exists(record => record.Kind == ListedKind.Gap))
        {
            return $"the list of logouts in {list.Folder} lacks a part of the time since the backup";
        }

        string last = records is [.., var newest]
            ? DateTimeOffset
                .FromUnixTimeMilliseconds(newest.AtMs)
                .UtcDateTime.ToString("'at' yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture)
            : "before the backup";
        return ReachesEnd(list)
            ? null
            : $"the list of logouts in {list.Folder} ends {last}, and the store may have had later ones";
    }

    /// <summary>Only a data folder can vouch for that. A copy beside the backups lags, and may itself be a copy from last night.</summary>
    private static bool ReachesEnd(ListFiles list) =>
        ListMark.FindReach(list) == Reach.End && !AtomicFile.IsThere(Path.Combine(list.Folder, LogoutList.ContinuedName));

    private static string[] Neighbours(string folder)
    {
        string? parent = Path.GetDirectoryName(Path.TrimEndingDirectorySeparator(folder));
        return Directory.Exists(parent)
            ? Directory.GetDirectories(parent, "*", new EnumerationOptions { AttributesToSkip = 0 })
            : [];
    }

    /// <summary>A neighbour of the data folder can belong to another user.</summary>
    private static bool IsReadable(ListFiles list)
    {
        try
        {
            return list.FindNumbers().Length > 0;
        }
        catch (UnauthorizedAccessException)
        {
            return false;
        }
    }
}
