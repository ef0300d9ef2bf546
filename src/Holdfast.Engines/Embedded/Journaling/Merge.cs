using Holdfast.Engines.Embedded.RocksDb;

namespace Holdfast.Engines.Embedded.Journaling;

/// <summary>Gives RocksDB the last record of each key of a generation. That is safe to repeat after any interruption.</summary>
internal static class Merge
{
    private const int BatchBytes = 256 * 1024;

    /// <summary>Returns when the new <see cref="MergeMark"/> is in a table file on the disk.</summary>
    /// <exception cref="RocksDbException">It failed, and RocksDB may refuse writes until it is reopened.</exception>
    public static void Run(Generation generation, RocksDatabase database)
    {
        database.WaitForCompactions();
        using WriteBatch batch = new();
        long batchBytes = 0;
        ILookup<KeyRange, JournalRecord> high = generation.GroupHighRecords();
        foreach (KeyRange range in KeyRange.Usual.Concat(generation.HighRanges))
        {
            if (generation.FindFlush(range, generation.Count) is not null)
            {
                batch.Delete(range); // first, because a dropped file can uncover older entries below it
                WriteAndClear();
                database.DropFiles(range);
            }

            foreach (
                JournalRecord record in range.IsHigh ? high[range] : generation.Walk(range, fromPosition: 0, generation.Count)
            )
            {
                ReadOnlySpan<byte> entry = record.Entry;
                if (record.Kind == JournalRecordKind.Delete)
                {
                    batch.Delete(record.Key);
                }
                else
                {
                    batch.Put(record.Key, entry);
                }

                if ((batchBytes += record.Key.Length + entry.Length) > BatchBytes)
                {
                    WriteAndClear();
                }
            }
        }

        new MergeMark(generation.Number).AddTo(batch);
        WriteAndClear();
        database.Flush();

        void WriteAndClear()
        {
            database.Write(batch);
            batch.Clear();
            batchBytes = 0;
        }
    }
}
