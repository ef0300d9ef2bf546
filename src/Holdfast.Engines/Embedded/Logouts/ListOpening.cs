using Holdfast.Engines.Embedded.Journaling;
using Holdfast.Engines.Embedded.RocksDb;

namespace Holdfast.Engines.Embedded.Logouts;

/// <summary>What a start must add to the <see cref="LogoutList"/>. It is found before the start merges the journal, and written afterwards.</summary>
/// <param name="Files">Null for a store without a list.</param>
/// <param name="Missed">The logouts that a power cut may have taken from the list.</param>
internal sealed record ListOpening(ListFiles? Files, bool HasGap, List<ListedLogout> Missed)
{
    public static ListOpening OfNewStore => new(Files: null, HasGap: false, Missed: []);

    /// <summary>Changes no file.</summary>
    public static ListOpening Find(string dataFolder, Generation active, long nowMs)
    {
        ListFiles? files = ListFiles.Of(dataFolder);
        Reach reach = files is null ? Reach.Unknown : ListMark.FindReach(files, active.Number);
        return new(files, reach == Reach.Unknown, reach == Reach.ActiveGeneration ? Recall(active, nowMs) : []);
    }

    public LogoutList Open(DataDirectory folder, TimeProvider time, ILogger logger)
    {
        long mostBytes = 2 * RocksDatabaseSettings.GenerationBytes(folder.Path, folder.Bound);
        LogoutList list = new(Files ?? ListFiles.New(ListFiles.FolderIn(folder.Path)), mostBytes, time, logger);
        if (HasGap)
        {
            list.NoteGap();
        }

        list.Append(Missed);
        list.Mark(folder.Journal.Recent.Active.Number);
        return list;
    }

    /// <summary>The deletes and flushes that a generation of the journal has, for a list that may have lost them in a power cut.</summary>
    private static List<ListedLogout> Recall(Generation generation, long nowMs)
    {
        List<ListedLogout> logouts = [];
        foreach (KeyRange range in KeyRange.Usual.Concat(generation.HighRanges).Where(range => range.Database is not null))
        {
            if (generation.FindFlush(range, generation.Count) is not null)
            {
                logouts.Add(new(ListedKind.Flush, nowMs, range.FirstKey(), generation.Number));
            }

            logouts.AddRange(
                from last in generation.Walk(range, fromPosition: 0, generation.Count)
                where HasDelete(last)
                select new ListedLogout(ListedKind.Delete, nowMs, last.Key.ToArray(), generation.Number)
            );
        }

        return logouts;
    }

    private static bool HasDelete(JournalRecord? record)
    {
        while (record is { Kind: not JournalRecordKind.Delete })
        {
            record = record.Older;
        }

        return record is not null;
    }
}
