using Holdfast.Frameworks;
using Holdfast.Observing;
using Holdfast.Operations;
using Holdfast.Storage;
using Holdfast.Telemetry;
using Holdfast.Telemetry.Prefixes;
using Holdfast.Telemetry.Writers;
using Holdfast.Values;

namespace Holdfast.Transactions.Running;

/// <summary>Tells the alarm for lost users, and the counts of <c>holdfast top</c>, what requests have done. Thread-safe.</summary>
/// <remarks>The requests have taken effect by then. So a bug in an observer is logged, and costs no client its reply.</remarks>
/// <param name="keyspace">Null for a store that cannot count its keys.</param>
public sealed class Observers(
    IUserObserver users,
    PrefixCounts prefixes,
    RecentWriters writers,
    KeyspaceCounts? keyspace,
    StorageFailures failures
)
{
    /// <summary>The listeners call this once for each HTTP request and each Redis command.</summary>
    public void NoteAnswered(in RequestRecord record)
    {
        try
        {
            if (record.LoggedInFrom is { } address)
            {
                users.NoteServed(address);
            }

            if (record.Written.Writes > 0)
            {
                writers.Count(record.Writer, record.Written);
            }

            if (record.Trouble is var (trouble, keys))
            {
                users.NoteTrouble(keys, trouble);
            }
        }
        catch (Exception bug)
        {
            failures.Faulted(record.Written.Writes > 0 ? StoreOperation.Write : StoreOperation.Read, bug, requestId: null);
        }
    }

    /// <summary>The runner calls this when the last attempt has taken effect, and before the slots give back their values.</summary>
    public void NoteKeys(Request request)
    {
        var transaction = request.Transaction;
        try
        {
            foreach (var slot in transaction.Slots)
            {
                NoteUse(transaction, slot);
                CountPrefix(slot, transaction.NowMs);
            }

            transaction.NoteUsesInIndex();
            request.Commit?.UnsentRecords?.ForEach(users.AddRecord);
            if (transaction.Flushes is { } flushes)
            {
                users.NoteFlushed(flushes);
                keyspace?.Forget();
            }
        }
        catch (Exception bug)
        {
            failures.Faulted(request.HasSentCommit ? StoreOperation.Write : StoreOperation.Read, bug, requestId: null);
        }
    }

    private void NoteUse(Transaction transaction, KeySlot slot)
    {
        // After a bulk delete or a flush, the users return, and their misses count as losses.
        var write =
            slot.Deletes && (slot.DeletedBy?.Keys >= KeyRecord.BulkKeys || transaction.IsFlushed(slot))
                ? KeyWrite.None
                : WriteOf(slot);
        if (slot.Usage.IsLookedUp || slot.Usage.Misses > 0 || write != KeyWrite.None || slot.DroppedBy is not null)
        {
            KeyUse use = new(ReadOf(slot), write, slot.ExpiresAtMs, slot.Expired)
            {
                Misses = slot.Usage.Misses,
                Size = slot.Value?.Size ?? slot.Body.Length,
                Value = slot.Session?.Value ?? (slot.Value is null ? ValueView.Unknown : slot.View),
                Served =
                    slot is { IsBorrowed: true, Change: ChangeKind.Check, Basis.Kind: EntryKind.Bytes }
                    && transaction.Recognizer.MayBeSession(slot.Key)
                        ? slot.Basis.Value.Value
                        : null,
                IsStoppedSave = slot.DroppedBy is not null,
            };
            users.NoteUse(slot.Key, use, slot.Requester, transaction.NowMs);
        }
    }

    private void CountPrefix(KeySlot slot, long nowMs)
    {
        var saves = slot is { Change: ChangeKind.Put, DroppedBy: null };
        var bytes = saves ? slot.Value?.Size ?? slot.Body.Length : 0;
        var pick = prefixes.Pick(slot.Key, bytes, slot.Deletes);
        if (pick.IsWanted)
        {
            prefixes.Count(slot.Key, pick, AccessOf(slot, saves ? bytes : null, pick.WantsValue), nowMs);
        }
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

    private static KeyAccess AccessOf(KeySlot slot, long? savedBytes, bool wantsValue)
    {
        var exists = slot.Exists && slot.DroppedBy is null;
        return new(slot.Usage.Requests, savedBytes)
        {
            Existed = slot.IsRead ? slot.Basis is not null : null,
            Exists = exists,
            ExpiresAtMs = slot.ExpiresAtMs,
            Checksum = wantsValue && exists ? ChecksumOf(slot) : null,
        };
    }

    /// <summary>Uses only bytes that the read or the commit has left in memory, so that counting cannot fail a request.</summary>
    private static uint? ChecksumOf(KeySlot slot) =>
        slot switch
        {
            { Value: CollectionValue { IsEdited: true }, Change: not ChangeKind.Put } or { Paged: not null } => null,
            { Value: PackedValue { Size: <= SeenValues.MaxValueBytes, Edited: null } packed } => Checksum.Of(
                packed.Encode().Span
            ),
            { Value: null, Change: ChangeKind.Put, Body.Length: <= SeenValues.MaxValueBytes } => Checksum.OfPieces(slot.Body),
            { IsBorrowed: true, Basis: { } read }
                when read.Value.TryPeek(out var bytes) && bytes.Length <= SeenValues.MaxValueBytes => Checksum.Of(bytes),
            _ => null,
        };
}
