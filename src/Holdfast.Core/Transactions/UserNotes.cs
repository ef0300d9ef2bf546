using Holdfast.Observing;
using Holdfast.Sessions;

namespace Holdfast.Transactions;

/// <summary>What an attempt tells the history of keys, and the watch over users.</summary>
/// <param name="flushes">The record of each database that the attempt flushes; null for none.</param>
internal readonly struct UserNotes(SessionService service, SortedList<int, KeyRecord>? flushes, long nowMs)
{
    /// <summary>Call this once, when the last attempt has taken effect.</summary>
    public void NoteServed(ReadOnlySpan<KeySlot> slots, List<Change>? unsentRecords)
    {
        var users = service.Users;
        foreach (var slot in slots)
        {
            // After a bulk delete or a flush, the users return, and their misses count as losses.
            var write =
                slot.Deletes && (slot.DeletedBy?.Keys >= KeyRecord.BulkKeys || IsFlushed(slot)) ? KeyWrite.None : WriteOf(slot);
            if (slot.IsLookedUp || slot.Misses > 0 || write != KeyWrite.None)
            {
                KeyUse use = new(ReadOf(slot), write, slot.ExpiresAtMs, slot.Expired)
                {
                    Misses = slot.Misses,
                    Size = slot.Value?.Size ?? slot.Body.Length,
                };
                users.NoteUse(slot.Key, use, slot.Requester, nowMs);
            }
        }

        unsentRecords?.ForEach(users.AddRecord);
        if (flushes is not null)
        {
            users.NoteFlushed(flushes);
            service.Keyspace?.Forget();
        }
    }

    /// <summary>Returns a history record for each deleted key and flushed database; null for none.</summary>
    public List<Change>? ListRecords(KeySlot[] slots)
    {
        var history = service.Users;
        var records = flushes is null ? null : history.PutsOf(flushes);
        foreach (var slot in slots)
        {
            if (slot is { Deletes: true, Change: not ChangeKind.Put, Expired: { } expired })
            {
                // The delete removes the expired entry, which was its own record so far.
                (records ??= []).Add(history.PutOf(slot.Key, KeyRecord.Of(expired)));
            }
            else if (slot.DeletedBy is { } deletion)
            {
                KeyRecord record = new(slot.IsRenamed ? RecordKind.Renamed : RecordKind.Deleted, nowMs)
                {
                    By = deletion.Origin,
                    Keys = deletion.Keys,
                };
                (records ??= []).Add(history.PutOf(slot.Key, record));
            }
        }

        return records;
    }

    private static KeyRead ReadOf(KeySlot slot) =>
        !slot.IsRead || !slot.IsLookedUp ? KeyRead.None
        : slot.Basis is null ? KeyRead.Miss
        : KeyRead.Hit;

    private static KeyWrite WriteOf(KeySlot slot) =>
        slot.Change switch
        {
            ChangeKind.Delete => slot.IsRenamed ? KeyWrite.Rename : KeyWrite.Delete,
            _ when !slot.Stores => KeyWrite.None,
            ChangeKind.Renew => KeyWrite.Renew,
            _ => (slot.Intent & (Intent.Edit | Intent.Remove)) == 0 || slot.Value?.Kind == EntryKind.Hash
                ? KeyWrite.Save
                : KeyWrite.Edit,
        };

    private bool IsFlushed(KeySlot slot) => flushes?.ContainsKey(Databases.DatabaseOf(slot.Key.Utf8.Span)!.Value) is true;
}
