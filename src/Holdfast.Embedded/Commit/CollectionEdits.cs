using Holdfast.Embedded.Journaling;
using Holdfast.Embedded.RocksDb;
using Holdfast.Sealing;
using Holdfast.Sessions;

namespace Holdfast.Embedded.Commit;

/// <summary>Decides when the journal gets only the changed bytes of a collection (docs/internals/decisions/journal.md).</summary>
internal static class CollectionEdits
{
    /// <summary>A smaller value costs the disk about as much as its edit.</summary>
    private const int MinValueBytes = 16 * 1024;

    // A read from the disk applies all edits. So a collection is written whole again after so many edits, or when they add an eighth to its size.
    private const int MaxEdits = 64;
    private const int MaxShareOfValue = 8;

    /// <summary>Whether such a value can be written as an edit.</summary>
    public static bool Suits(EntryKind kind, long valueBytes) => kind != EntryKind.Bytes && valueBytes >= MinValueBytes;

    /// <summary>Returns null if the value must be written whole. An edit follows its entry in one generation, so a replay has both.</summary>
    /// <param name="cached">What the key has now.</param>
    public static JournalRecord? TryCreate(
        Generation active,
        scoped EntryKey key,
        CacheEntry cached,
        EntryHeader header,
        ReadOnlySpan<byte> value,
        IdSeal? ids
    )
    {
        JournalRecord? last = active.Find(key.Stored, active.Count);
        if (
            !Suits(cached.State.Kind, cached.Value.Length)
            || last is not { Kind: RecordKind.Put or RecordKind.Edit }
            || AddedExpiry.IsIn(last.Payload) // the edit would hide it from the format and from an export
            || EntrySeal.WriteIdOf(last.Payload) != cached.State.WriteId
        )
        {
            return null;
        }

        header = header with { IsEdit = true };
        ValueEdit edit = ValueEdit.Between(cached.Value, value);
        int bytes = EditedEntry.PartBytes(header, edit.BytesFor(value.Length));
        (int edits, long editBytes) = (1, bytes);
        for (; last.Kind == RecordKind.Edit; last = last.Older!)
        {
            (edits, editBytes) = (edits + 1, editBytes + last.Payload.Length);
        }

        // The value can have shrunk, so what the edits have removed counts too.
        if (edits > MaxEdits || editBytes + last.Payload.Length > value.Length + (value.Length / MaxShareOfValue))
        {
            return null;
        }

        JournalRecord record = JournalRecord.Create(active, RecordKind.Edit, key.Stored, bytes);
        key.EncryptEdit(header, cached.State.WriteId, edit, value, record.Payload, ids);
        return record;
    }
}
