using Holdfast.Frameworks;
using Holdfast.Observing;
using Holdfast.Storage;

namespace Holdfast.Transactions;

/// <summary>What an attempt tells the history of keys, and the watch over users.</summary>
internal readonly struct UserNotes(Transaction transaction)
{
    private SortedList<int, KeyRecord>? Flushes => transaction.Flushes;

    /// <summary>Call this once, when the last attempt has taken effect.</summary>
    public void NoteServed(List<Change>? unsentRecords)
    {
        var users = transaction.Service.Users;
        foreach (var slot in transaction.Slots)
        {
            // After a bulk delete or a flush, the users return, and their misses count as losses.
            var write =
                slot.Deletes && (slot.DeletedBy?.Keys >= KeyRecord.BulkKeys || IsFlushed(slot)) ? KeyWrite.None : WriteOf(slot);
            if (slot.Usage.IsLookedUp || slot.Usage.Misses > 0 || write != KeyWrite.None || slot.DroppedBy is not null)
            {
                KeyUse use = new(ReadOf(slot), write, slot.ExpiresAtMs, slot.Expired)
                {
                    Misses = slot.Usage.Misses,
                    Size = slot.Value?.Size ?? slot.Body.Length,
                    Value = slot.Session?.Value ?? (slot.Value is null ? ValueView.Unknown : slot.View),
                    Served =
                        slot is { IsBorrowed: true, Change: ChangeKind.Check, Basis.Kind: EntryKind.Bytes }
                        && transaction.Service.Recognizer.MayBeSession(slot.Key)
                            ? slot.Basis.Value.Value
                            : null,
                    IsStoppedSave = slot.DroppedBy is not null,
                };
                users.NoteUse(slot.Key, use, slot.Requester, transaction.NowMs);
            }
        }

        unsentRecords?.ForEach(users.AddRecord);
        if (Flushes is not null)
        {
            users.NoteFlushed(Flushes);
            transaction.Service.Keyspace?.Forget();
        }
    }

    /// <summary>Returns a history record for each deleted key and flushed database; null for none.</summary>
    public List<Change>? ListRecords(KeySlot[] slots)
    {
        var history = transaction.Service.Users;
        var records = Flushes is null ? null : history.PutsOf(Flushes);
        foreach (var slot in slots)
        {
            if (slot is { Deletes: true, Change: not ChangeKind.Put, Expired: { } expired })
            {
                // The delete removes the expired entry, which was its own record so far.
                (records ??= []).Add(history.PutOf(slot.Key, KeyRecord.Of(expired)));
            }
            else if (slot.DeletedBy is { } deletion)
            {
                KeyRecord record = new(slot.IsRenamed ? RecordKind.Renamed : RecordKind.Deleted, transaction.NowMs)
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
        !slot.IsRead || !slot.Usage.IsLookedUp ? KeyRead.None
        : slot.Basis is null ? KeyRead.Miss
        : KeyRead.Hit;

    private static KeyWrite WriteOf(KeySlot slot) =>
        slot.Change switch
        {
            ChangeKind.Delete => slot.IsRenamed ? KeyWrite.Rename : KeyWrite.Delete,
            _ when !slot.Stores => KeyWrite.None,
            ChangeKind.Renew => KeyWrite.Renew,
            _ => !slot.Order.Has(Intent.Edit | Intent.Remove) || slot.Value?.Kind == EntryKind.Hash
                ? KeyWrite.Save
                : KeyWrite.Edit,
        };

    private bool IsFlushed(KeySlot slot) => Flushes?.ContainsKey(Databases.DatabaseOf(slot.Key.Utf8.Span)!.Value) is true;
}
