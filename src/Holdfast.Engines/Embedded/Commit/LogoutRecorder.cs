using Holdfast.Engines.Embedded.Journaling;
using Holdfast.Engines.Embedded.Logouts;
using Holdfast.Engines.Embedded.RocksDb;
using Holdfast.Storage;
using Holdfast.Storage.Sealing;

namespace Holdfast.Engines.Embedded.Commit;

/// <summary>Chooses what of a commit goes into the <see cref="LogoutList"/>. Only the commit thread uses this class.</summary>
/// <remarks>Holdfast does not recognize every session, so any delete of a client's key counts as a logout, except the release of a lock.</remarks>
internal sealed class LogoutRecorder(LogoutList list, CurrentDatabase current, RecentWrites recent)
{
    private const int LockMostBytes = 128;
    private const int LockMostSeconds = 60;

    private readonly List<ListedLogout> _logouts = [];

    /// <summary>Call this before the journal gets the records, while reads still find the deleted entries.</summary>
    public void Record(List<JournalRecord> records, List<WriteRequest> requests, long nowMs)
    {
        foreach (JournalRecord record in records)
        {
            if (record.Kind == JournalRecordKind.Put || KeyRange.Of(record.Key).Database is null)
            {
                continue;
            }

            if (record.Kind == JournalRecordKind.Flush)
            {
                _logouts.Add(new(ListedKind.Flush, nowMs, record.Key.ToArray(), recent.Active.Number));
            }
            else
            {
                AddDelete(record.Key.ToArray(), nowMs);
            }
        }

        foreach (WriteRequest request in requests)
        {
            foreach (ref readonly Change change in request.Outcome.Status == StoreStatus.Ok ? request.Changes : [])
            {
                if (change.MayEndLogins)
                {
                    AddDelete(StoredKeyOf(change.Key), nowMs);
                }
            }
        }

        if (_logouts.Count > 0)
        {
            list.Append(_logouts);
            _logouts.Clear();
        }
    }

    /// <inheritdoc cref="LogoutList.Mark"/>
    public void NoteNewGeneration() => list.Mark(recent.Active.Number);

    private static byte[] StoredKeyOf(SessionKey key) =>
        new EntryKey(key.Utf8.Span, stackalloc byte[EntryKey.DigestBytes]).Stored.ToArray();

    private static bool IsLock(ReadOnlySpan<byte> entry) =>
        EntryKey.HeaderOf(entry) is { IsSession: false, TtlSeconds: > 0 and <= LockMostSeconds }
        && EntryKey.ValueLength(entry) <= LockMostBytes;

    /// <summary>The delete of a missing key is left out, so that a stranger cannot push real logouts out of the list.</summary>
    private void AddDelete(byte[] key, long nowMs)
    {
        long writeId = 0;
        try
        {
            using RocksDatabase database = current.TryAcquire() ?? throw new RocksDbException(CurrentDatabase.Reopening);
            using PinnedEntry entry = recent.GetStored(database, key);
            if (entry.Bytes.IsEmpty || IsLock(entry.Bytes))
            {
                return;
            }

            writeId = EntrySeal.WriteIdOf(entry.Bytes);
        }
        catch (RocksDbException)
        {
            // A backup may have a readable version of this key.
        }

        _logouts.Add(new(ListedKind.Delete, nowMs, key, recent.Active.Number, writeId));
    }
}
