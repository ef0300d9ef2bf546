using Holdfast.Sessions;

namespace Holdfast.Transactions.Logouts;

/// <summary>
/// A write that reached Holdfast before a logout never undoes it. A write that is sent after the logout's reply is stored, unless the
/// logout is final. This class does no I/O. docs/internals/design/transactions.md has the reasons.
/// </summary>
internal static class LogoutRule
{
    /// <summary>A write of this age has waited, or is a repeat.</summary>
    public static readonly TimeSpan LateAfter = TimeSpan.FromMilliseconds(50);

    public static bool IsLate(TimeSpan age) => age >= LateAfter;

    /// <summary>Returns the tombstone that a delete leaves, or null if the delete is no logout.</summary>
    /// <param name="hasRead">Whether the same command, script or MULTI has read the key first.</param>
    /// <param name="valueRead">The kind of value that it has read; null if that is unknown.</param>
    public static TombstoneKind? TombstoneOfDelete(bool existed, bool hasRead, EntryKind? valueRead) =>
        (hasRead, valueRead) switch
        {
            (false, _) => existed ? TombstoneKind.Logout : TombstoneKind.Observed,
            (true, EntryKind.Bytes) => TombstoneKind.Observed,
            _ => null, // it drains a collection, and an item that is still on its way must not be lost
        };

    /// <summary>Whether a later logout drops the write of a key. To drop a lock, a counter or a moved value would make its reply false.</summary>
    /// <param name="isBatch">True if the slot may hold the writes of several commands. It is then enough that one of them is plain.</param>
    public static bool MayDrop(KeySlot slot, bool isBatch) =>
        slot.Change == ChangeKind.Put
        && (slot.Intent & (isBatch ? Intent.Save : ~(Intent.LogOut | Intent.Remove))) == Intent.Save;

    /// <summary>Whether a write is so old that the tombstone of a later logout may have expired. It then fails.</summary>
    public static bool IsTooOld(TimeSpan age) => age.TotalMilliseconds > Tombstone.RetentionMs;

    /// <summary>Whether a write is acknowledged and not stored.</summary>
    public static bool Drops(Tombstone tombstone, Arrival write) =>
        tombstone.Kind switch
        {
            TombstoneKind.Final => true,
            TombstoneKind.Observed when !IsLate(write.Age) => IsAfter(tombstone.ReplacedAtMs, write.LatestMs, write.NowMs),
            _ => IsAfter(tombstone.ArrivedAtMs, write.LatestMs, write.NowMs),
        };

    /// <summary>A logout that finds no key may repeat one that has just deleted it. It must read a tombstone of up to this age.</summary>
    public static long LookBackMs(bool hasFoundKey) => hasFoundKey ? 0 : (long)LateAfter.TotalMilliseconds;

    /// <summary>The tombstone that replaces an earlier one. It still drops the quick writes that the earlier one has dropped.</summary>
    public static Tombstone Replace(Tombstone? earlier, Tombstone next) =>
        (earlier, next.Kind) switch
        {
            ({ Kind: TombstoneKind.Logout } logout, TombstoneKind.Observed) => next with { ReplacedAtMs = logout.ArrivedAtMs },
            ({ } observed, TombstoneKind.Observed) => next with { ReplacedAtMs = observed.ReplacedAtMs },
            _ => next,
        };

    /// <summary>Whether a logout arrived after a time. A tombstone from the future does not count: the clock was set back since.</summary>
    public static bool IsAfter(long logoutMs, long timeMs, long nowMs) => logoutMs > timeMs && logoutMs <= nowMs;
}
