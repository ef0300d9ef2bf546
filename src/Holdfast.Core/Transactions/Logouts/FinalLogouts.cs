using Holdfast.Frameworks;
using Holdfast.Storage;

namespace Holdfast.Transactions.Logouts;

/// <summary>What stops the saves that follow a session's logout.</summary>
public enum Protection : byte
{
    /// <summary>Nothing does, because a late save cannot be told from the next login.</summary>
    None,

    /// <summary>The logout leaves a tombstone, and each save looks for it.</summary>
    Tombstone,

    /// <summary>On Kask's table, the delete gets a timestamp in the future. Cassandra then discards each write until that time.</summary>
    LaterDelete,
}

/// <summary>A delete that ends a session, and how it is made to hold.</summary>
/// <param name="HasUser">False for a guest's session, and if no user can be found in it.</param>
public sealed record FinalLogout(Protection Protection, TimeSpan Ttl, bool HasUser, bool IsListed);

/// <summary>Decides which logouts are final, and which saves they drop. This class does no I/O.</summary>
/// <remarks>A wrongly dropped save is worse than an undone logout. docs/internals/design/logouts.md has the rules in words.</remarks>
/// <param name="ttl"><c>sessions.final_logout</c>.</param>
public sealed class FinalLogouts(TimeSpan ttl, IEntryStore store)
{
    /// <summary>A read can still find a session while its logout is being committed. No commit takes longer than this as a rule.</summary>
    private const long CommitMs = 10_000;

    public TimeSpan Ttl => ttl;

    public bool IsOn => ttl > TimeSpan.Zero;

    /// <summary>Whether the store writes or checks a tombstone in the same step as its session.</summary>
    public bool AreAtomic => store.Supports(Need.MultiKeyCommits) && store.Supports(Need.Fences);

    public Protection ProtectionOf(in SessionKey key, in RecognizedSession session) =>
        !IsOn || !session.AllowsFinalLogout ? Protection.None
        : store.Capabilities.WriteTimestamps is null || store.Supports(key, Need.Conditions) ? Protection.Tombstone
        : session is { Reuse: IdReuse.Never, IsCertain: true } ? Protection.LaterDelete
        : Protection.Tombstone;

    /// <summary>Whether the commit of a write must look at the final tombstone of its key.</summary>
    public bool Concern(KeySlot write)
    {
        if (write is not { Change: ChangeKind.Put, Session: { } session })
        {
            return false;
        }

        // Magento counts its lock in the hash of the session. Such an edit is no save.
        var isSave = session.Value.Shape == ValueShape.Text || write.Order.Has(Intent.Save | Intent.MoveTo);

        // The commit fails anyway if a logout has removed the value that the write has read.
        var replacesRead =
            session.Reuse == IdReuse.Never
            && write is { Basis: not null, Dependency: not Dependency.None }
            && store.Supports(write.Key, Need.Conditions);
        return isSave && !replacesRead && LooksForTombstone(write.Key, session);
    }

    public bool LooksForTombstone(in SessionKey key, in RecognizedSession session) =>
        ProtectionOf(key, session) == Protection.Tombstone;

    /// <summary>Whether a final tombstone drops the save of a session.</summary>
    /// <param name="loadedAtMs">When the save's connection has found that session; null if it found none, or if that is unknown.</param>
    public bool Stops(Tombstone tombstone, in RecognizedSession session, long? loadedAtMs) =>
        session.Reuse == IdReuse.Never
        || (session.Framework.HasConnectionPerPage && loadedAtMs < EndOfOldSession(tombstone))
        || (session.Reuse == IdReuse.ForGuests && session.ReadUser() is not null);

    /// <summary>A read before this time has found the session that the logout has ended, and a later read has found the next one.</summary>
    /// <remarks>A store that commits in steps never notes the next session. There, only the time of the logout is certain.</remarks>
    private long EndOfOldSession(Tombstone tombstone) =>
        tombstone switch
        {
            { ReusedAtMs: > 0 } => tombstone.ReusedAtMs,
            { ArrivedAtMs: > 0 } => tombstone.ArrivedAtMs + (AreAtomic ? CommitMs : 0),
            _ => long.MaxValue,
        };
}
