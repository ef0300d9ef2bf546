using Holdfast.Engines.Embedded.Journaling;
using Holdfast.Engines.Embedded.Logouts;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage.Sealing;

namespace Holdfast.Engines.Embedded.Repair;

/// <summary>Says which of the entries that a repair has rescued are back only because their delete was lost.</summary>
/// <remarks>
/// A key can be written again after its delete, and the rescued entry may be that new one. No file stores the time of a write, but an
/// entry's expiry and TTL show it. If they do not prove that the entry is newer than the delete, the entry goes.
/// </remarks>
internal sealed class RepairedLogouts
{
    private readonly ILookup<string, ListedLogout> _deletes;
    private readonly Dictionary<KeyRange, long> _flushedAtMs = [];

    /// <summary>The list may lack logouts from before this time; 0 if it lacks none.</summary>
    private readonly long _completeSinceMs;

    /// <param name="records">The whole list.</param>
    /// <param name="firstLostGeneration">Deletes of earlier generations are in table files that have lost nothing.</param>
    public RepairedLogouts(IEnumerable<ListedLogout> records, long firstLostGeneration)
    {
        List<ListedLogout> deletes = [];
        foreach (ListedLogout record in records)
        {
            if (record.Kind == ListedKind.Gap || _completeSinceMs == ListedLogout.Lost.AtMs)
            {
                _completeSinceMs = record.AtMs;
            }

            if (record.Kind == ListedKind.FlushesUndone)
            {
                _flushedAtMs.Clear();
            }
            else if (record.Kind == ListedKind.Flush && record.Generation >= firstLostGeneration)
            {
                _flushedAtMs[KeyRange.Of(record.Key.Span)] = record.AtMs;
            }
            else if (record.Kind == ListedKind.Delete && record.Generation >= firstLostGeneration)
            {
                deletes.Add(record);
            }
        }

        _deletes = deletes.ToLookup(delete => Convert.ToHexString(delete.Key.Span));
    }

    /// <summary>Whether the list can lack a logout that this damage has lost.</summary>
    public bool MayLack(Damage damage) =>
        _completeSinceMs > 0
        && damage.Loss is { } period
        && (damage.MayHaveOlderLogouts || !(period.From?.ToUnixTimeMilliseconds() > _completeSinceMs));

    /// <summary>Whether an entry can be a live session whose logout is older than the complete part of the list.</summary>
    public bool IsOlderThanList(ReadOnlySpan<byte> key, ReadOnlySpan<byte> entry, long nowMs) =>
        KeyRange.Of(key).Database is not null
        && SessionRemoval.MayBeSession(entry)
        && !(EntryHeader.TryRead(entry, out EntryHeader header) && header.IsExpired(nowMs))
        && EarliestWriteMs(entry) <= _completeSinceMs;

    /// <summary>The same for the entries of a generation of the journal.</summary>
    public bool HasOlderThanList(Generation generation, long nowMs) =>
        KeyRange
            .Usual.Concat(generation.HighRanges)
            .SelectMany(range => generation.Walk(range, fromPosition: 0, generation.Count))
            .Any(record => record.Kind != JournalRecordKind.Delete && IsOlderThanList(record.Key, record.Entry, nowMs));

    public bool IsEnded(ReadOnlySpan<byte> key, ReadOnlySpan<byte> entry)
    {
        if (EntrySeal.ValueLength(entry) < 0)
        {
            return false; // nobody can read it
        }

        (long writeId, long writtenMs) = (
            EntrySeal.WriteIdOf(entry),
            SessionRemoval.MayBeSession(entry) ? EarliestWriteMs(entry) : long.MaxValue
        );
        return (_flushedAtMs.TryGetValue(KeyRange.Of(key), out long flushedAtMs) && writtenMs <= flushedAtMs)
            || _deletes[Convert.ToHexString(key)].Any(delete => delete.WriteId == writeId || writtenMs <= delete.AtMs);
    }

    /// <summary>Returns 0 if the entry does not tell.</summary>
    private static long EarliestWriteMs(ReadOnlySpan<byte> entry)
    {
        if (!EntryHeader.TryRead(entry, out EntryHeader header) || (header = header.WithStampOf(entry)).TtlSeconds == 0)
        {
            return 0;
        }

        long ttlMs = (header.TtlSeconds + (long)TtlStamp.MostError(header.TtlSeconds)) * 1000;
        return header.ExpiresAtMs - ttlMs - (header.Slack == Storage.SlackState.None ? 0 : ttlMs / 10);
    }
}
