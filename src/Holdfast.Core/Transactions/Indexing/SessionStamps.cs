using Holdfast.Frameworks;
using Holdfast.Storage;
using Holdfast.Transactions.Logouts;
using Holdfast.Users;
using Holdfast.Values;

namespace Holdfast.Transactions.Indexing;

/// <summary>The part of the index of users that each page passes. It does no I/O.</summary>
internal static class SessionStamps
{
    /// <summary>A larger value is searched for its user in the background, because its read may run on a thread that many sockets share.</summary>
    private const int MaxInlineBytes = 16 * 1024;

    /// <summary>Gives a write the stamp that its session already has. Returns false if the commit must look at the index instead.</summary>
    /// <param name="trustsNotes">False after a conflict, which a tombstone may have caused.</param>
    public static bool TryKeep(UserIndex index, KeySlot slot, bool trustsNotes, long nowMs)
    {
        var stored =
            slot.Dependency != Dependency.None && slot.Basis?.Owners?.Epoch == index.Epoch ? slot.Basis!.Value.Owners : null;
        if (IsLargeHash(slot) && index.Recognizer.MayBeSession(slot.Key))
        {
            return slot.Change == ChangeKind.Renew
                && (slot.Basis?.Owners is null || Coverage.IsCurrent(stored?.CoveredUntilMs ?? 0, slot.ExpiresAtMs));
        }

        if (slot.Change == ChangeKind.Renew)
        {
            return stored is null || Coverage.IsSafe(stored.CoveredUntilMs, slot.ExpiresAtMs);
        }

        if (slot.Recognize(index.Recognizer) is not { } session)
        {
            return true;
        }

        slot.Shortened = index.Finder.Shorten(session);
        if (index.OwnersOf(slot.Key, session.With(slot.Shortened)) is not [_, ..] owners)
        {
            return slot.IsRead || !index.Seen.HasUser(slot.Key, nowMs);
        }

        // A note can be outdated. If the index has ended the session since, only the session's tombstone shows that.
        var mayTrust =
            trustsNotes
            && !slot.Order.Has(Intent.Create)
            && index.Tombstones.Final.ProtectionOf(slot.Key, session) != Protection.None;
        stored =
            slot.Order.Has(Intent.MoveTo) ? null
            : stored?.Owners.SequenceEqual(owners) is true ? stored
            : mayTrust
            && index.Seen.FindStamp(slot.Key, owners, index.Epoch, nowMs) is { CoveredUntilMs: not OwnerStamp.Forever } seen
                ? seen
            : null;

        slot.Owners = stored is not null && Coverage.IsSafe(stored.CoveredUntilMs, slot.ExpiresAtMs) ? stored : null;
        return slot.Owners is not null;
    }

    /// <summary>Call this when the request has taken effect. It notes what the next save needs, and queues what no client waits for.</summary>
    public static void NoteUse(UserIndex index, KeySlot slot, long nowMs)
    {
        if (slot.DroppedBy is not null || (slot.Change == ChangeKind.Check && !slot.IsRead))
        {
            return;
        }

        if (slot.Change is ChangeKind.Put or ChangeKind.Delete)
        {
            NoteEnds(index, slot, nowMs);
        }

        if (
            slot is { Change: ChangeKind.Check, Basis: { } found, Requester.Notes: { } notes }
            && (found.Owners is not null || (notes.LoadedOwners is not null && index.Recognizer.MayBeSession(slot.Key)))
        )
        {
            notes.LoadedOwners = found.Owners;
        }

        var stamp = slot.Change == ChangeKind.Put ? slot.Owners : slot.Owners ?? slot.Basis?.Owners;
        if (slot.Exists && stamp is not null)
        {
            // Without stamps in the entries, a note is only as fresh as the last look at the index.
            if (index.HasStamps)
            {
                index.Seen.NoteUser(slot.Key, stamp, nowMs);
            }

            if (stamp.Epoch != index.Epoch || !Coverage.IsCurrent(stamp.CoveredUntilMs, slot.ExpiresAtMs))
            {
                index.Queue.Enter(slot.Key);
            }
        }
        else if (index.Recognizer.MayBeSession(slot.Key))
        {
            if (slot is { Exists: true, Change: not ChangeKind.Put, Basis: { } entry })
            {
                NoteUnstamped(index, slot, entry, nowMs);
            }
            else
            {
                index.Seen.Forget(slot.Key);
            }
        }
    }

    public static bool IsLargeHash(KeySlot slot) => slot.Value is IHashValue and not HashValue;

    private static void NoteEnds(UserIndex index, KeySlot slot, long nowMs)
    {
        var cause =
            slot.Change == ChangeKind.Delete ? EndCause.Logout
            : slot.Owners is null ? EndCause.UserRemoved
            : EndCause.NewLogin;
        foreach (var owner in slot.EarlierOwners ?? slot.Basis?.Owners?.Owners ?? [])
        {
            if (slot.Owners?.Owners.Contains(owner) is not true)
            {
                var isOfOperator = slot.Order.Leaves == TombstoneKind.Operator;
                index.Queue.Add(
                    new IndexJob.NoteEnd(
                        owner,
                        new(slot.Key.Utf8.ToArray()),
                        new(isOfOperator ? EndCause.Operator : cause, nowMs)
                    )
                );
            }
        }
    }

    /// <summary>The entry is a guest's, or no session, or older than the index, or in a store without stamps.</summary>
    private static void NoteUnstamped(UserIndex index, KeySlot slot, in Entry entry, long nowMs)
    {
        var isBorrowed = slot.IsBorrowed && entry.Kind == EntryKind.Bytes;
        if (
            (index.HasStamps && index.Seen.IsGuest(slot.Key, entry.Version))
            || (slot.Value is null && !isBorrowed)
            || entry.Kind.IsPaged()
        )
        {
            return;
        }

        var isLarge = (slot.Value?.Size ?? entry.Value.Length) > MaxInlineBytes;
        var session = index.Recognizer.Recognize(slot.Key, slot.Value is null ? ValueView.Of(entry.Value.ToMemory()) : slot.View);
        if (session is not null && isLarge && index.HasStamps)
        {
            index.Queue.Enter(slot.Key);
        }
        else if (session is null || index.OwnersOf(slot.Key, session.Value) is not [_, ..] owners)
        {
            index.Seen.NoteGuest(slot.Key, entry.Version, nowMs);
        }
        else if (
            index.HasStamps
            || index.Seen.FindStamp(slot.Key, owners, index.Epoch, nowMs) is not { } seen
            || !Coverage.IsCurrent(seen.CoveredUntilMs, slot.ExpiresAtMs)
        )
        {
            index.Queue.Enter(slot.Key);
        }
    }
}
