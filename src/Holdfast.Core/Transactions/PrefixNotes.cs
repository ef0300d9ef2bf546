using Holdfast.Storage;
using Holdfast.Telemetry.Prefixes;
using Holdfast.Values;

namespace Holdfast.Transactions;

/// <summary>What an attempt tells the counts by prefix.</summary>
internal static class PrefixNotes
{
    /// <summary>Call this once, when the last attempt has taken effect, and before the slots give back their values.</summary>
    public static void NoteServed(PrefixCounts counts, ReadOnlySpan<KeySlot> slots, long nowMs)
    {
        foreach (var slot in slots)
        {
            var saves = slot is { Change: ChangeKind.Put, DroppedBy: null };
            var bytes = saves ? slot.Value?.Size ?? slot.Body.Length : 0;
            var pick = counts.Pick(slot.Key, bytes, slot.Deletes);
            if (pick.IsWanted)
            {
                counts.Count(slot.Key, pick, AccessOf(slot, saves ? bytes : null, pick.WantsValue), nowMs);
            }
        }
    }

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
